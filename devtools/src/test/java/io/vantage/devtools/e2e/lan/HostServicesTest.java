package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosts get their addresses, and hear of each other's, from the cluster, whoever leads it; so do
 * people of ports that go up and down again and again.
 */
@Tag("mininet")
class HostServicesTest {

  /** What udhcpc calls; Debian's own would change the name servers of this machine. */
  private static final String SCRIPT =
      """
      #!/bin/sh
      case $1 in
      bound | renew)
        ip addr flush dev "$interface"
        ip addr add "$ip/$mask" dev "$interface"
        echo "leased $ip/$mask"
        ;;
      esac
      """;

  private static final DatapathId S1 = new DatapathId(1);

  @TempDir Path directory;

  @Test
  void shouldKnowAddressesAfterTheLeaderHasDied() throws Exception {
    String[] apps = {"dhcp", "proxy-arp", "learning-switch"};
    try (Laboratory lab = new Laboratory(directory, "linear,3", "OpenFlow13", apps)) {
      lab.awaitNetwork();
      configure(
          "dhcp",
          "subnet=10.20.0.0/24",
          "first=10.20.0.10",
          "last=10.20.0.99",
          "server=10.20.0.1",
          "leaseSeconds=600");

      String one = lease(lab, "h1");
      String two = lease(lab, "h2");
      assertThat(List.of(one, two)).doesNotHaveDuplicates().allMatch(ip -> ip.startsWith("10.20."));

      assertAnsweredWithoutFlooding(lab, one, two);
      awaitAnswer(lab, two);

      awaitCountersAtEveryReplica(lab);

      int leader = leaderOf(lab, S1);

      lab.cluster().kill(leader);
      assertThat(lease(lab, "h1")).isEqualTo(one);
      assertThat(lease(lab, "h2")).isEqualTo(two);
      String three = lease(lab, "h3");
      assertThat(three).startsWith("10.20.").isNotIn(one, two);
      assertAnsweredWithoutFlooding(lab, one, two);
      awaitAnswer(lab, three);
    }
  }

  /** To a ping, which only the learning switch can bring there. */
  private static void awaitAnswer(Laboratory lab, String address) {
    ClusterProcesses.await(
        "an answer of " + address,
        TIMEOUT,
        () ->
            exec(lab, "h1", "ping", "-c", "1", "-W", "10", address).path("exitCode").asInt() == 0);
  }

  private static void configure(String app, String... settings) {
    List<String> words = new ArrayList<>(List.of("app", "settings", app));
    words.addAll(List.of(settings));
    assertThat(Main.commandLine().execute(words.toArray(String[]::new))).isZero();
  }

  /** Whoever is the master of s1. */
  private static void awaitCountersAtEveryReplica(Laboratory lab) {
    for (int i = 0; i < 3; i++) {
      int replica = i;
      ClusterProcesses.await(
          "counters of port 1 at replica " + (replica + 1),
          TIMEOUT,
          () ->
              lab
                  .cluster()
                  .api(replica, CounterApi.class)
                  .getCounters(Optional.of(S1), Optional.empty())
                  .counters()
                  .stream()
                  .filter(port -> port.port().number() == 1)
                  .anyMatch(
                      port ->
                          port.receivedPackets().orElse(0L) > 0
                              && port.sentBytes().orElse(0L) > 0));
    }
  }

  /** Runs a DHCP client in a host until it has an address. */
  private String lease(Laboratory lab, String host) throws IOException {
    Path script = directory.resolve("bound");
    Files.writeString(script, SCRIPT);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    List<String> client = List.of("udhcpc", "-i", host + "-eth0", "-f", "-q", "-n", "-t", "90");
    List<String> words = new ArrayList<>(client);
    words.addAll(List.of("-T", "1", "-s", script.toString()));
    JsonNode done = exec(lab, host, words.toArray(String[]::new));
    assertThat(done.path("exitCode").asInt()).as("%s", done).isZero();
    return done.path("out")
        .asText()
        .lines()
        .filter(line -> line.startsWith("leased "))
        .map(line -> line.substring("leased ".length()).replaceFirst("/24$", ""))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no lease: " + done));
  }

  private static JsonNode exec(Laboratory lab, String host, String... words) {
    ObjectNode command = command("exec").put("host", host).put("deadline", 110);
    for (String word : words) {
      command.withArray("args").add(word);
    }
    return lab.network().run(command);
  }

  private static ObjectNode command(String name) {
    return JsonNodeFactory.instance.objectNode().put("cmd", name);
  }

  /**
   * In the name of h1, for the address of h2, once the lease is known where h1 asks; beside it, a
   * request that has to be flooded.
   */
  private static void assertAnsweredWithoutFlooding(Laboratory lab, String one, String two) {
    ObjectNode request = command("arp").put("from", "h1").put("sender", one);

    JsonNode known = ask(lab, request.deepCopy().put("address", two), 1, 0);
    JsonNode unknown = ask(lab, request.deepCopy().put("address", "10.20.0.200"), 0, 2);

    assertThat(known.path("macs").path(0).asText()).isEqualTo(macOf(lab, "h2"));
    assertThat(unknown.path("macs")).as("%s", unknown).isEmpty();
  }

  /** Asks until so many answer, and so many hear it, within its second: the machine may be busy. */
  private static JsonNode ask(Laboratory lab, ObjectNode request, int answers, int hearers) {
    return Awaitility.await(request + ": " + answers + " answers, heard by " + hearers)
        .until(
            () -> lab.network().run(request),
            answer ->
                answer.path("macs").size() == answers && answer.path("heardBy").size() == hearers);
  }

  private static String macOf(Laboratory lab, String host) {
    for (JsonNode each : lab.network().run(command("topology")).path("hosts")) {
      if (each.path("name").asText().equals(host)) {
        return each.path("mac").asText();
      }
    }
    throw new AssertionError("no host " + host);
  }

  private static int leaderOf(Laboratory lab, DatapathId dpid) {
    String[] leader = {""};
    ClusterProcesses.await(
        "a leader of " + dpid,
        TIMEOUT,
        () -> {
          leader[0] =
              lab.api(SwitchApi.class).getSwitch(dpid).master().map(ReplicaId::name).orElse("");
          return leader[0].startsWith("r");
        });
    return Integer.parseInt(leader[0].substring(1)) - 1;
  }
}
