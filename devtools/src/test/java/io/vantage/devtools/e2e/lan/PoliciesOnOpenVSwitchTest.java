package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowState;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An access list, a limit, a mirror, segments and a load balancer on a ring of four switches with
 * two hosts each: h1 and h2 are at s1, h3 and h4 at s2, and so on.
 */
@Tag("mininet")
class PoliciesOnOpenVSwitchTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final DatapathId S1 = new DatapathId(1);
  private static final EntryFilter ADDED =
      new EntryFilter(Optional.of(FlowState.ADDED), Optional.empty());
  private static final int PINGS = 60;

  /** Seconds after which an answer is lost, and not only that of a busy machine. */
  private static final int LATE = 10;

  /** Mbit/s that only traffic without a limit reaches, or with a high one. */
  private static final double FAST = 20;

  private static final String SERVICE = "10.0.0.100";
  private static final String WEB = " proto=tcp dport=80 to=10.0.0.3,10.0.0.5,10.0.0.7";
  private static final Pattern SENT_PACKETS = Pattern.compile("tx pkts=(\\d+)");
  @TempDir Path directory;

  private Laboratory lab;

  /** Number of the replica that is asked: one that lives. */
  private int witness;

  @Test
  void shouldCarryOutPoliciesWhateverHappensToALeader() throws Exception {
    String[] apps = {"acl", "limits", "mirror", "segments", "balancer", "forwarding"};
    try (Laboratory started = new Laboratory(directory, "ring,4,2", "OpenFlow13", apps)) {
      lab = started;
      lab.awaitNetwork();
      assertThat(lab.network().pingAll().unanswered()).isEmpty();

      denyAPort();
      separate();
      outliveALeader();
      moveToAnotherSegment();
      configure("segments", "segments");
      awaitAnswers("h1", "h8");
      balance();
    }
  }

  /** Large datagrams come in fragments, of which switches do not know the ports. */
  private void denyAPort() throws IOException {
    try (LargeDatagrams datagrams = new LargeDatagrams(lab, directory, "h5", 5000)) {
      awaitDatagrams(datagrams, true);
      configure("acl", "rules", "deny proto=udp dport=5000");
      awaitDatagrams(datagrams, false);
      configure("acl", "rules", "allow proto=udp dport=5000", "allow proto=udp sport=5000", "deny");
      awaitDatagrams(datagrams, true);
    }
    configure("acl", "rules");
  }

  private static void awaitDatagrams(LargeDatagrams datagrams, boolean answered) {
    Awaitility.await("large datagrams to be answered: " + answered)
        .until(() -> datagrams.isAnswered("h1", "10.0.0.5", 5000) == answered);
  }

  /** From here on the hosts of s1 and s3 reach each other, and so do those of s2 and s4. */
  private void separate() {
    awaitAnswers("h1", "h3");
    configureSegments(List.of("h1", "h2", "h5", "h6"), List.of("h3", "h4", "h7", "h8"));

    awaitDenial("h1", "h3");
    awaitAnswers("h1", "h5");
    awaitAnswers("h8", "h3");
    awaitHearers("h1", "h2", "h5", "h6");
    awaitHearers("h4", "h3", "h7", "h8");
  }

  private void moveToAnotherSegment() {
    awaitAnswers("h7", "h3");
    configureSegments(List.of("h1", "h2", "h3", "h5", "h6"), List.of("h4", "h7", "h8"));

    awaitDenial("h7", "h3");
    awaitAnswers("h1", "h3");
    awaitHearers("h3", "h1", "h2", "h5", "h6");
  }

  private void configureSegments(List<String> sales, List<String> labs) {
    configure(
        "segments",
        "segments",
        "sales vlan=10 ports=" + portsOf(sales),
        "labs ports=" + portsOf(labs));
  }

  private String portsOf(List<String> hosts) {
    List<String> ports = new ArrayList<>();
    for (JsonNode host : lab.network().run(command("topology")).path("hosts")) {
      if (hosts.contains(host.path("name").asText())) {
        ports.add(host.path("switch").asText().substring(1) + "/" + host.path("port").asInt());
      }
    }
    return String.join(",", ports);
  }

  private String portOf(String host) {
    return portsOf(List.of(host)).split("/")[1];
  }

  /** These hosts and no others hear whom another one asks for, an address that nobody has. */
  private void awaitHearers(String host, String... hearers) {
    ObjectNode request = command("arp").put("from", host).put("address", "10.0.0.200");
    Awaitility.await("a request of " + host + " to be heard where it may")
        .untilAsserted(() -> assertThat(hearersOf(request)).containsExactlyInAnyOrder(hearers));
  }

  /** Within a second. */
  private List<String> hearersOf(ObjectNode request) {
    List<String> hosts = new ArrayList<>();
    lab.network().run(request).path("heardBy").forEach(heard -> hosts.add(heard.asText()));
    return hosts;
  }

  /**
   * Denies h1 and h5 each other, limits h2 and copies to it what h1 sends, all at s1, whose leader
   * then dies; the one who takes over changes all of it.
   */
  private void outliveALeader() {
    assertThat(megabits("h2", "h5", 1)).as("Mbit/s without a limit").isGreaterThan(FAST);
    assertThat(copies()).as("frames to h2 without a mirror").isLessThan(PINGS);
    configure(
        "acl", "rules", "deny src=10.0.0.1 dst=10.0.0.5", "deny src=10.0.0.5/32 dst=10.0.0.1");
    configure("mirror", "mirrors", "switch=1 port=" + portOf("h1") + " to=" + portOf("h2"));
    configure("limits", "limits", "host=10.0.0.2 kbps=5000");
    awaitDenial("h1", "h5");
    awaitMirror(true);
    awaitLimit(5000);
    assertInForce("with the leader");

    int victim = leadTogether("system", partitionOf(S1));
    lab.cluster().kill(victim);
    witness = (victim + 1) % 3;
    assertThat(answered("h1", "h3", 5)).as("across segments").isZero();
    assertInForce("without the leader");

    configure("acl", "rules", "deny src=10.0.0.2 dst=10.0.0.6");
    configure("mirror", "mirrors");
    configure("limits", "limits", "host=10.0.0.2 kbps=100000");
    awaitDenial("h2", "h6");
    awaitAnswers("h1", "h5");
    awaitMirror(false);
    assertThat(copies()).as("frames to h2 after the mirror").isLessThan(PINGS);
    awaitLimit(100_000);
    assertThat(megabits("h2", "h5", 1)).as("Mbit/s with a higher limit").isGreaterThan(FAST);
    assertThat(lab.cluster().replicas().get(victim).process()).as("the old leader").isEmpty();
    lab.cluster().restart(victim);
  }

  private void assertInForce(String when) {
    assertThat(copies()).as("frames to h2 %s", when).isGreaterThanOrEqualTo(PINGS);
    assertThat(answered("h1", "h5", 20)).as("denied %s", when).isZero();
    assertThat(answered("h5", "h1", 20)).as("denied %s", when).isZero();
    assertThat(answered("h2", "h5", 3, LATE)).as("allowed %s", when).isEqualTo(3);
    // A second's worth may pass at once; TCP does not use all of what a meter leaves it.
    assertThat(megabits("h2", "h5", 3)).as("Mbit/s of h2 %s", when).isBetween(1.0, 8.0);
    assertThat(megabits("h1", "h6", 1)).as("Mbit/s of its neighbour %s", when).isGreaterThan(FAST);
  }

  /** Frames that s1 sends to h2 while h1 pings another host and gets all answers. */
  private long copies() {
    long before = sentToH2();
    assertThat(answered("h1", "h6", PINGS, LATE)).as("packets still arrive").isEqualTo(PINGS);
    return sentToH2() - before;
  }

  private void awaitMirror(boolean wanted) {
    ClusterProcesses.await(
        "the mirror to " + (wanted ? "come" : "go"),
        TIMEOUT,
        () ->
            rules(wanted ? ADDED : EntryFilter.ALL).anyMatch(rule -> rule.owner().equals("mirror"))
                == wanted);
  }

  private void awaitLimit(int kbps) {
    Laboratory.await(
        "a limit of " + kbps + " kbit/s and its rules",
        TIMEOUT,
        () ->
            ofctl("dump-meters", "s1").contains("rate=" + kbps)
                && rules(ADDED).anyMatch(rule -> rule.meter().isPresent()),
        this::clues);
  }

  /** Desired rules of s1. */
  private Stream<FlowRequest> rules(EntryFilter filter) {
    return api(FlowApi.class)
        .listFlows(Optional.of(S1), filter, Optional.empty(), false, false)
        .stream()
        .map(FlowResponse::rule);
  }

  /** Whatever may explain that a limit is not there. */
  private List<Object> clues() {
    return List.of(
        api(SwitchApi.class).getSwitch(S1),
        api(MeterApi.class).listMeters(Optional.of(S1), EntryFilter.ALL),
        api(PartitionApi.class).listPartitions(),
        api(AppApi.class).getApp("limits"),
        api(AppApi.class).getSettingsOfApp("limits"),
        api(TopologyApi.class).listHosts(Optional.empty()));
  }

  private void balance() throws IOException {
    int victim = leadTogether("system", partitionOf(S1));
    try (WebServers web = new WebServers(lab, directory, "h3", "h5", "h7")) {
      configure("balancer", "services", "dst=" + SERVICE + WEB);
      awaitServers(web, "h3", "h5", "h7");
      web.stay("h1", SERVICE, "h3");
      ClusterProcesses.await("an answer", TIMEOUT, () -> !web.answersToWhoStayed().isEmpty());

      web.stop("h3");
      awaitServers(web, "h5", "h7");
      lab.cluster().kill(victim);
      awaitServers(web, "h5", "h7");
      web.start("h3");
      awaitServers(web, "h3", "h5", "h7");

      List<String> answers = web.answersToWhoStayed();
      assertThat(answers).hasSizeGreaterThan(20);
      assertThat(answers.stream().map(answer -> answer.split(" ")[0]).distinct())
          .as("a connection stays with its server")
          .hasSize(1);
      assertThat(answers.stream().map(answer -> Double.parseDouble(answer.split(" ")[1])))
          .as("seconds until an answer")
          .allMatch(seconds -> seconds < 3);
    }
  }

  /** Has one replica lead two partitions, once all are there, and returns its number. */
  private int leadTogether(String one, String other) {
    int leader = -1;
    for (int replica = 0; replica < 3; replica++) {
      leader = lab.cluster().leaderOf(one, replica);
    }
    lab.cluster().lead(other, leader);
    return leader;
  }

  private static void awaitServers(WebServers web, String... names) {
    Awaitility.await("connections to reach " + List.of(names))
        .pollInterval(Duration.ofSeconds(1)) // each time three hosts start a program
        .untilAsserted(
            () ->
                assertThat(
                        Stream.of("h1", "h2", "h8")
                            .flatMap(client -> web.visit(client, SERVICE, 10).stream())
                            .distinct())
                    .containsExactlyInAnyOrder(names));
  }

  private long sentToH2() {
    return number(SENT_PACKETS, ofctl("dump-ports", "s1", portOf("h2")));
  }

  private static long number(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
    return Long.parseLong(found.group(1));
  }

  private String ofctl(String... words) {
    ObjectNode command = command("ofctl");
    ArrayNode arguments = command.putArray("args");
    for (String word : words) {
      arguments.add(word);
    }
    return lab.network().run(command).path("out").asText();
  }

  private <T> T api(Class<T> api) {
    return lab.cluster().api(witness, api);
  }

  private void configure(String app, String key, String... lines) {
    ObjectNode settings = JSON.createObjectNode();
    ArrayNode array = settings.putArray(key);
    for (String line : lines) {
      array.add(line);
    }
    api(AppApi.class).putSettingsOfApp(app, settings);
  }

  private void awaitDenial(String from, String to) {
    Awaitility.await(from + " to reach " + to + " no more")
        .until(() -> answered(from, to, 3) == 0 && answered(to, from, 3) == 0);
  }

  private void awaitAnswers(String from, String to) {
    Awaitility.await(to + " to answer " + from).until(() -> answered(from, to, 3) == 3);
  }

  private int answered(String from, String to, int pings) {
    return answered(from, to, pings, 1);
  }

  private int answered(String from, String to, int pings, int seconds) {
    ObjectNode ping = command("ping").put("from", from).put("to", to).put("count", pings);
    ping.put("interval", 0.02).put("timeout", seconds);
    return lab.network().run(ping).path("received").asInt();
  }

  private double megabits(String from, String to, int seconds) {
    ObjectNode iperf = command("iperf").put("from", from).put("to", to).put("seconds", seconds);
    return lab.network().run(iperf).path("bitsPerSecond").asDouble() / 1e6;
  }

  private static ObjectNode command(String name) {
    return JSON.createObjectNode().put("cmd", name);
  }

  private String partitionOf(DatapathId dpid) {
    return api(SwitchApi.class).getSwitch(dpid).partition().orElseThrow().name();
  }
}
