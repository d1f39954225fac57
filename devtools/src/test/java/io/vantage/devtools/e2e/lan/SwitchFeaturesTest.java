package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.RestClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What users do to single switches, from the command line, at replicas that are not their master.
 * In a ring of four, port 1 of each switch has a host.
 */
@Tag("slow")
class SwitchFeaturesTest {

  @TempDir static Path directory;
  private static Laboratory lab;

  @BeforeAll
  static void start() {
    lab = new Laboratory(directory, "ring,4", "OpenFlow10,OpenFlow13", "forwarding");
    lab.awaitTopology(TIMEOUT);
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void shouldSwitchPortsOffAndOnInBothVersions() {
    speak("OpenFlow10", "1.0");
    for (int dpid = 1; dpid <= 2; dpid++) {
      String host = "h" + dpid;
      awaitPings(host, "h3");

      assertThat(vantage(dpid, "port disable %d 1")).contains("/1 is disabled");
      assertThat(root("ovs-ofctl dump-ports-desc s" + dpid))
          .containsPattern(" 1\\(.*\n.*PORT_DOWN");
      assertThat(lab.network().ping(host, "h3", 1)).isZero();

      vantage(dpid, "port enable %1$d s%1$d-eth1");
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
    rest.put(0, "/api/v1/switches/4/groups/7", Map.of("type", "all", "buckets", buckets));
    rest.put(
        0,
        "/api/v1/switches/4/meters/3",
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

  /** Only the kernel datapath lets rules choose a queue; the other one always takes queue 0. */
  @Test
  void shouldLimitTheRateOfAQueue() throws IOException {
    boolean inKernel = !root("ovs-vsctl get bridge s3 datapath_type").contains("netdev");
    awaitPings("h4", "h3");
    vantage(3, "queue set %d 1 0 --max-kbps 1000 --port-kbps 50000");
    String said = vantage(3, "queue set %d 1 7 --min-kbps 100 --max-kbps 3000");
    vantage(3, "flow add %d --match udp,udp_dst=5007 --actions set_queue:7,output:1 --wait ADDED");

    assertThat(said.contains("userspace datapath")).isNotEqualTo(inKernel);
    assertThat(vantage(3, "queue list %d"))
        .containsPattern("1 +0 +- +1000 +50000\n1 +7 +100 +3000 +50000");
    assertThat(root("ovs-appctl qos/show s3-eth1"))
        .containsPattern("(?s)Queue 7:.*max-rate: 3000000");
    lab.network()
        .run(Map.of("cmd", "spawn", "host", "h3", "args", "iperf -s -u -p 5007".split(" ")));
    JsonNode sender =
        lab.network()
            .run(
                Map.of(
                    "cmd",
                    "spawn",
                    "host",
                    "h4",
                    "args",
                    "iperf -c 10.0.0.3 -u -p 5007 -b 8M -t 600".split(" ")));
    eventually(
        () -> assertThat(sentKbps()).isCloseTo(inKernel ? 3000 : 1000, withinPercentage(20)));

    vantage(3, "queue remove %d 1 7");
    vantage(3, "queue remove %d 1 0");
    eventually(() -> assertThat(sentKbps()).isGreaterThan(5000));
    assertThat(root("ovs-vsctl list qos -- list queue")).isBlank();
    root("kill " + sender.path("pid").asLong());
  }

  private static double sentKbps() throws IOException {
    return lab.get("switches/3/ports/counters?seconds=1")
            .at("/counters/0/sentBitsPerSecond")
            .asDouble()
        / 1000;
  }

  @Test
  void shouldLeaveQueuesOfOthersAlone() {
    root("ovs-vsctl set port s1-eth1 qos=@q -- --id=@q create qos type=linux-htb");

    assertThatThrownBy(
            () -> lab.cluster().rest().put(0, "/api/v1/switches/1/ports/1/queues/1", Map.of()))
        .hasMessageContainingAll("409", "sudo ovs-vsctl clear port s1-eth1 qos");
    root("ovs-vsctl destroy qos s1-eth1 -- clear port s1-eth1 qos");
  }

  @Test
  void shouldSayWhatToTypeIfTheDatabaseIsOutOfReach() throws IOException {
    String socket = "/var/run/openvswitch/db.sock";
    String control = "ovs-appctl -t ovsdb-server ovsdb-server/%s-remote ptcp:6640:127.0.0.1";
    Files.move(Path.of(socket), Path.of(socket + ".away"));
    try {
      assertThatThrownBy(() -> lab.get("switches/1/queues"))
          .hasMessageContaining(control.formatted("add"));
      root(control.formatted("add"));
      eventually(() -> assertThat(vantage(1, "queue list %d")).contains("QUEUE"));
    } finally {
      Files.move(Path.of(socket + ".away"), Path.of(socket));
      root(control.formatted("remove"));
    }
  }

  @Test
  void shouldSpreadConnectionsOverBothWaysAndSurviveTheLossOfOne() throws IOException {
    lab.cluster().rest().put(0, "/api/v1/apps/forwarding/settings", Map.of("multipath", true));
    String connections = "bash -c 'for p in {6000..6063}; do echo >/dev/tcp/10.0.0.3/$p; done; :'";
    awaitPings("h1", "h3");
    eventually(
        () -> {
          lab.shell("h1", connections);
          assertThat(vantage(1, "groups %d")).containsPattern(" [1-9]\\d+, [1-9]\\d+ +forwarding");
        });
    assertThat(lab.get("trace?from=h1&to=h3").path("desired").toString())
        .contains("\"works\":true", "group:");

    for (String neighbour : List.of("s2", "s4")) {
      lab.network().setLink(neighbour, "s3", false);
      awaitPings("h1", "h3");
      lab.network().setLink(neighbour, "s3", true);
      lab.awaitTopology(TIMEOUT);
    }
    lab.cluster().rest().put(0, "/api/v1/apps/forwarding/settings", Map.of());
  }

  private static void speak(String protocols, String version) {
    root("ovs-vsctl set bridge s2 protocols=" + protocols);
    eventually(
        () -> assertThat(lab.get("switches/2").path("openflow").asText()).isEqualTo(version));
    lab.awaitTopology(TIMEOUT);
  }

  private static void awaitPings(String from, String to) {
    eventually(() -> assertThat(lab.network().ping(from, to, 1)).isOne());
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await().untilAsserted(check);
  }

  /** Runs a command of Open vSwitch, which works in any host. */
  private static String root(String command) {
    return lab.shell("h1", command);
  }

  /** Runs a command about a switch at a replica that is not its master, and returns the output. */
  private static String vantage(int dpid, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    try {
      String master = lab.get("switches/" + dpid).path("master").asText();
      String url = lab.cluster().replicas().get(master.equals("r1") ? 1 : 0).url();
      String[] words = (command.formatted(dpid) + " --url " + url).split(" ");
      assertThat(Main.commandLine().setOut(out).setErr(out).execute(words)).as("%s", text).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
