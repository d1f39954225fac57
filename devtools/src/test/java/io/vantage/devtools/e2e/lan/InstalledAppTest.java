package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.kit.AppJars;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new app is written, installed, replaced, and lives beside apps that misbehave. */
@Tag("mininet")
class InstalledAppTest {

  /** For pings that nothing is to answer: longer than any app takes. */
  private static final Duration NO_REPLY = Duration.ofSeconds(3);

  /** Each ping costs a packet-in at every switch, and there and back. */
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** Sends every packet on by itself and has no rule installed: nothing passes without it. */
  private static final String HUB = "context.onPacketIn((packet, from) -> from.flood(packet));";

  /** A broadcast, which no rule keeps from the apps. */
  private static final ObjectNode REQUEST_FOR_NOBODY =
      JsonNodeFactory.instance
          .objectNode()
          .put("cmd", "arp")
          .put("from", "h1")
          .put("address", "10.0.0.200")
          .put("timeout", 0.1);

  @TempDir Path directory;

  private int vantage(String... words) {
    return Main.commandLine(words).execute(words);
  }

  private Path jar(String name, byte[] content) throws IOException {
    return Files.write(directory.resolve(name), content);
  }

  private int install(String name, byte[] content) throws IOException {
    return vantage("app", "install", jar(name, content).toString());
  }

  /** The classes of the app that a new project begins with. */
  private Map<String, byte[]> learningSwitch() throws IOException {
    Path project = directory.resolve("project");
    assertThat(vantage("app", "new", "my-switch", "--dir", project.toString())).isZero();
    String source = Files.readString(project.resolve("src/main/java/org/example/MySwitchApp.java"));
    return AppJars.compiled("org.example.MySwitchApp", source);
  }

  private static byte[] release(String version, Map<String, byte[]> classes) {
    return AppJars.jar(AppJars.manifest("org.example.MySwitchApp", "1", version), classes);
  }

  /** What an app does that does this with every packet. */
  private static String onPacket(String code) {
    return "context.onPacketIn((packet, from) -> { " + code + " });";
  }

  @Test
  void shouldObeyTheInstalledAppWhateverOthersDo() throws Exception {
    try (Laboratory lab = new Laboratory(directory, "ring,4", "OpenFlow13")) {
      lab.awaitNetwork();
      assertThat(lab.network().pingAll(NO_REPLY, /* parallel= */ 12).received())
          .as("without any app")
          .isZero();

      Map<String, byte[]> classes = learningSwitch();
      assertThat(install("first.jar", release("1.0", classes))).isZero();
      assertAllAnswered(lab, "with the app");

      LabNetwork.RunningPings pings = lab.network().startPings(Duration.ofMillis(50));
      assertThat(install("second.jar", release("2.0", classes))).isZero();
      lab.cluster().kill(2);
      lab.cluster().restart(2);
      ClusterProcesses.await(
          "the restarted replica to run the second release",
          TIMEOUT,
          () ->
              state(lab, "my-switch", "r3").filter(app -> app.version().equals("2.0")).isPresent());
      System.out.println("during the upgrade and a failure: " + pings.stop());
      assertAllAnswered(lab, "after the upgrade and a failure");

      assertThat(vantage("app", "remove", "my-switch")).isZero();
      ClusterProcesses.await(
          "pings to end with the app",
          TIMEOUT,
          () -> lab.network().pingAll(NO_REPLY, /* parallel= */ 12).received() == 0);

      assertThat(install("hub.jar", AppJars.app("hub", "1.0", HUB))).isZero();
      assertAllAnswered(lab, "with a hub");
      misbehave(lab);
    }
  }

  /** Through an app at every switch, which any other one could hold up. */
  private void misbehave(Laboratory lab) throws IOException {
    endure(
        lab,
        "throws on every packet",
        onPacket("throw new IllegalStateException(\"a mistake\");"),
        neighbour -> total(neighbour, AppOnReplica::failures) > 0);
    endure(
        lab,
        "sleeps for an hour with every packet",
        onPacket(
            "try { Thread.sleep(3_600_000); } catch (InterruptedException e) { return false; }"
                + " return false;"),
        neighbour -> total(neighbour, AppOnReplica::skippedPackets) > 0);
    endure(
        lab,
        "takes memory without end, until it is stopped",
        "java.util.List<byte[]> kept = new java.util.ArrayList<>();"
            + "context.every(java.time.Duration.ofMillis(50), () -> kept.add(new byte[4 << 20]));",
        neighbour -> neighbour.desiredState() == RunState.STOPPED);
  }

  /**
   * Pings since before an app comes until it has shown its habit. By its name it gets packets
   * before all others.
   */
  private void endure(Laboratory lab, String habit, String start, Predicate<AppResponse> shown)
      throws IOException {
    LabNetwork.RunningPings pings = lab.network().startPings(INTERVAL);
    assertThat(install("neighbour.jar", AppJars.app("a-neighbour", "1.0", start))).isZero();
    ClusterProcesses.await(
        "an app that " + habit,
        TIMEOUT,
        () -> {
          lab.network().run(REQUEST_FOR_NOBODY);
          return shown.test(lab.api(AppApi.class).getApp("a-neighbour"));
        });
    assertAllAnswered(lab, "beside an app that " + habit);
    System.out.println("beside an app that " + habit + ": " + pings.stop());

    for (int replica = 0; replica < 3; replica++) {
      assertThat(lab.cluster().replicas().get(replica).process()).isPresent();
    }
    assertThat(vantage("app", "remove", "a-neighbour")).isZero();
  }

  /** Sum of what the replicas have counted. */
  private static long total(AppResponse app, Function<AppOnReplica, Optional<Long>> counter) {
    return app.replicas().values().stream().mapToLong(each -> counter.apply(each).orElse(0L)).sum();
  }

  private static Optional<AppOnReplica> state(Laboratory lab, String app, String replica) {
    return Optional.ofNullable(lab.api(AppApi.class).getApp(app).replicas().get(replica));
  }

  private static void assertAllAnswered(Laboratory lab, String when) {
    assertThat(lab.network().pingAll().unanswered()).as(when).isEmpty();
  }
}
