package io.vantage.devtools.e2e.lan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.network.CounterApi.CountersResponse;
import io.vantage.server.api.network.CounterApi.PortCountersResponse;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.api.network.PortApi.QueueRates;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.network.TraceApi.TracedExchange;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.GroupApi.GroupBucket;
import io.vantage.server.api.rules.GroupApi.GroupRequest;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.server.api.rules.MeterApi.MeterRequest;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.CommandLoad;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
@Tag("mininet")
class SwitchFeaturesTest {

  @TempDir static Path directory;
  private static Laboratory lab;

  @BeforeAll
  static void start() {
    lab = new Laboratory(directory, "ring,4", "OpenFlow10,OpenFlow13", "forwarding");
    lab.awaitNetwork();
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

      assertThat(vantage(dpid, "port disable %d 1")).contains("-eth1 is disabled");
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
  void shouldCountWhatGroupsAndMetersHandle() {
    awaitPings("h4", "h3");
    DatapathId dpid = new DatapathId(4);
    GroupBucket drop = new GroupBucket(Optional.empty(), Optional.empty(), List.of());
    GroupRequest group = new GroupRequest(Group.Type.ALL, List.of(drop, drop), CommandLoad.OWNER);
    MeterRequest meter = new MeterRequest(Meter.Unit.PACKETS_PER_SECOND, 1, 5, CommandLoad.OWNER);
    lab.api(GroupApi.class).putGroup(dpid, 7, Optional.empty(), group);
    lab.api(MeterApi.class).putMeter(dpid, 3, Optional.empty(), meter);
    vantage(4, "flow add %d --match udp,udp_dst=7 --actions group:7 --wait ADDED");
    vantage(4, "flow add %d --match udp,udp_dst=3 --meter 3 --actions output:1 --wait ADDED");
    // The datapath has cached the flow of the pings, which also matches these packets.
    root("ovs-appctl revalidator/purge");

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
  void shouldLimitTheRateOfAQueue() {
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

  private static double sentKbps() {
    CountersResponse rates =
        lab.api(CounterApi.class).getCounters(Optional.of(new DatapathId(3)), Optional.of(1));
    return rates.counters().stream()
            .findFirst()
            .flatMap(PortCountersResponse::sentBitsPerSecond)
            .orElse(0.0)
        / 1000;
  }

  @Test
  void shouldLeaveQueuesOfOthersAlone() {
    root("ovs-vsctl set port s1-eth1 qos=@q -- --id=@q create qos type=linux-htb");

    QueueRates rates = new QueueRates(Optional.empty(), Optional.empty(), Optional.empty());
    assertThatThrownBy(
            () -> lab.api(PortApi.class).putQueue(new DatapathId(1), new PortNumber(1), 1, rates))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(409))
        .hasMessageContaining("sudo ovs-vsctl clear port s1-eth1 qos");
    root("ovs-vsctl destroy qos s1-eth1 -- clear port s1-eth1 qos");
  }

  @Test
  void shouldSayWhatToTypeIfTheDatabaseIsOutOfReach() throws IOException {
    String socket = "/var/run/openvswitch/db.sock";
    String control = "ovs-appctl -t ovsdb-server ovsdb-server/%s-remote ptcp:6640:127.0.0.1";
    Files.move(Path.of(socket), Path.of(socket + ".away"));
    try {
      assertThatThrownBy(() -> lab.api(PortApi.class).listQueues(new DatapathId(1)))
          .hasMessageContaining(control.formatted("add"));
      root(control.formatted("add"));
      eventually(() -> assertThat(vantage(1, "queue list %d")).contains("QUEUE"));
    } finally {
      Files.move(Path.of(socket + ".away"), Path.of(socket));
      root(control.formatted("remove"));
    }
  }

  @Test
  void shouldSpreadConnectionsOverBothWaysAndSurviveTheLossOfOne() {

    String connections = "bash -c 'for p in {6000..6063}; do echo >/dev/tcp/10.0.0.3/$p; done; :'";
    awaitPings("h1", "h3");
    eventually(
        () -> {
          lab.shell("h1", connections);
          for (String transit : List.of("s2", "s4")) {
            assertThat(
                    lab.network()
                        .run(
                            Map.of(
                                "cmd",
                                "ofctl",
                                "args",
                                List.of("dump-flows", transit, "table=7,dl_dst=00:00:00:00:00:03")))
                        .path("out")
                        .asText())
                .containsPattern("n_packets=[1-9]\\d{2}");
          }
        });
    TracedExchange trace =
        lab.api(TraceApi.class).tracePacket("h1", "h3", "ping", Optional.empty()).desired();
    assertThat(trace.works()).as("%s", trace).isTrue();
    assertThat(trace.packet().steps()).anyMatch(step -> step.rule().actions().contains("bundle("));

    for (String neighbour : List.of("s2", "s4")) {
      lab.network().setLink(neighbour, "s3", false);
      awaitPings("h1", "h3");
      lab.network().setLink(neighbour, "s3", true);
      lab.awaitNetwork();
    }
  }

  private static void speak(String protocols, String version) {
    root("ovs-vsctl set bridge s2 protocols=" + protocols);
    eventually(() -> assertThat(getSwitch(2).openflow()).hasValue(version));
    lab.awaitNetwork();
  }

  private static SwitchResponse getSwitch(int dpid) {
    return lab.api(SwitchApi.class).getSwitch(new DatapathId(dpid));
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
    String master = getSwitch(dpid).master().map(ReplicaId::name).orElse("");
    String url = lab.cluster().replicas().get(master.equals("r1") ? 1 : 0).url();
    String[] words = (command.formatted(dpid) + " --url " + url).split(" ");
    assertThat(Main.commandLine(words).setOut(out).setErr(out).execute(words))
        .as("%s", text)
        .isZero();

    return text.toString();
  }
}
