package io.vantage.devtools.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.intent.Intents;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.northbound.App;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.example.BehavioursApp;
import org.junit.jupiter.api.Test;

/**
 * Runs a Java app in the test kit. {@code test_java_apps_live.py} expects the same outcomes from a
 * real cluster, so that the two cannot drift apart.
 */
class AppBehavioursTest {
  private static final Path OUTCOMES =
      Path.of(System.getProperty("vantage.home"), "devtools/src/test/resources/behaviours.txt");

  @Test
  void shouldBehaveInTheKit() throws IOException {
    App app = new BehavioursApp();
    try (Fabric fabric = new Fabric(app, new Intents(), new Forwarding())) {
      List<FakeHost> hosts = fabric.linear(2);
      fabric.introduce(hosts.get(0), hosts.get(1));

      for (String line : Files.readAllLines(OUTCOMES)) {
        String name = line.split(" ")[0];
        Object outcome = fabric.request(app, "POST", "try/" + name, "").body();
        assertThat(name + " " + outcome).isEqualTo(line);
        fabric.rest();
      }
      assertThat(fabric.request(app, "POST", "try/intent", "").body())
          .asString()
          .contains("INSTALLED");
    }
  }
}
