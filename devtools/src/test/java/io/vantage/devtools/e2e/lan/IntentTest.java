package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.network.topology.HostKey;
import io.vantage.path.Constraints;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppStateRequest;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.IntentApi.IntentPath;
import io.vantage.server.api.apps.IntentApi.IntentResponse;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.testbed.lab.ClusterProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An intent alone connects two hosts at opposite sides of a ring of Open vSwitch, while links and
 * replicas fail. The figures in the documentation are those of {@code
 * -Dvantage.topology=internet2}.
 */
@Tag("mininet")
class IntentTest {
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final Key INTENT = new Key("pair");
  private static final String TOPOLOGY = System.getProperty("vantage.topology", "ring,6");

  @TempDir Path directory;

  private Laboratory lab;
  private String first;
  private String second;

  @Test
  void shouldBringTrafficBackWhenALinkIsCutThoughTheLeaderOfTheClusterDies() throws Exception {
    try (Laboratory started =
        new Laboratory(directory, TOPOLOGY, "OpenFlow13", "forwarding", "intents")) {
      lab = started;
      lab.awaitNetwork();
      connect();

      cutAndAwaitDetour("cut", -1, 0);
      int leader = lab.cluster().leaderOf("system", 0);
      cutAndAwaitDetour("cut with the leader killed", leader, (leader + 1) % 3);
    }
  }

  /** Has two hosts learned with the help of forwarding, and then does without it. */
  private void connect() {
    JsonNode hosts = lab.network().topology().path("hosts");
    JsonNode a = hosts.path(0);
    JsonNode b = hosts.path(hosts.size() / 2);
    first = a.path("name").asText();
    second = b.path("name").asText();
    assertPings(1);
    introduce(a, b);
    introduce(b, a);
    IntentRequest intent =
        IntentRequest.of(
            new Intent.HostToHost(new IntentId(1), keyOf(a), keyOf(b), Constraints.NONE, true));
    ClusterProcesses.await(
        "both hosts to be known",
        TIMEOUT,
        () -> {
          lab.cluster().api(1, IntentApi.class).putIntent(INTENT, intent);
          return true;
        });
    awaitProtected(0);
    lab.api(AppApi.class).setStateOfApp("forwarding", new AppStateRequest(RunState.STOPPED));
    ClusterProcesses.await(
        "the rules of forwarding to go",
        TIMEOUT,
        () ->
            lab.api(FlowApi.class)
                .listFlows(
                    Optional.empty(),
                    EntryFilter.ownedBy("forwarding"),
                    Optional.empty(),
                    false,
                    false)
                .isEmpty());
    assertPings(3);
  }

  private static HostKey keyOf(JsonNode mininetHost) {
    return new HostKey(MacAddress.parse(mininetHost.path("mac").asText()), 0);
  }

  private IntentResponse intentAt(int replica) {
    return lab.cluster().api(replica, IntentApi.class).getIntent(INTENT);
  }

  /**
   * Tells a host the address of another one for good. One that doubts it while no way is left asks
   * everybody in the end, and no intent carries that.
   */
  private void introduce(JsonNode host, JsonNode other) {
    String name = host.path("name").asText();
    String words =
        "ip neigh replace %s lladdr %s nud permanent dev %s-eth0"
            .formatted(other.path("ip").asText(), other.path("mac").asText(), name);
    ObjectNode command = JsonNodeFactory.instance.objectNode().put("cmd", "exec").put("host", name);
    for (String word : words.split(" ")) {
      command.withArray("args").add(word);
    }
    assertThat(lab.network().run(command).path("exitCode").asInt()).isZero();
  }

  private void assertPings(int count) {
    assertThat(lab.network().ping(first, second, count)).as("answered pings").isEqualTo(count);
  }

  private void awaitProtected(int replica) {
    ClusterProcesses.await(
        "the intent to be installed on two paths",
        TIMEOUT,
        () -> {
          IntentResponse intent = intentAt(replica);
          return intent.state() == IntentStatus.State.INSTALLED
              && intent.paths().stream().findFirst().flatMap(IntentPath::backup).isPresent();
        });
  }

  /**
   * Cuts a link in the middle of the path, where no group can help, and mends it in the end. The
   * outage is only printed, because it depends on the speed of the machine.
   *
   * @param victim replica that is killed at that moment, or none if negative
   * @param witness another one
   */
  private void cutAndAwaitDetour(String what, int victim, int witness) {
    awaitProtected(witness);
    List<Link> links = intentAt(witness).paths().get(0).links();
    assertThat(links).as("a link in the middle").hasSizeGreaterThan(2);
    Link middle = links.get(1);
    String from = name(middle.from());
    String to = name(middle.to());
    lab.network().startPings(first, second, INTERVAL);
    assertPings(5);

    if (victim >= 0) {
      lab.cluster().kill(victim);
    }
    lab.network().setLink(from, to, false);
    ClusterProcesses.await(
        "the intent to be installed on another path", TIMEOUT, () -> isAround(middle, witness));
    assertPings(5);
    Mininet.Pings pings = lab.network().stopPings();
    System.out.printf(
        "%s: no answer for %.0f ms (a ping every %d ms), %d of %d answered%n",
        what, pings.longestGapMillis(), INTERVAL.toMillis(), pings.received(), pings.sent());

    lab.network().setLink(from, to, true);
    if (victim >= 0) {
      lab.cluster().restart(victim);
    }
    awaitProtected(witness);
  }

  private boolean isAround(Link cut, int replica) {
    IntentResponse intent = intentAt(replica);
    for (IntentPath path : intent.paths()) {
      for (Link link : path.links()) {
        if (link.equals(cut) || link.from().equals(cut.to())) {
          return false;
        }
      }
    }
    return intent.state() == IntentStatus.State.INSTALLED;
  }

  /** The name in Mininet of the switch of a port. */
  private String name(ConnectPoint port) {
    for (JsonNode each : lab.network().topology().path("switches")) {
      if (each.path("dpid").asText().equals(port.dpid().toString())) {
        return each.path("name").asText();
      }
    }
    throw new AssertionError("Mininet has no switch " + port);
  }
}
