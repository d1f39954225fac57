package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ConfirmRevisions.Span;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.network.TestNetwork;
import io.vantage.network.topology.Topology;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NetworkStateMachineTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final DatapathId A = new DatapathId(1);
  private static final DatapathId B = new DatapathId(2);
  private static final MacAddress MAC = new MacAddress(0x10);

  private final LocalView view = new LocalView(FakeCluster.partitionIds(2));
  private final List<NetworkEvent> events = new ArrayList<>();
  private long index;

  @BeforeEach
  void connectTwoSwitchesInTwoPartitions() {
    apply(PartitionId.SYSTEM, new NetworkCommand.AssignSwitch(A, P1));
    apply(PartitionId.SYSTEM, new NetworkCommand.AssignSwitch(B, P2));
    apply(P1, TestNetwork.connectCommand(A, 3));
    apply(P2, TestNetwork.connectCommand(B, 3));
    NetworkView.Subscription kept = view.subscribe((partition, at, event) -> events.add(event));
    assertThat(kept).isNotNull();
  }

  private CommandResult apply(PartitionId partition, NetworkCommand command) {
    return apply(partition, 1, command);
  }

  private CommandResult apply(PartitionId partition, long term, NetworkCommand command) {
    byte[] update = NetworkTypes.CODEC.encode(command);
    byte[] result = view.stateMachine(partition).apply(++index, term, 0, update);
    view.stateMachine(partition).endBatch(index);
    return NetworkStateMachine.decodeResult(result);
  }

  private void assertDone(PartitionId partition, NetworkCommand command) {
    assertThat(apply(partition, command)).isEqualTo(new CommandResult.Done());
  }

  private void assertRejected(PartitionId partition, NetworkCommand command, String reason) {
    ByteArrayOutputStream before = snapshot(partition);
    assertThat(apply(partition, command)).isEqualTo(new CommandResult.Rejected(reason));
    assertThat(snapshot(partition).toByteArray()).isEqualTo(before.toByteArray());
  }

  private ByteArrayOutputStream snapshot(PartitionId partition) {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      view.stateMachine(partition).capture().writeTo(out);
      return out;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static FlowRule rule(int priority, int output) {
    return FlowRule.on(A).table(0).priority(priority).match(MatchField.ARP).output(output).build();
  }

  private static NetworkCommand.AddFlows add(FlowRule... rules) {
    return new NetworkCommand.AddFlows(A, List.of(rules));
  }

  private void report(Report<io.vantage.model.rule.FlowKey> report) {
    assertDone(P1, new NetworkCommand.ReportFlows(A, List.of(report)));
  }

  private FlowEntry entry(FlowRule rule) {
    return view.flow(rule.key()).orElseThrow();
  }

  private static Host host(DatapathId at, int port, long since) {
    return new Host(
        MAC, 0, Set.of(IpPrefix.parse("10.0.0.1").address()), new ConnectPoint(at, port), since);
  }

  @Test
  void shouldRefuseWhatBelongsToAnUnknownSwitchAndNameIt() {
    DatapathId stranger = new DatapathId(0x99);
    String text = "unknown switch 0000000000000099";

    assertRejected(P1, new NetworkCommand.DisconnectSwitch(stranger), "disconnection of " + text);
    assertRejected(
        P1, TestNetwork.updatePort(TestNetwork.port(stranger, 1, true)), "ports of " + text);
    assertRejected(
        P1,
        new NetworkCommand.AddFlows(stranger, List.of(FlowRule.on(stranger).table(0).build())),
        "flow rule for " + text);
    assertRejected(
        P1,
        new NetworkCommand.PutGroup(new Group(stranger, 1, Group.Type.ALL, List.of(), "t")),
        "group for " + text);
    assertRejected(
        P1,
        new NetworkCommand.PutMeter(new Meter(stranger, 1, Meter.Unit.KBPS, 1, 0, "t")),
        "meter for " + text);
    assertRejected(
        P1,
        new NetworkCommand.UpdateHost(host(stranger, 1, 1)),
        "host 00:00:00:00:00:10 at " + text);
    assertRejected(
        P1,
        new NetworkCommand.UpdateLink(
            new Link(new ConnectPoint(stranger, 1), new ConnectPoint(A, 1))),
        "link from " + text);
  }

  @Test
  void shouldTakeTheRemovalOfWhatIsNotThereAsDone() {
    DatapathId stranger = new DatapathId(0x99);

    assertDone(P1, new NetworkCommand.RemoveSwitch(stranger));
    assertDone(P1, TestNetwork.removePort(A, 99));
    assertDone(P1, new NetworkCommand.RemoveHost(stranger, MAC, 0, 1));
    assertDone(P1, new NetworkCommand.RemoveFlows(A, List.of(rule(1, 1).key())));
    assertDone(P1, new NetworkCommand.RemoveGroup(A, 1));
    assertDone(P1, new NetworkCommand.RemoveMeter(A, 1));
    assertThat(events).isEmpty();
  }

  @Test
  void shouldSkipAnUnreadableCommand() {
    StateMachine machine = view.stateMachine(P1);
    byte[] unreadable = {NetworkTypes.VERSION, 9};
    assertThatThrownBy(() -> machine.check(unreadable)).hasMessageContaining("not known here");
    assertThatThrownBy(() -> machine.apply(++index, 1, 0, unreadable))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** Whatever it throws on all replicas must be skipped, and leave a state that can be stored. */
  @Test
  void shouldGoOnAfterDamagedCommands() throws IOException {
    Random random = new Random(1);
    for (PartitionId partition : List.of(PartitionId.SYSTEM, P1)) {
      StateMachine machine = view.stateMachine(partition);
      for (int round = 0; round < 100; round++) {
        for (NetworkCommand command : SampleCommands.all()) {
          byte[] update = NetworkTypes.CODEC.encode(command);
          if (random.nextBoolean()) {
            update[random.nextInt(update.length)] = (byte) random.nextInt();
          }
          Throwable thrown = catchThrowable(() -> machine.apply(++index, 1, 0, update));
          assertThat(thrown instanceof Error || thrown instanceof IncompatibleUpdateException)
              .as("%s: %s", command, thrown)
              .isFalse();
        }
        byte[] stored = snapshot(partition).toByteArray();
        machine.restore(index, new ByteArrayInputStream(stored));
        assertThat(snapshot(partition).toByteArray()).isEqualTo(stored);
      }
    }
  }

  @Test
  void shouldRefuseACommandOfAnotherPartition() {
    assertRejected(
        P1, new NetworkCommand.AssignSwitch(A, P2), "AssignSwitch does not belong to partition p1");
    assertRejected(
        PartitionId.SYSTEM,
        new NetworkCommand.DisconnectSwitch(A),
        "DisconnectSwitch does not belong to partition system");
  }

  @Test
  void shouldRefuseAMixOfSwitchesAsAWhole() {
    assertRejected(
        P1,
        add(rule(1, 1), FlowRule.on(B).table(0).build()),
        "a command for switch 0000000000000001 holds one for switch 0000000000000002");
    assertThat(view.flows(A)).isEmpty();
  }

  @Test
  void shouldForgetASwitchOnlyWhileItIsDisconnected() {
    assertDone(P1, add(rule(1, 1)));
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 1)));
    assertRejected(
        P1,
        new NetworkCommand.RemoveSwitch(A),
        "switch 0000000000000001 is connected and cannot be removed");

    assertDone(P1, new NetworkCommand.DisconnectSwitch(A));
    assertDone(P1, new NetworkCommand.RemoveSwitch(A));

    assertThat(view.topology().switches()).containsOnlyKeys(B);
    assertThat(view.topology().hosts()).isEmpty();
    assertThat(view.topology().portsOf(A)).isEmpty();
    assertThat(view.flows(A)).isEmpty();
    assertThat(view.partitionOf(A)).contains(P1);
  }

  @Test
  void shouldRemoveTheLinksThatStartAtAPortThatGoesDown() {
    Link link = new Link(new ConnectPoint(A, 1), new ConnectPoint(B, 1));
    Link other = new Link(new ConnectPoint(A, 2), new ConnectPoint(B, 2));
    assertDone(P1, new NetworkCommand.UpdateLink(link));
    assertDone(P1, new NetworkCommand.UpdateLink(other));
    events.clear();

    assertDone(P1, TestNetwork.updatePort(TestNetwork.port(A, 1, false)));

    assertThat(events)
        .containsExactly(
            new NetworkEvent.LinkChanged(Change.REMOVED, link),
            new NetworkEvent.PortChanged(Change.PUT, TestNetwork.port(A, 1, false)));
    assertThat(view.topology().links()).containsExactly(other);
    assertDone(P1, TestNetwork.updatePort(TestNetwork.port(A, 1, true)));
    assertThat(view.topology().links()).containsExactly(other); // until it is seen again
    assertDone(P1, TestNetwork.removePort(A, 2));
    assertThat(view.topology().links()).isEmpty();
    assertRejected(
        P1,
        new NetworkCommand.UpdateLink(other),
        "link from port 0000000000000001/2, which is down or unknown");
  }

  @Test
  void shouldForgetLinksOfPortsThatAreOthersThanBefore() {
    Link link = new Link(new ConnectPoint(A, 1), new ConnectPoint(B, 1));
    Link other = new Link(new ConnectPoint(A, 2), new ConnectPoint(B, 2));
    assertDone(P1, new NetworkCommand.UpdateLink(link));
    assertDone(P1, new NetworkCommand.UpdateLink(other));
    Port before = TestNetwork.port(A, 1, true);
    Port now = new Port(A, 1, before.name(), new MacAddress(7), true, before.speedKbps());

    assertDone(P1, TestNetwork.updatePort(now));

    assertThat(view.topology().links()).containsExactly(other);
  }

  @Test
  void shouldForgetHostsWhereTheFirstLinkIsFound() {
    Link link = new Link(new ConnectPoint(A, 1), new ConnectPoint(B, 1));
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 100)));
    assertDone(P2, new NetworkCommand.UpdateHost(host(B, 2, 50)));

    assertDone(P1, new NetworkCommand.UpdateLink(link));

    assertThat(view.topology().hosts()).containsExactly(host(B, 2, 50));
    Host gone = host(A, 1, 100);
    assertThat(events).contains(new NetworkEvent.HostChanged(Change.REMOVED, gone, gone));

    // A switch of others may be between, with hosts of its own.
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 200)));
    Link second = new Link(link.from(), new ConnectPoint(B, 3));
    assertDone(P1, new NetworkCommand.UpdateLink(second));
    assertThat(view.topology().hosts()).containsExactly(host(A, 1, 200));
  }

  @Test
  void shouldTakeThePortsOfAReconnectionAndNoOthers() {
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 3, 1)));
    assertDone(P1, new NetworkCommand.DisconnectSwitch(A));
    events.clear();

    assertDone(P1, TestNetwork.connectCommand(A, 2));

    assertThat(view.topology().portsOf(A)).hasSize(2);
    assertThat(events)
        .containsExactly(
            new NetworkEvent.SwitchChanged(Change.PUT, view.topology().switches().get(A)),
            new NetworkEvent.PortChanged(Change.REMOVED, TestNetwork.port(A, 3, true)));
    assertThat(view.topology().hosts())
        .as("its port may be back in a moment")
        .containsExactly(host(A, 3, 1));
    assertThat(view.topology().switches().get(A).connected()).isTrue();
  }

  /** Whatever their clocks say, and the order in which their commands arrive. */
  @Test
  void shouldAddUpTheAddressesThatReplicasHaveSeen() {
    InetAddress one = IpPrefix.parse("10.0.0.7").address();
    InetAddress two = IpPrefix.parse("2001:db8::7").address();
    Host host = host(A, 1, 100);
    assertDone(P1, new NetworkCommand.UpdateHost(host.withAddresses(Set.of(one, two))));

    assertDone(
        P1, new NetworkCommand.UpdateHost(host.withAddresses(Set.of(one)).withSinceMillis(50)));
    assertDone(P1, new NetworkCommand.UpdateHost(host.withAddresses(Set.of(two))));
    assertThat(view.topology().hosts()).containsExactly(host.withAddresses(Set.of(one, two)));

    assertDone(P1, new NetworkCommand.RemoveAddresses(host, Set.of(one)));
    assertThat(view.topology().hosts()).containsExactly(host.withAddresses(Set.of(two)));
    assertDone(P1, new NetworkCommand.RemoveAddresses(host(A, 2, 1), Set.of(two)));
    assertThat(view.topology().hosts()).containsExactly(host.withAddresses(Set.of(two)));
  }

  @Test
  void shouldShowAHostWhereItWasSeenLastWhicheverPartitionSaysSo() {
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 100)));
    assertDone(P2, new NetworkCommand.UpdateHost(host(B, 2, 200)));
    assertThat(view.topology().hosts())
        .as("in separate LANs")
        .containsExactly(host(B, 2, 200), host(A, 1, 100));

    assertDone(
        P1,
        new NetworkCommand.UpdateLink(new Link(new ConnectPoint(A, 2), new ConnectPoint(B, 1))));
    assertThat(view.topology().hosts()).containsExactly(host(B, 2, 200));

    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 3, 300)));
    assertThat(view.topology().hosts()).containsExactly(host(A, 3, 300));
    assertThat(view.topology().host(MAC, 0)).contains(host(A, 3, 300));
    assertThat(view.topology().hostByAddress(IpPrefix.parse("10.0.0.1").address()))
        .contains(host(A, 3, 300));

    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 250))); // came late
    assertThat(view.topology().hosts()).containsExactly(host(A, 3, 300));

    assertDone(P2, new NetworkCommand.UpdateHost(host(B, 1, 300))); // same time: smaller place
    assertThat(view.topology().hosts()).containsExactly(host(A, 3, 300));
  }

  @Test
  void shouldRemoveAHostOnlyFromTheSwitchThatIsNamed() {
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 100)));
    assertDone(P1, new NetworkCommand.RemoveHost(B, MAC, 0, 100));
    assertThat(view.topology().hosts()).hasSize(1);

    assertDone(P1, new NetworkCommand.RemoveHost(A, MAC, 0, 99)); // learned here again since
    assertThat(view.topology().hosts()).containsExactly(host(A, 1, 100));

    assertDone(P1, new NetworkCommand.RemoveHost(A, MAC, 0, 100));
    assertThat(view.topology().hosts()).isEmpty();
    assertRejected(
        P1,
        new NetworkCommand.UpdateHost(host(A, 9, 1)),
        "host 00:00:00:00:00:10 at unknown port 0000000000000001/9");
  }

  @Test
  void shouldGiveEveryChangeOfARuleItsOwnRevision() {
    FlowRule first = rule(1, 1);
    FlowRule second = rule(1, 2);
    NetworkStateMachine machine = view.stateMachine(P1);
    List<Long> revisions = new ArrayList<>();
    for (FlowRule rule : List.of(first, second, first)) { // all in one log entry
      machine.apply(77, 1, 0, NetworkTypes.CODEC.encode(add(rule)));
      machine.endBatch(77);
      revisions.add(entry(rule).revision());
    }

    assertThat(revisions).doesNotHaveDuplicates().isSorted();
  }

  @Test
  void shouldNotTouchARuleThatIsDesiredAlready() {
    FlowRule rule = rule(1, 1);
    assertDone(P1, add(rule));
    long revision = entry(rule).revision();
    report(Report.added(rule.key(), revision));
    events.clear();

    assertDone(P1, add(rule));

    assertThat(entry(rule))
        .isEqualTo(new FlowEntry(rule, FlowState.ADDED, FailureCause.NONE, "", revision));
    assertThat(events).isEmpty();
  }

  @Test
  void shouldSendAFailedRuleAgainWhenItIsAskedForAgain() {
    FlowRule rule = rule(1, 1);
    assertDone(P1, add(rule));
    long revision = entry(rule).revision();
    report(Report.failed(rule.key(), revision, FailureCause.REJECTED, "TABLE_FULL"));
    assertThat(entry(rule))
        .isEqualTo(
            new FlowEntry(rule, FlowState.FAILED, FailureCause.REJECTED, "TABLE_FULL", revision));

    assertDone(P1, add(rule));

    assertThat(entry(rule).state()).isEqualTo(FlowState.PENDING_ADD);
    assertThat(entry(rule).reason()).isEmpty();
    assertThat(entry(rule).revision()).isGreaterThan(revision);
  }

  @Test
  void shouldIgnoreAReportOfAnOlderRevision() {
    FlowRule rule = rule(1, 1);
    assertDone(P1, add(rule));
    long old = entry(rule).revision();
    assertDone(P1, add(rule(1, 2)));
    events.clear();

    report(Report.added(rule.key(), old));
    report(Report.removed(rule.key(), old));

    assertThat(entry(rule).state()).isEqualTo(FlowState.PENDING_ADD);
    assertThat(events).isEmpty();
  }

  @Test
  void shouldForgetARuleOnceItsRemovalIsConfirmed() {
    FlowRule rule = rule(1, 1);
    assertDone(P1, add(rule));
    long added = entry(rule).revision();
    assertDone(P1, new NetworkCommand.RemoveFlows(A, List.of(rule.key())));
    long removed = entry(rule).revision();
    report(Report.added(rule.key(), added));
    report(Report.added(rule.key(), removed));
    assertThat(entry(rule).state()).isEqualTo(FlowState.PENDING_REMOVE);
    events.clear();

    report(Report.removed(rule.key(), removed));

    assertThat(view.flow(rule.key())).isEmpty();
    assertThat(events)
        .containsExactly(
            new NetworkEvent.FlowChanged(
                Change.REMOVED,
                new FlowEntry(rule, FlowState.PENDING_REMOVE, FailureCause.NONE, "", removed)));
  }

  @Test
  void shouldConfirmOnlyTheLatestRevisionsInItsSpans() {
    List<FlowRule> rules = List.of(rule(1, 1), rule(2, 1), rule(3, 1), rule(4, 1), rule(5, 1));
    assertDone(P1, new NetworkCommand.AddFlows(A, rules));
    long first = entry(rules.getFirst()).revision();
    assertDone(P1, add(rule(2, 2)));
    assertDone(P1, new NetworkCommand.RemoveFlows(A, List.of(rule(3, 1).key(), rule(4, 1).key())));

    assertDone(
        P1,
        new NetworkCommand.ConfirmRevisions(
            A,
            List.of(new Span(first, first + 3), new Span(first + 6, first + 7)),
            List.of(new Span(first + 4, first + 6))));

    assertThat(rules.stream().map(rule -> view.flow(rule.key()).map(FlowEntry::state)))
        .containsExactly(
            Optional.of(FlowState.ADDED),
            Optional.of(FlowState.PENDING_ADD),
            Optional.empty(),
            Optional.of(FlowState.PENDING_REMOVE),
            Optional.of(FlowState.PENDING_ADD));
  }

  @Test
  void shouldListRulesByTableThenByFallingPriority() {
    FlowRule low = rule(1, 1);
    FlowRule high = rule(9, 1);
    FlowRule later = FlowRule.on(A).table(1).priority(5).build();
    assertDone(P1, add(later, low, high));

    assertThat(view.flows(A)).extracting(FlowEntry::rule).containsExactly(high, low, later);
  }

  @Test
  void shouldFollowGroupsAndMetersAsRules() {
    Group group = new Group(A, 5, Group.Type.ALL, List.of(), "t");
    Meter meter = new Meter(A, 6, Meter.Unit.KBPS, 10, 0, "t");
    assertDone(P1, new NetworkCommand.PutGroup(group));
    assertDone(P1, new NetworkCommand.PutMeter(meter));
    long groupRevision = view.groups(A).get(0).revision();
    long meterRevision = view.meters(A).get(0).revision();

    assertDone(P1, new NetworkCommand.ReportGroups(A, List.of(Report.added(5, groupRevision))));
    assertDone(
        P1,
        new NetworkCommand.ReportMeters(
            A, List.of(Report.failed(6, meterRevision, FailureCause.REJECTED, "OUT"))));

    assertThat(view.groups(A))
        .containsExactly(
            new GroupEntry(group, FlowState.ADDED, FailureCause.NONE, "", groupRevision));
    assertThat(view.meters(A).get(0).reason()).isEqualTo("OUT");
    assertDone(P1, new NetworkCommand.RemoveGroup(A, 5));
    long removal = view.groups(A).get(0).revision();
    assertDone(P1, new NetworkCommand.ReportGroups(A, List.of(Report.removed(5, removal))));
    assertThat(view.groups(A)).isEmpty();
  }

  @Test
  void shouldKeepGenerationsAboveWhatASwitchHasShown() {
    apply(P1, 4, new NetworkCommand.RaiseGeneration(A, 1000));
    assertThat(view.generationOffset(A) + 4).isEqualTo(1001);

    apply(P1, 5, new NetworkCommand.RaiseGeneration(A, 1001)); // ours is 1002 by now
    assertThat(view.generationOffset(A) + 5).isEqualTo(1002);

    apply(P1, 5, new NetworkCommand.RaiseGeneration(A, -1)); // the switch has none
    assertThat(view.generationOffset(A) + 5).isEqualTo(1002);

    apply(P1, 6, new NetworkCommand.RaiseGeneration(A, Long.MAX_VALUE)); // half around
    apply(P1, 6, new NetworkCommand.RaiseGeneration(A, Long.MIN_VALUE + 10));
    assertThat(view.generationOffset(A) + 6).isEqualTo(Long.MIN_VALUE + 11);
  }

  @Test
  void shouldSetInitializeAndRemoveConfiguration() {
    PartitionId system = PartitionId.SYSTEM;
    assertDone(system, new NetworkCommand.InitializeConfiguration("k", "1"));
    assertDone(system, new NetworkCommand.InitializeConfiguration("k", "2"));
    assertThat(view.configuration()).containsEntry("k", "1");

    assertDone(system, new NetworkCommand.SetConfiguration("k", "3"));
    assertThat(view.configuration()).containsEntry("k", "3");

    assertDone(system, new NetworkCommand.RemoveConfiguration("k"));
    assertDone(system, new NetworkCommand.RemoveConfiguration("k"));
    assertThat(view.configuration()).isEmpty();
    assertThat(events).hasSize(3);
  }

  @Test
  void shouldReportThatASnapshotHasReplacedThePartition() throws IOException {
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 1, 5)));
    ByteArrayOutputStream saved = snapshot(P1);
    Topology then = view.topology();
    assertDone(P1, new NetworkCommand.UpdateHost(host(A, 2, 6)));
    assertDone(P1, new NetworkCommand.DisconnectSwitch(A));
    long version = view.topology().version();
    events.clear();

    view.stateMachine(P1).restore(1, new ByteArrayInputStream(saved.toByteArray()));

    assertThat(events)
        .containsExactly(
            new NetworkEvent.PartitionRestored(P1),
            new NetworkEvent.SwitchChanged(NetworkEvent.Change.PUT, then.switches().get(A)),
            new NetworkEvent.HostChanged(NetworkEvent.Change.PUT, host(A, 1, 5), host(A, 2, 6)));
    assertThat(view.topology().hosts()).isEqualTo(then.hosts());
    assertThat(view.topology().switches()).isEqualTo(then.switches());
    assertThat(view.topology().version()).isGreaterThan(version);
  }

  @Test
  void shouldKeepItsStateWhenASnapshotIsDamagedOrAnothers() {
    byte[] mine = snapshot(P1).toByteArray();

    for (byte[] wrong :
        List.of(
            Arrays.copyOf(mine, mine.length - 1),
            Arrays.copyOf(mine, 3),
            new byte[0],
            snapshot(P2).toByteArray())) {
      assertThatThrownBy(() -> view.stateMachine(P1).restore(1, new ByteArrayInputStream(wrong)))
          .isInstanceOf(IncompatibleUpdateException.class);
    }
    assertThat(snapshot(P1).toByteArray()).isEqualTo(mine);
  }
}
