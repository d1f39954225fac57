package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ActivateSwitch;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.AfterMove;
import io.vantage.network.NetworkCommand.DeclareSwitch;
import io.vantage.network.NetworkCommand.FreezeSwitch;
import io.vantage.network.NetworkCommand.ReleaseSwitch;
import io.vantage.network.NetworkCommand.RemoveFlows;
import io.vantage.network.NetworkCommand.StageSwitch;
import io.vantage.network.NetworkCommand.UnfreezeSwitch;
import io.vantage.network.NetworkCommand.UnstageSwitch;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchImage;
import io.vantage.network.TableMigration;
import io.vantage.network.TestNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionCopyTest {
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final List<PartitionId> DATA = FakeCluster.partitionIds(3).subList(1, 4);

  private final LocalView view = new LocalView(FakeCluster.partitionIds(3));

  /** The copies of all partitions after each command, and how many rules had been added by then. */
  private final List<List<PartitionCopy>> copies = new ArrayList<>();

  private final List<Integer> added = new ArrayList<>();
  private int rules;

  @Test
  void shouldHaveAMovingSwitchOnceWheneverEachPartitionIsCopied() {
    apply(0, TestNetwork.connectCommand(SWITCH, 1));
    addRule(0, 0);
    move(1, 0, 1);
    move(2, 1, 2);
    abort(3, 2, 0);
    move(4, 2, 0);

    int refused = 0;
    List<Integer> times = IntStream.range(0, copies.size()).boxed().toList();
    for (List<Integer> at : Lists.cartesianProduct(times, times, times)) {
      Optional<DesiredState> state =
          PartitionCopy.join(
              IntStream.range(0, 3).mapToObj(p -> copies.get(at.get(p)).get(p)).toList());
      if (state.isPresent()) {
        assertThat(state.get().switches()).as("at %s", at).hasSize(1);
        assertThat(state.get().flows())
            .as("at %s", at)
            .doesNotHaveDuplicates()
            .hasSizeGreaterThanOrEqualTo(added.get(Collections.min(at)));
      } else {
        assertThat(Set.copyOf(at)).as("copies of one instant always fit").hasSizeGreaterThan(1);
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void shouldOmitWhatIsBeingRemoved() {
    FlowRule kept = FlowRule.on(SWITCH).table(0).priority(1).build();
    FlowRule leaving = FlowRule.on(SWITCH).table(0).priority(2).build();
    FlowRule timed = FlowRule.on(SWITCH).table(0).idleTimeoutSeconds(10).build();
    apply(0, TestNetwork.connectCommand(SWITCH, 1));
    apply(0, new AddFlows(SWITCH, List.of(kept, leaving, timed)));
    apply(0, new RemoveFlows(SWITCH, List.of(leaving.key())));

    assertThat(view.desired(DATA).orElseThrow().flows()).containsExactly(kept, timed);
  }

  @Test
  void shouldMigrateTablesOnceEvenIfSeveralReplicasProposeIt() {
    FlowRule first = FlowRule.on(SWITCH).table(20).gotoTable(60).owner("cli").build();
    FlowRule second = FlowRule.on(SWITCH).table(60).owner("cli").build();
    FlowRule ofVantage = FlowRule.on(SWITCH).table(20).priority(0).owner("core").build();
    apply(0, TestNetwork.connectCommand(SWITCH, 1));
    apply(0, new AddFlows(SWITCH, List.of(first, second, ofVantage)));
    TableMigration migration = new TableMigration(List.of(20, 60), List.of(60, 61));
    NetworkCommand command =
        new NetworkCommand.MigrateTables(
            first.key(),
            view.flow(first.key()).orElseThrow().revision(),
            List.of("cli"),
            migration);

    apply(0, command);
    apply(0, command);

    assertThat(view.desired(DATA).orElseThrow().flows())
        .containsExactly(ofVantage, migration.apply(second), migration.apply(first));
  }

  @Test
  void shouldFindAnAppThatOverflowsFewerPartitions() {
    Map<StateKey, String> entries = new HashMap<>();
    IntStream.rangeClosed(0, StateStore.MAX_ENTRIES_PER_APP)
        .forEach(i -> entries.put(new StateKey("large", "map.m", "k" + i), ""));
    DesiredState state =
        new DesiredState(List.of(), List.of(), List.of(), List.of(), entries, Map.of());

    assertThat(state.appThatOverflows(key -> key.partitionAmong(2))).isEmpty();
    assertThat(state.appThatOverflows(key -> key.partitionAmong(1))).contains("large");
  }

  @Test
  void shouldNotOmitAPartitionThatHasASwitch() {
    byte[] assign = NetworkTypes.CODEC.encode(new NetworkCommand.AssignSwitch(SWITCH, DATA.get(2)));
    view.stateMachine(PartitionId.SYSTEM).apply(1, 1, 0, assign);
    view.stateMachine(PartitionId.SYSTEM).endBatch(1);

    assertThat(view.desired(DATA.subList(0, 2))).isEmpty();
  }

  @Test
  void shouldNotDisconnectASwitchByDeclaringIt() {
    NetworkCommand.ConnectSwitch connect = TestNetwork.connectCommand(SWITCH, 1);

    apply(0, new DeclareSwitch(connect.description()));
    assertThat(view.topology().switches().get(SWITCH).connected()).isFalse();

    apply(0, connect);
    apply(0, new DeclareSwitch(connect.description()));

    assertThat(view.topology().switches().get(SWITCH).connected()).isTrue();
    assertThat(view.topology().ports()).hasSize(1);
  }

  private void move(long move, int from, int to) {
    stage(move, from, to);
    apply(to, new ActivateSwitch(SWITCH, move, 0));
    addRule(to, move);
    apply(from, new ReleaseSwitch(SWITCH, move));
  }

  private void abort(long move, int from, int to) {
    stage(move, from, to);
    apply(to, new UnstageSwitch(SWITCH, move));
    apply(from, new UnfreezeSwitch(SWITCH, move));
    addRule(from, move);
  }

  private void stage(long move, int from, int to) {
    apply(to, new StageSwitch(SWITCH, move, 1, 0, false, SwitchImage.EMPTY));
    apply(from, new FreezeSwitch(SWITCH, move));
    SwitchImage image = SwitchImage.of(view.stateMachine(DATA.get(from)).image().items(SWITCH));
    apply(to, new StageSwitch(SWITCH, move, 1, 1, true, image));
  }

  private void addRule(int partition, long move) {
    AddFlows add =
        new AddFlows(SWITCH, List.of(FlowRule.on(SWITCH).table(0).priority(++rules).build()));
    apply(partition, move == 0 ? add : new AfterMove(move, add));
  }

  private void apply(int partition, NetworkCommand command) {
    byte[] update = NetworkTypes.CODEC.encode(command);
    assertThat(view.stateMachine(DATA.get(partition)).apply(1, 1, 0, update))
        .as("%s", command)
        .isEmpty();
    view.stateMachine(DATA.get(partition)).endBatch(1);
    copies.add(DATA.stream().map(id -> PartitionCopy.of(view.stateMachine(id).image())).toList());
    added.add(rules);
  }
}
