package io.vantage.testbed.e2e.lan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.RestClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What users do to single switches, from the command line, at replicas that are not their master.
 * In a ring of four, port 1 of each switch has a host; s2 speaks OpenFlow 1.0 in the first test.
 */
class SwitchFeaturesTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir static Path directory;
  private static Laboratory lab;

  @BeforeAll
  static void start() {
    lab = new Laboratory(directory, "ring,4", "OpenFlow10,OpenFlow13", "forwarding");
    lab.awaitTopology(SOON);
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void shouldSwitchPortsOffAndOnInBothVersions() {
    speak("OpenFlow10", "1.0");
    for (int device = 1; device <= 2; device++) {
      String host = "h" + device;
      awaitPings(host, "h3");

      assertThat(vantage(device, "port disable %d 1")).contains("/1 is disabled");
      assertThat(root("ovs-ofctl dump-ports-desc s" + device))
          .containsPattern(" 1\\(.*\n.*PORT_DOWN");
      assertThat(lab.network().ping(host, "h3", 1)).isZero();

      vantage(device, "port enable %d 1");
      awaitPings(host, "h3");
    }
    speak("OpenFlow10,OpenFlow13", "1.3");
  }

  @Test
  void shouldShowARuleOfOthersAndDeleteItOnRequest() {
    root("ovs-ofctl add-flow s1 cookie=0xabc,priority=7,in_port=77,actions=drop");

    eventually(() -> assertThat(vantage(1, "flows %d --all")).contains("(foreign, cookie 0xabc)"));
    assertThat(vantage(1, "flows %d")).doesNotContain("in_port=77");

    vantage(1, "flow remove %d --priority 7 --match in_port=77");
    assertThat(root("ovs-ofctl dump-flows s1")).doesNotContain("in_port=77");
  }

  @Test
  void shouldCountWhatGroupsAndMetersHandle() throws IOException {
    awaitPings("h4", "h3");
    List<?> buckets = List.of(Map.of("actions", "drop"), Map.of("actions", "drop"));
    RestClient rest = lab.cluster().rest();
    rest.put(0, "/api/v1/devices/4/groups/7", Map.of("type", "all", "buckets", buckets));
    rest.put(
        0,
        "/api/v1/devices/4/meters/3",
        Map.of("unit", "packets-per-second", "rate", 1, "burst", 5));
    vantage(4, "flow add %d --match udp,udp_dst=7 --actions group:7 --wait ADDED");
    vantage(4, "flow add %d --match udp,udp_dst=3 --meter 3 --actions output:1 --wait ADDED");

    lab.shell(
        "h4",
        "bash -c 'for i in {1..30}; do for p in 3 7; do echo >/dev/udp/10.0.0.3/$p; done; done'");

    eventually(
        () -> {
          assertThat(vantage(4, "groups %d")).containsPattern("ADDED +30 +1290 +30, 30 ");
          assertThat(vantage(4, "meters %d")).containsPattern("ADDED +30 +1290 +[12]\\d ");
        });
  }

  private static void speak(String protocols, String version) {
    root("ovs-vsctl set bridge s2 protocols=" + protocols);
    eventually(() -> assertThat(lab.get("devices/2").path("openflow").asText()).isEqualTo(version));
    lab.awaitTopology(SOON);
  }

  private static void awaitPings(String from, String to) {
    eventually(() -> assertThat(lab.network().ping(from, to, 1)).isOne());
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await().atMost(SOON).untilAsserted(check);
  }

  /** Runs a command of Open vSwitch, which works in any host. */
  private static String root(String command) {
    return lab.shell("h1", command);
  }

  /** Runs a command about a switch at a replica that is not its master, and returns the output. */
  private static String vantage(int device, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    try {
      String master = lab.get("devices/" + device).path("master").asText();
      String url = lab.cluster().replicas().get(master.equals("r1") ? 1 : 0).url();
      String[] words = (command.formatted(device) + " --url " + url).split(" ");
      assertThat(Main.commandLine().setOut(out).setErr(out).execute(words)).as("%s", text).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
