package io.vantage.apps.intent;

import static io.vantage.kit.Fabric.at;
import static io.vantage.path.TestConstraints.withBandwidthMbps;
import static io.vantage.path.TestConstraints.withMaxLatency;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.DisconnectSwitch;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveFlows;
import io.vantage.network.NetworkCommand.RemoveLink;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.TestNetwork;
import io.vantage.path.Constraints;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a ring of six switches: port 2 leads to port 1 of the next, hosts are at port 9. */
class IntentsTest {
  private static final int SWITCHES = 6;
  private static final ReplicaId OTHER = new ReplicaId("r2");
  private static final Constraints HALF_A_LINK = withBandwidthMbps(Constraints.NONE, 600);

  private final Fabric fabric = new Fabric(new Intents());
  private List<FakeHost> hosts;
  private final AtomicInteger said = new AtomicInteger();

  @BeforeEach
  void buildRing() {
    hosts = fabric.ring(SWITCHES);
    List.of(1, 3, 4).forEach(this::learn);
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private FakeHost host(int number) {
    return hosts.get(number - 1);
  }

  private void learn(int number) {
    FakeHost host = host(number);
    fabric
        .network()
        .apply(
            new UpdateHost(
                new Host(host.mac(), 0, Set.of(host.address()), host.location(), number)));
  }

  private static Intent between(int number, int a, int b, Constraints constraints, boolean safe) {
    return new Intent.HostToHost(
        new IntentId(number), Samples.hostId(a), Samples.hostId(b), constraints, safe);
  }

  private static Intent between(int number, int a, int b) {
    return between(number, a, b, Constraints.NONE, false);
  }

  private StateKey where(String key) {
    return new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), key);
  }

  private PartitionId partition(StateKey key) {
    return fabric.network().view().partitionOf(key);
  }

  private void put(String key, Intent intent) {
    put(key, IntentCodec.encode(intent));
  }

  private void put(String key, String text) {
    StateKey where = where(key);
    fabric.network().apply(new PutState(partition(where), where, text, PutState.ANY_VERSION));
  }

  private void remove(String key) {
    StateKey where = where(key);
    fabric.network().apply(new RemoveState(partition(where), where, PutState.ANY_VERSION));
  }

  private Optional<IntentStatus> reportedStatus(String key) {
    return fabric
        .network()
        .view()
        .state(new StateKey(Intent.OWNER, StateKey.ofMap(Intents.STATUS_MAP), key))
        .flatMap(entry -> IntentCodec.decodeStatus(entry.value()));
  }

  /** Returns the reported status of the intent's current version. */
  private Optional<IntentStatus> status(String key) {
    long version = fabric.network().view().state(where(key)).map(StateEntry::version).orElse(0L);
    return reportedStatus(key).filter(status -> status.version() == version);
  }

  private void awaitState(String key, State state) {
    fabric.until(
        key + " to be " + state, () -> status(key).filter(s -> s.state() == state).isPresent());
  }

  private void installed(String key, Intent intent) {
    put(key, intent);
    awaitState(key, State.INSTALLED);
  }

  /** Both hear each other, and the controller sees nothing of it. */
  private void assertConnected(int a, int b) {
    fabric.rest();
    long misses = fabric.misses();
    String text = "message " + said.incrementAndGet();
    host(a).sendText(host(b), text);
    host(b).sendText(host(a), text);
    fabric.rest();
    assertThat(host(b).heard(text)).isEqualTo(1);
    assertThat(host(a).heard(text)).isEqualTo(1);
    assertThat(fabric.misses()).isEqualTo(misses);
  }

  private long rules() {
    long rules = 0;
    for (int i = 1; i <= SWITCHES; i++) {
      rules += fabric.rules(i).size() + fabric.groups(i).size();
    }
    return rules;
  }

  /** The switches on the way from the first host to the second. */
  private List<Long> way(String key) {
    return status(key).orElseThrow().routes().get(0).path().links().stream()
        .map(link -> link.to().dpid().value())
        .toList();
  }

  private void lead(ReplicaId leader) {
    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(leader));
  }

  @Test
  void shouldConnectTwoHostsAndKeepASecondWayReady() {
    installed("a", between(1, 1, 3, Constraints.NONE, true));

    assertConnected(1, 3);
    IntentStatus status = status("a").orElseThrow();
    assertThat(status.reason()).isEmpty();
    assertThat(status.routes()).hasSize(2).allMatch(route -> route.backup().isPresent());
    assertThat(way("a")).containsExactly(2L, 3L);

    remove("a");
    fabric.until("nothing to be left", () -> rules() == 0 && reportedStatus("a").isEmpty());
  }

  @Test
  void shouldTakeAnotherWayWhenALinkIsCut() {
    installed("a", between(1, 1, 3));
    installed("b", between(2, 1, 4, Constraints.NONE, true));

    fabric.cut(at(2, 2), at(3, 1));
    fabric.until("another way", () -> way("a").equals(List.of(6L, 5L, 4L, 3L)));
    awaitState("a", State.INSTALLED);
    awaitState("b", State.INSTALLED);

    assertConnected(1, 3);
    assertConnected(1, 4);
    assertThat(fabric.rules(2)).isEmpty();
    assertThat(status("b").orElseThrow().routes())
        .noneMatch(route -> route.unprotected().isEmpty());

    fabric.mend(at(2, 2), at(3, 1));
    fabric.until(
        "the second way to be back",
        () -> status("b").orElseThrow().routes().stream().allMatch(w -> w.unprotected().isEmpty()));
    assertThat(way("a")).as("stays on a way that is good").hasSize(4);
  }

  @Test
  void shouldReportWhyItFailsAndTryAgainWhenTheCauseIsGone() {
    put("a", between(1, 1, 5));
    awaitState("a", State.FAILED);
    assertThat(status("a").orElseThrow().reason()).isEqualTo("host 00:00:00:00:00:05 is not known");

    learn(5);
    awaitState("a", State.INSTALLED);
    assertConnected(1, 5);

    fabric.cut(at(5, Fabric.HOST_PORT), at(5, Fabric.HOST_PORT));
    awaitState("a", State.FAILED);
    assertThat(status("a").orElseThrow().reason())
        .contains("0000000000000005/9 is unknown or down");
  }

  /** The app "forwarding" would ignore the constraints. */
  @Test
  void shouldDropItsTrafficWhenItsPathIsGoneAndNoOtherIsAllowed() {
    installed("a", between(1, 1, 3, withMaxLatency(Constraints.NONE, Duration.ofMillis(2)), false));

    fabric.cut(at(2, 2), at(3, 1));

    awaitState("a", State.FAILED);
    awaitOnlyDropRules();
  }

  /** Discovery misses a link whose ports stay up, as where a media converter is in between. */
  @Test
  void shouldDropItsTrafficWhenALinkDiesWithAllPortsUpWhileAnotherReplicaTakesOver() {
    installed("a", between(1, 1, 3, withMaxLatency(Constraints.NONE, Duration.ofMillis(2)), false));
    lead(OTHER);
    fabric.rest();
    Link dead = new Link(at(2, 2), at(3, 1));
    fabric.network().apply(new RemoveLink(dead), new RemoveLink(dead.reversed()));

    lead(fabric.network().cluster().local());

    awaitState("a", State.FAILED);
    awaitOnlyDropRules();
  }

  private void awaitOnlyDropRules() {
    fabric.until("one rule for each direction", () -> rules() == 2);
    assertThat(Iterables.concat(fabric.rules(1), fabric.rules(3)))
        .filteredOn(rule -> rule.owner().equals(Intent.OWNER))
        .hasSize(2)
        .allMatch(FlowRule::drops);
  }

  @Test
  void shouldGoOnServingTheReceiversThatAreThere() {
    ConnectPoint from = at(1, Fabric.HOST_PORT);
    Set<ConnectPoint> to = Set.of(at(3, Fabric.HOST_PORT), at(4, Fabric.HOST_PORT));
    installed(
        "a", new Intent.MultiPoint(new IntentId(1), Set.of(from), to, Match.ANY, Constraints.NONE));
    long before = rules();

    fabric.cut(at(4, Fabric.HOST_PORT), at(4, Fabric.HOST_PORT));

    awaitState("a", State.FAILED);
    fabric.rest();
    assertThat(rules()).isEqualTo(before);
  }

  @Test
  void shouldServeAllReceiversThatCanBeReachedWhateverDies() {
    ConnectPoint from = at(1, Fabric.HOST_PORT);
    ConnectPoint third = at(3, Fabric.HOST_PORT);
    Set<ConnectPoint> to = Set.of(third, at(4, Fabric.HOST_PORT), at(5, Fabric.HOST_PORT));
    installed(
        "a", new Intent.MultiPoint(new IntentId(1), Set.of(from), to, Match.ANY, Constraints.NONE));

    fabric.unplug(third);
    fabric.cut(at(4, 2), at(5, 1));
    fabric.cut(at(5, 2), at(6, 1));
    fabric.network().apply(new DisconnectSwitch(new DatapathId(5)));
    awaitState("a", State.FAILED);
    assertThat(hearing("a switch is dead")).containsExactly(4);

    fabric.network().apply(TestNetwork.connectCommand(new DatapathId(5), Fabric.HOST_PORT));
    fabric.mend(at(4, 2), at(5, 1));
    assertThat(hearing("it is back")).containsExactly(4, 5);

    fabric.plugIn(third);
    awaitState("a", State.INSTALLED);
    assertThat(hearing("all are back")).containsExactly(3, 4, 5);
  }

  @Test
  void shouldGoOnServingADisconnectedSwitchWhenAnotherReplicaTakesOver() {
    ConnectPoint from = at(1, Fabric.HOST_PORT);
    Set<ConnectPoint> to = Set.of(at(3, Fabric.HOST_PORT), at(4, Fabric.HOST_PORT));
    installed(
        "a", new Intent.MultiPoint(new IntentId(1), Set.of(from), to, Match.ANY, Constraints.NONE));
    fabric.network().apply(new DisconnectSwitch(new DatapathId(4)));
    awaitState("a", State.FAILED);

    lead(OTHER);
    lead(fabric.network().cluster().local());

    assertThat(hearing("still")).containsExactly(3, 4);
  }

  /** Numbers of the hosts that get a frame of the first, once each. */
  private List<Integer> hearing(String text) {
    fabric.rest();
    host(1).sendText(host(4), text);
    fabric.rest();
    return IntStream.rangeClosed(1, SWITCHES)
        .filter(number -> host(number).heard(text) == 1)
        .boxed()
        .toList();
  }

  @Test
  void shouldFollowAChangeOfTheIntent() {
    installed("a", between(1, 1, 3));

    installed("a", between(1, 1, 4));
    assertConnected(1, 4);
    fabric.until("rules of the old to go", () -> rules() == 2 * 4);

    put("a", between(1, 1, 6));
    awaitState("a", State.FAILED);
    fabric.until("no rules of what it no longer says", () -> rules() == 0);
  }

  @Test
  void shouldDoNothingWhileAnotherReplicaLeadsAndTakeOverFromIt() {
    installed("a", between(1, 1, 3));
    lead(OTHER);
    fabric.rest(); // lets a running reconciliation finish
    put("b", between(2, 1, 4));
    put("c", between(3, 3, 4));
    fabric.cut(at(2, 2), at(3, 1));
    remove("c");
    fabric.rest();
    assertThat(way("a")).containsExactly(2L, 3L);
    assertThat(reportedStatus("b")).isEmpty();

    lead(fabric.network().cluster().local());

    awaitState("b", State.INSTALLED);
    fabric.until("another way", () -> way("a").equals(List.of(6L, 5L, 4L, 3L)));
    awaitState("a", State.INSTALLED);
    assertConnected(1, 3);
    assertConnected(1, 4);
    assertThat(fabric.rules(2)).isEmpty();
  }

  @Test
  void shouldKeepTheWaysOfIntentsWhenAnotherReplicaTakesOver() {
    installed("a", between(1, 1, 3, HALF_A_LINK, false));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.until("another way", () -> way("a").equals(List.of(6L, 5L, 4L, 3L)));
    awaitState("a", State.INSTALLED);
    fabric.mend(at(1, 2), at(2, 1));

    lead(OTHER);
    fabric.rest();
    lead(fabric.network().cluster().local());
    learn(2);
    installed("b", between(2, 1, 2, HALF_A_LINK, false));

    assertThat(way("a")).as("though there is a shorter one").hasSize(4);
    assertThat(way("b")).containsExactly(2L);
    assertConnected(1, 3);
  }

  @Test
  void shouldGiveWhatIsReleasedToAnIntentThatWaitsForIt() {
    installed("a", between(1, 1, 3, HALF_A_LINK, false));
    installed("b", between(2, 1, 4, HALF_A_LINK, false));
    put("c", between(3, 3, 4, HALF_A_LINK, false));
    put("d", between(4, 1, 3));
    awaitState("c", State.INSTALLED);
    put("e", between(5, 3, 5, HALF_A_LINK, false));
    learn(5);
    awaitState("e", State.FAILED);
    fabric.until("no room", () -> status("e").orElseThrow().reason().contains("600 Mbit/s"));
    awaitState("d", State.FAILED);
    assertThat(status("d").orElseThrow().reason()).startsWith("intent a already has a rule");

    remove("a");
    remove("b");
    remove("c");

    awaitState("d", State.INSTALLED);
    awaitState("e", State.INSTALLED);
    assertConnected(1, 3);
    assertConnected(3, 5);
  }

  @Test
  void shouldMaintainAnIntentThatIsStoredWithAnUnknownField() {
    put("a", "{\"colour\":\"red\"," + IntentCodec.encode(between(1, 1, 3)).substring(1));

    awaitState("a", State.INSTALLED);
    assertConnected(1, 3);
  }

  @Test
  void shouldLeaveTheRulesOfAnUnreadableIntentAndMaintainAllOthers() {
    installed("a", between(1, 1, 3));
    put("a", "of another release");
    installed("b", between(2, 1, 4));
    lead(OTHER);
    fabric.rest();
    lead(fabric.network().cluster().local());

    installed("c", between(3, 3, 4));
    fabric.advance(Duration.ofSeconds(20));
    assertConnected(1, 3);
    assertConnected(1, 4);

    remove("a");
    fabric.until("its rules to go", () -> rules() == 2 * 4 + 2 * 2);
  }

  @Test
  void shouldTryAgainWhatASwitchHasRefused() {
    fabric.refuse(2, true);
    put("a", between(1, 1, 3));
    awaitState("a", State.FAILED);
    assertThat(status("a").orElseThrow().reason())
        .isEqualTo("switch 0000000000000002 has refused a rule: table full");

    fabric.refuse(2, false);
    awaitState("a", State.INSTALLED);
    assertConnected(1, 3);
  }

  @Test
  void shouldPutBackWhatWasTakenAwayAndRemoveWhatNobodyWants() {
    installed("a", between(1, 1, 3));
    FlowRule mine = fabric.rules(2).iterator().next();
    FlowRule stray =
        FlowRule.on(new DatapathId(5))
            .table(0)
            .match(Field.IN_PORT.is(1))
            .cookie(77)
            .owner(Intent.OWNER)
            .build();
    fabric
        .network()
        .apply(
            new RemoveFlows(mine.dpid(), List.of(mine.key())),
            new AddFlows(stray.dpid(), List.of(stray)));
    fabric.rest(); // so that the switches have heard of it

    fabric.until("the rule to be back", () -> fabric.rules(2).size() == 2);
    fabric.until("the stray rule to go", () -> fabric.rules(5).isEmpty());
    assertConnected(1, 3);
  }
}
