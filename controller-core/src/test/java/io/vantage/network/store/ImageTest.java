package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.KnownLink;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchImage;
import io.vantage.network.TestNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class ImageTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final FlowRule RULE = FlowRule.on(SWITCH).table(0).build();

  private final LocalView view = new LocalView(FakeCluster.partitionIds(2));
  private long index;

  /** All that a listener knows from its events. */
  private static final class Mirror implements NetworkListener {
    final Map<List<Object>, Object> records = new HashMap<>();

    @Override
    public void onEvent(PartitionId partition, long index, NetworkEvent event) {
      switch (event) {
        case NetworkEvent.SwitchChanged(Change change, SwitchInfo sw) -> {
          records.keySet().removeIf(key -> change == Change.REMOVED && key.contains(sw.id()));
          set(change, sw, sw.id());
        }
        case NetworkEvent.PortChanged(Change change, Port port) ->
            set(change, port, port.connectPoint());
        case NetworkEvent.LinkChanged(Change change, Link link) -> set(change, link, link);
        case NetworkEvent.HostChanged(Change change, Host host, Host before) -> {
          set(Change.REMOVED, before, before.mac(), before.location());
          set(change, host, host.mac(), host.location());
        }
        case NetworkEvent.FlowChanged(Change change, FlowEntry it) ->
            set(change, it, it.rule().dpid(), it.rule().key());
        case NetworkEvent.GroupChanged(Change change, GroupEntry it) ->
            set(change, it, it.group().dpid(), it.group().key());
        case NetworkEvent.MeterChanged(Change change, MeterEntry it) ->
            set(change, it, it.meter().dpid(), it.meter().id());
        case NetworkEvent.StateChanged(Change change, StateEntry it) -> set(change, it, it.key());
        default -> {}
      }
    }

    private void set(Change change, Object value, Object... key) {
      records.compute(List.of(key), (_, _) -> change == Change.PUT ? value : null);
    }
  }

  private void apply(LocalView to, PartitionId partition, NetworkCommand... batch) {
    NetworkStateMachine machine = to.stateMachine(partition);
    index++;
    Stream.of(batch).forEach(each -> machine.apply(index, 1, 0, NetworkTypes.CODEC.encode(each)));
    machine.endBatch(index);
  }

  private void restore(LocalView to, PartitionId partition) throws IOException {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    view.stateMachine(partition).capture().writeTo(snapshot);
    to.stateMachine(partition).restore(index, new ByteArrayInputStream(snapshot.toByteArray()));
  }

  @RepeatedTest(10)
  void shouldLeadFromSnapshotToSnapshotWhereTheSingleEventsLead(RepetitionInfo repetition)
      throws IOException {
    Random random = new Random(repetition.getCurrentRepetition());
    RandomCommands commands = new RandomCommands(random.nextLong());
    LocalView late = new LocalView(FakeCluster.partitionIds(2));
    Mirror ofEvents = new Mirror();
    Mirror ofSnapshots = new Mirror();
    try (var _ = view.subscribe(ofEvents);
        var _ = late.subscribe(ofSnapshots)) {
      for (int round = 0; round < 40; round++) {
        apply(
            view,
            P1,
            Stream.generate(commands::next)
                .limit(random.nextInt(50))
                .toArray(NetworkCommand[]::new));
        restore(late, P1);

        assertThat(ofSnapshots.records).isEqualTo(ofEvents.records);
        assertThat(late.topology().links()).isEqualTo(view.topology().links());
        assertThat(late.topology().hosts()).isEqualTo(view.topology().hosts());
      }
    }
    assertThat(ofEvents.records).isNotEmpty();
  }

  @Test
  void shouldShowABatchAsAWholeAndKeepOlderImages() {
    NetworkStateMachine machine = view.stateMachine(P1);
    NetworkView before = view.image();

    machine.apply(1, 1, 0, NetworkTypes.CODEC.encode(TestNetwork.connectCommand(SWITCH, 1)));
    machine.apply(
        1, 1, 0, NetworkTypes.CODEC.encode(new NetworkCommand.AddFlows(SWITCH, List.of(RULE))));
    assertThat(view.topology().switches()).isEmpty();
    machine.endBatch(1);

    assertThat(view.topology().switches()).containsKey(SWITCH);
    assertThat(view.flows(SWITCH)).hasSize(1);
    assertThat(before.topology().switches()).isEmpty();
    assertThat(before.flows(SWITCH)).isEmpty();
  }

  @Test
  void shouldNotRemoveASwitchThatHasMovedBetweenTwoSnapshots() throws IOException {
    LocalView late = new LocalView(FakeCluster.partitionIds(2));
    apply(view, P1, TestNetwork.connectCommand(SWITCH, 1));
    restore(late, P1);
    apply(
        view,
        P1,
        new NetworkCommand.AddFlows(SWITCH, List.of(RULE)),
        new NetworkCommand.FreezeSwitch(SWITCH, 1));
    SwitchImage copy = SwitchImage.of(view.stateMachine(P1).image().items(SWITCH));
    apply(
        view,
        P2,
        new NetworkCommand.StageSwitch(SWITCH, 1, 1, 0, true, copy),
        new NetworkCommand.ActivateSwitch(SWITCH, 1, 0));
    apply(view, P1, new NetworkCommand.ReleaseSwitch(SWITCH, 1));
    List<NetworkEvent> events = new ArrayList<>();

    try (var _ = late.subscribe((_, _, event) -> events.add(event))) {
      restore(late, P1);
      restore(late, P2);
    }

    assertThat(events)
        .containsExactly(
            new NetworkEvent.PartitionRestored(P1),
            new NetworkEvent.PartitionRestored(P2),
            new NetworkEvent.FlowChanged(Change.PUT, view.flow(RULE.key()).orElseThrow()),
            new NetworkEvent.SwitchAssigned(SWITCH, P2));
  }

  @Test
  void shouldIgnoreADamagedRecordOfALink() {
    for (String key : List.of("x", "1/2/3/y", "1/2/3/4")) {
      StateKey at = new StateKey(StateKey.CORE, KnownLink.COLLECTION, key);
      apply(
          view,
          P1,
          new NetworkCommand.PutState(P1, at, "a b c", NetworkCommand.PutState.ANY_VERSION));
    }

    assertThat(view.knownLinks()).isEmpty();
    assertThat(view.topology().failedLinks()).isEmpty();
  }
}
