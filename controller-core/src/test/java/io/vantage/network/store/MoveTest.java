package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.Receipt;
import io.vantage.network.SwitchImage;
import io.vantage.network.SwitchMove;
import io.vantage.network.TestNetwork;
import io.vantage.network.topology.Topology;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Moves on lagging replicas in simulated time. In every run rules are added and removed all the
 * time, and after every event every replica's view is checked: the switch is there once and whole.
 */
class MoveTest {
  private static final PartitionId SYSTEM = PartitionId.SYSTEM;
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final List<PartitionId> PARTITIONS = List.of(SYSTEM, P1, P2);
  private static final DatapathId DPID = new DatapathId(7);
  private static final DatapathId NEIGHBOUR = new DatapathId(8);
  private static final int PORTS = 4;
  private static final int RULES = 500;

  /** Long, so that the rules fill more than one part. */
  private static final String OWNER = "test".repeat(30);

  private static final FlowKey FIRST = kept(0).key();
  private static final FlowKey LAST = kept(RULES - 1).key();
  private static final int GROUP = 5;
  private static final Duration SOON = Duration.ofSeconds(30);

  private VirtualTime time;
  private Random random;
  private FakeCluster cluster;
  private List<Member> members;

  /** Is called before each proposal of a replica's coordinator. */
  private Consumer<Member> onProposal;

  private final Map<Integer, CompletableFuture<Receipt>> added = new HashMap<>();
  private final Map<Integer, Member> writers = new HashMap<>();
  private int writes;
  private boolean writing;

  /** Less often where a partition has no leader for long: every rule costs all three replicas. */
  private int writeEveryMillis = 5;

  /** A replica, which also coordinates the moves while it leads the system partition. */
  private final class Member {
    final ReplicaId id;
    final LocalView view;
    final ReplicatedNetwork network;
    private final FakeCluster writer;
    private final FakeCluster proposer;
    private final SwitchMoveCoordinator coordinator;

    Member(TestNetwork replica) {
      writer = replica.cluster();
      id = writer.local();
      view = replica.view();
      network = new ReplicatedNetwork(writer, view, Duration.ofHours(1));
      proposer = writer.addMember(id);
      proposer.beforeEachProposal(() -> onProposal.accept(this));
      coordinator = new SwitchMoveCoordinator(proposer, view, time, time::nanoTime);
    }

    void die() {
      writer.crash();
      proposer.crash();
      coordinator.close();
    }

    boolean isAlive() {
      return !writer.hasCrashed();
    }

    byte[] snapshot(PartitionId partition) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      assertDoesNotThrow(() -> view.stateMachine(partition).capture().writeTo(out));
      return out.toByteArray();
    }
  }

  private Member member(int number) {
    return members.get(number - 1);
  }

  private Optional<Member> leaderOf(PartitionId partition) {
    return members.stream()
        .filter(member -> member.writer.partition(partition).isUpToDateLeader())
        .findFirst();
  }

  private Member leader(PartitionId partition) {
    return leaderOf(partition).orElseThrow();
  }

  private void start(long seed) {
    time = new VirtualTime();
    random = new Random(seed);
    onProposal = member -> {};
    members = TestNetwork.replicas(3, 2, time).stream().map(Member::new).toList();
    cluster = member(1).writer;
    cluster.commitSlowly(Duration.ofMillis(3));
    cluster.lagRandomly(random);
    added.clear();
    writers.clear();
    writes = 0;
    submit(new NetworkCommand.AssignSwitch(DPID, P1));
    submit(new NetworkCommand.AssignSwitch(NEIGHBOUR, P1));
    submit(TestNetwork.connectCommand(DPID, PORTS));
    submit(TestNetwork.connectCommand(NEIGHBOUR, PORTS));
    ConnectPoint here = new ConnectPoint(DPID, 1);
    ConnectPoint there = new ConnectPoint(NEIGHBOUR, 1);
    submit(new NetworkCommand.UpdateLink(new Link(here, there)));
    submit(new NetworkCommand.UpdateLink(new Link(there, here)));
    submit(
        new NetworkCommand.UpdateHost(
            new Host(new MacAddress(9), 0, Set.of(), new ConnectPoint(DPID, 2), 1)));
    submit(new NetworkCommand.PutGroup(new Group(DPID, GROUP, Group.Type.ALL, List.of(), "test")));
    submit(new NetworkCommand.PutMeter(new Meter(DPID, 6, Meter.Unit.KBPS, 100, 0, "test")));
    NetworkCommands.addFlows(IntStream.range(0, RULES).mapToObj(MoveTest::kept).toList())
        .forEach(this::submit);
    FlowEntry first = leader(P1).view.flow(FIRST).orElseThrow();
    submit(
        new NetworkCommand.ReportFlows(
            DPID, List.of(Report.added(first.rule().key(), first.revision()))));
    pass(Duration.ofSeconds(1));
    startWriting();
  }

  private static FlowRule rule(int priority) {
    return FlowRule.on(DPID).table(0).priority(priority).output(1).owner("test").build();
  }

  /** One that is there from the beginning to the end. */
  private static FlowRule kept(int number) {
    return FlowRule.on(DPID).table(0).priority(40_000 + number).output(1).owner(OWNER).build();
  }

  private void submit(NetworkCommand command) {
    CompletableFuture<Receipt> answer = member(1).network.submit(command);
    until(answer::isDone);
    answer.join();
    pass(Duration.ofMillis(300)); // every replica knows it
  }

  /** From here on somebody adds a rule again and again, and sometimes takes it back. */
  private void startWriting() {
    writing = true;
    write();
  }

  private void write() {
    if (!writing) {
      return;
    }
    List<Member> alive = members.stream().filter(Member::isAlive).toList();
    Member writer = alive.get(random.nextInt(alive.size()));
    int number = writes++;
    if (number % 4 == 0) {
      // In this order: the rule must be wanted in the end.
      writer.network.submit(new NetworkCommand.AddFlows(DPID, List.of(rule(number))));
      writer.network.submit(new NetworkCommand.RemoveFlows(DPID, List.of(rule(number).key())));
    }
    writers.put(number, writer);
    added.put(
        number, writer.network.submit(new NetworkCommand.AddFlows(DPID, List.of(rule(number)))));
    time.schedule(this::write, writeEveryMillis, TimeUnit.MILLISECONDS);
  }

  private void pass(Duration duration) {
    time.advance(duration);
  }

  private void until(BooleanSupplier condition) {
    time.until(condition, SOON);
  }

  private boolean isOver() {
    return leaderOf(SYSTEM).filter(leader -> leader.view.moves().isEmpty()).isPresent();
  }

  /** Begins the move and looks at every view after every event until it is over. */
  private CompletableFuture<Receipt> moveAndWatch(PartitionId to) {
    pass(Duration.ofMillis(50));
    CompletableFuture<Receipt> begun =
        member(3).network.submit(new NetworkCommand.BeginMove(DPID, to));
    until(() -> lookAtAllViews() && begun.isDone());
    until(() -> lookAtAllViews() && isOver());
    return begun;
  }

  private boolean lookAtAllViews() {
    for (Member member : members) {
      // Not one assertion for each part: there are many events.
      if (!isWhole(member.view)) {
        fail("seen by %s while it moves: %s", moveStates(member), member.view.topology());
      }
    }
    return true;
  }

  private static boolean isWhole(LocalView view) {
    Topology topology = view.topology();
    return topology.switches().keySet().equals(Set.of(DPID, NEIGHBOUR))
        && topology.portsOf(DPID).size() == PORTS
        && topology.links().size() == 2
        && topology.hosts().size() == 1
        && view.flow(FIRST).map(FlowEntry::state).equals(Optional.of(FlowState.ADDED))
        && view.flow(LAST).isPresent()
        && view.groups(DPID).size() == 1
        && view.meters(DPID).size() == 1;
  }

  private static String moveStates(Member member) {
    LocalView view = member.view;
    return "%s %s %s %s %s"
        .formatted(
            member.id,
            view.latest().copies.holder(DPID),
            view.stateMachine(P1).image().moveStateOf(DPID).getClass().getSimpleName(),
            view.stateMachine(P2).image().moveStateOf(DPID).getClass().getSimpleName(),
            view.flows(DPID).size());
  }

  /** Stops the writer; every replica then has every rule once, and nothing besides. */
  private void checkTheEnd(PartitionId owner) {
    writing = false;
    pass(Duration.ofSeconds(15)); // lags and deadlines
    for (int number = 0; number < writes; number++) {
      CompletableFuture<Receipt> answer = added.get(number);
      boolean writerDied = writers.get(number) != null && !writers.get(number).isAlive();
      assertThat(answer.isDone() || writerDied).as("rule %d is answered", number).isTrue();
    }
    Set<FlowKey> acknowledged = new HashSet<>();
    added.forEach((number, answer) -> {
      if (answer.isDone() && !answer.isCompletedExceptionally()) {
        acknowledged.add(rule(number).key());
      }
    });
    assertThat(acknowledged).isNotEmpty();
    Member reference = leader(owner);
    for (Member member : members) {
      if (!member.isAlive()) {
        continue;
      }
      LocalView view = member.view;
      assertThat(view.partitionOf(DPID)).contains(owner);
      assertThat(view.assignments()).containsEntry(DPID, owner);
      Map<FlowKey, FlowState> flows = new HashMap<>();
      view.flows(DPID).forEach(entry -> flows.put(entry.rule().key(), entry.state()));
      assertThat(acknowledged)
          .allSatisfy(key -> assertThat(flows.get(key)).isEqualTo(FlowState.PENDING_ADD));
      assertThat(view.flows(DPID)).hasSameSizeAs(flows.keySet());
      for (PartitionId partition : List.of(P1, P2)) {
        assertThat(member.snapshot(partition)).isEqualTo(reference.snapshot(partition));
        boolean has = view.stateMachine(partition).image().topology().knows(DPID);
        assertThat(has).as("%s at %s", DPID, partition).isEqualTo(partition.equals(owner));
      }
    }
  }

  @RepeatedTest(12)
  void shouldMoveASwitchWithAllItsStateWhileRulesAreAdded(RepetitionInfo repetition) {
    start(repetition.getCurrentRepetition());
    SwitchImage before = image(P1);

    moveAndWatch(P2);

    SwitchImage after = image(P2);
    assertThat(after.sw()).isEqualTo(before.sw());
    assertThat(after.ports()).isEqualTo(before.ports());
    assertThat(after.links()).isEqualTo(before.links());
    assertThat(after.hosts()).isEqualTo(before.hosts());
    assertThat(after.groups()).isEqualTo(before.groups());
    assertThat(after.meters()).isEqualTo(before.meters());
    assertThat(after.flows()).containsAll(before.flows());
    checkTheEnd(P2);
    assertThat(added.values()).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  private SwitchImage image(PartitionId partition) {
    LocalView view = leader(partition).view;
    return SwitchImage.of(view.stateMachine(partition).image().items(DPID));
  }

  @RepeatedTest(5)
  void shouldMoveASwitchThereAndBackAgain(RepetitionInfo repetition) {
    start(repetition.getCurrentRepetition());

    for (int round = 0; round < 4; round++) {
      moveAndWatch(round % 2 == 0 ? P2 : P1);
      writing = false;
      pass(Duration.ofMillis(100));
      startWriting();
    }

    checkTheEnd(P1);
    assertThat(added.values()).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  /** The driver's replica dies before its nth proposal, or right after it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void shouldFinishWhateverStepTheDriverDiesAt(int step) {
    for (int seed = 1; seed <= 2; seed++) {
      boolean before = seed % 2 == 0;
      start(1000L * step + seed);
      int[] proposals = {0};
      onProposal =
          member -> {
            if (++proposals[0] == step) {
              Runnable death = () -> replaceDriver(member);
              if (before) {
                death.run();
              } else {
                time.execute(death);
              }
            }
          };

      moveAndWatch(P2);

      checkTheEnd(P2);
    }
  }

  private void replaceDriver(Member dead) {
    for (PartitionId partition : PARTITIONS) {
      cluster.depose(partition);
    }
    dead.die();
    time.schedule(
        () -> {
          for (PartitionId partition : PARTITIONS) {
            cluster.elect(partition, 2);
          }
        },
        100,
        TimeUnit.MILLISECONDS);
  }

  /** Nobody dies: leaders of all partitions change all the time, drivers are deposed mid-step. */
  @RepeatedTest(12)
  void shouldMoveWhileLeadershipWanders(RepetitionInfo repetition) {
    start(100 + repetition.getCurrentRepetition());
    int[] proposals = {0};
    onProposal =
        member -> {
          if (++proposals[0] < 40 && random.nextInt(3) == 0) {
            PartitionId partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
            int next = 1 + random.nextInt(3);
            time.execute(() -> cluster.elect(partition, next));
          }
        };

    moveAndWatch(P2);

    checkTheEnd(P2);
    assertThat(added.values()).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void shouldNotFreezeASwitchWhoseNewPartitionHasNoLeader() {
    writeEveryMillis = 50;
    start(1);
    cluster.depose(P2);

    member(2).network.submit(new NetworkCommand.BeginMove(DPID, P2));
    until(() -> !member(2).view.moves().isEmpty());
    pass(Duration.ofSeconds(3));
    assertThat(image(P1)).isNotNull();
    assertThat(moveState(P1)).isEqualTo(new MoveState.Owned(DPID, 0));
    until(() ->
        member(2).view.moves().values().stream()
            .anyMatch(move -> move.phase() == SwitchMove.Phase.ABORTED));
    cluster.elect(P2, 3);
    until(() -> lookAtAllViews() && isOver());

    checkTheEnd(P1);
    assertThat(added.values()).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  private MoveState moveState(PartitionId partition) {
    return leader(partition).view.stateMachine(partition).image().moveStateOf(DPID);
  }

  @Test
  void shouldTakeTheSwitchBackIfTheNewPartitionLosesItsLeaderHalfWay() {
    writeEveryMillis = 50;
    start(2);
    member(2).network.submit(new NetworkCommand.BeginMove(DPID, P2));
    until(() -> moveState(P1) instanceof MoveState.Frozen);
    cluster.depose(P2);
    until(() -> moveState(P1) instanceof MoveState.Owned);

    assertThat(moveState(P1).moveId()).isEqualTo(1);
    cluster.elect(P2, 2);
    until(() -> lookAtAllViews() && isOver());
    checkTheEnd(P1);
    assertThat(added.values()).noneMatch(CompletableFuture::isCompletedExceptionally);

    moveAndWatch(P2);
    startWriting();
    checkTheEnd(P2);
  }

  @Test
  void shouldAbortIfTheOldPartitionHasNoLeader() {
    start(3);
    writing = false;
    pass(Duration.ofSeconds(1));
    cluster.depose(P1);

    member(2).network.submit(new NetworkCommand.BeginMove(DPID, P2));
    until(() ->
        member(2).view.moves().values().stream()
            .anyMatch(move -> move.phase() == SwitchMove.Phase.ABORTED));
    cluster.elect(P1, 1);
    until(() -> lookAtAllViews() && isOver());

    startWriting();
    pass(Duration.ofMillis(100));
    checkTheEnd(P1);
  }

  @Test
  void shouldLetGenerationsGrowAlthoughTheNewPartitionsTermIsLower() {
    start(4);
    for (int round = 0; round < 9; round++) {
      cluster.elect(P1, 1 + round % 3);
    }
    submit(new NetworkCommand.RaiseGeneration(DPID, 70));
    LocalView old = leader(P1).view;
    long last = old.generationOffset(DPID) + 10; // term 10
    assertThat(last).isEqualTo(71);

    moveAndWatch(P2);
    checkTheEnd(P2);

    assertThat(leader(P2).view.generationOffset(DPID) + 1).isGreaterThan(last);
  }
}
