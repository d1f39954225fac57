package io.vantage.devtools.e2e.lan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.intent.Intents;
import io.vantage.kit.AppJars;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.northbound.App;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.example.BehavioursApp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one Java app in the test kit and in a real cluster, so that they cannot drift apart. */
class AppBehavioursTest {
  private static void assertBehaviours(UnaryOperator<String> outcome) {
    assertThat(
            Stream.of(
                    "update", "dependent", "one-thread", "rule", "foreign", "metrics", "add-intent")
                .map(outcome)
                .map(json -> json.replace("\"", "")))
        .containsExactly(
            "Optional[2]",
            "IllegalStateException",
            "[]",
            "[]",
            "CommandRejectedException",
            "1",
            "false");
    ClusterProcesses.await(
        "the intent", Duration.ofMinutes(1), () -> outcome.apply("intent").contains("INSTALLED"));
  }

  @Test
  void shouldBehaveInTheKit() {
    App app = new BehavioursApp();
    try (Fabric fabric = new Fabric(app, new Intents(), new Forwarding())) {
      List<FakeHost> hosts = fabric.linear(2);
      fabric.introduce(hosts.get(0), hosts.get(1));

      assertBehaviours(
          name -> {
            fabric.rest();
            return fabric.request(app, "POST", "try/" + name, "").body();
          });
    }
  }

  @Test
  @Tag("mininet")
  void shouldBehaveInACluster(@TempDir Path directory) throws Exception {
    String main = BehavioursApp.class.getName();
    Path jar =
        Files.write(
            directory.resolve("app.jar"),
            AppJars.jar(
                AppJars.manifest(main, "1", "1.0"),
                AppJars.compiled(
                    main,
                    Files.readString(Path.of("src/test/java/org/example/BehavioursApp.java")))));
    try (Laboratory lab =
        new Laboratory(directory, "linear,2", "OpenFlow13", "forwarding", "intents")) {
      lab.awaitNetwork();
      lab.network().pingAll();
      vantage("app", "install", jar.toString());
      String token = vantage("token").strip();

      assertBehaviours(
          name ->
              HttpClient.newHttpClient()
                  .sendAsync(
                      HttpRequest.newBuilder(
                              URI.create(
                                  "http://127.0.0.1:8181/api/v1/apps/behaviours/api/try/" + name))
                          .header("Authorization", "Bearer " + token)
                          .POST(HttpRequest.BodyPublishers.noBody())
                          .build(),
                      HttpResponse.BodyHandlers.ofString())
                  .join()
                  .body());
      vantage("app", "remove", "behaviours");
    }
  }

  private static String vantage(String... words) {
    StringWriter out = new StringWriter();
    assertThat(Main.commandLine(words).setOut(new PrintWriter(out)).execute(words)).isZero();
    return out.toString();
  }
}
