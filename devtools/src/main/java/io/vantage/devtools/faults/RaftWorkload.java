package io.vantage.devtools.faults;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.ClusterSettings.Timing;
import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.AtomixCluster;
import io.vantage.cluster.transport.Transport;
import io.vantage.devtools.faults.Links.Block;
import io.vantage.server.admin.Health;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the Raft layer alone, with extreme settings, and with clients that send numbered updates.
 * The {@link Ledger} checks what they see.
 */
final class RaftWorkload implements Workload {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The time in which a majority must work again after the faults, in election timeouts. */
  private static final int RECOVERY_ELECTIONS = 25;

  private static final Duration SLOW_COMMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final int CALLERS = 3;

  private final World world;
  private final RunHistory history;
  private final SplittableRandom random;
  private final Timing timing;
  private final Limits limits;
  private final double meanPauseMillis;
  private final boolean hasIdlePeriods;
  private List<Integer> updateSizes;
  private final Map<PartitionId, Ledger> ledgers = new TreeMap<>();

  /** The state machines of each replica's latest process. */
  private final Map<ReplicaId, Map<PartitionId, Ledger.Copy>> copies = new HashMap<>();

  private int answered;
  private int failed;

  RaftWorkload(World world) {
    this.world = world;
    history = world.history;
    random = world.simulation.random("raft workload");
    timing = Timing.of(400, 80).withProposal(Duration.ofMillis(oneOf(400, 800, 2000)));
    int segmentBytes = oneOf(8 << 10, 8 << 10, 32 << 10);
    limits = new Limits(20_000, 4096, segmentBytes, segmentBytes * oneOf(1L, 1L, 64L));
    meanPauseMillis = oneOf(30, 100, 500);
    hasIdlePeriods = random.nextBoolean();
    updateSizes = oneOf(List.of(4), List.of(900), List.of(2500), List.of(4, 4, 300, 2500));
    int snapshotBytes = oneOf(0, 0, 100_000);
    // An update is resent for up to four proposal timeouts, and two replicas may each hold it back.
    Duration maxLateness =
        timing
            .proposal()
            .multipliedBy(4)
            .plus(timing.election().multipliedBy(6))
            .plus(world.plan.longestDelay());
    for (int number = 0; number <= world.plan.partitions(); number++) {
      PartitionId id = number == 0 ? PartitionId.SYSTEM : PartitionId.data(number);
      ledgers.put(id, new Ledger(id, world, maxLateness, snapshotBytes));
    }
  }

  @SafeVarargs
  private <T> T oneOf(T... values) {
    return values[random.nextInt(values.length)];
  }

  @Override
  public boolean start() {
    history.add("settings: %s, %s".formatted(timing, limits));
    world.start(
        new World.Processes(Optional.of(this::createCluster), this::checkWhenReady, killed -> {}));
    return await(() -> notReady(world.cluster.ids()));
  }

  private Cluster createCluster(
      ReplicaSettings given, Transport transport, Consumer<Throwable> diskFailed) {
    ReplicaId id = given.replica();
    Map<PartitionId, Ledger.Copy> machines = new HashMap<>();
    ledgers.forEach((partition, ledger) -> machines.put(partition, ledger.new Copy(id)));
    copies.put(id, machines);
    ClusterSettings settings =
        new ClusterSettings(
            id,
            given.members(),
            given.joins(),
            world.plan.partitions(),
            given.dataDirectory(),
            timing,
            limits);
    return new AtomixCluster(settings, transport, machines::get, diskFailed);
  }

  private int position(ReplicaId id, PartitionId partition) {
    return copies.get(id).get(partition).position();
  }

  /**
   * Checks that a replica is not ready before it has all that was acknowledged before its start.
   */
  private void checkWhenReady(SimulatedReplica replica) {
    Map<PartitionId, Integer> expected =
        Map.copyOf(Maps.transformValues(ledgers, Ledger::acknowledged));
    replica.onReady(() ->
        ledgers
            .keySet()
            .forEach(id -> requirePosition(replica.id(), id, expected.get(id), "is ready")));
  }

  private void requirePosition(ReplicaId id, PartitionId partition, int expected, String when) {
    if (position(id, partition) < expected) {
      history.violation(
          "%s: %s %s, but has only %d of %d acknowledged updates"
              .formatted(partition, id, when, position(id, partition), expected));
    }
  }

  // ---- clients

  @Override
  public void addClients(ReplicaId id) {
    world.duringLoad(
        (long) (-Math.log(1 - random.nextDouble()) * meanPauseMillis),
        () -> {
          boolean isIdle = hasIdlePeriods && world.millisLeft() % 2500 < 1300;
          world
              .cluster
              .replica(id)
              .filter(replica -> replica.isReady() && !isIdle)
              .ifPresent(
                  replica -> propose(replica, Plan.oneOf(List.copyOf(ledgers.keySet()), random)));
          addClients(id);
        });
  }

  /** Proposes an update, and returns its position. Then it reads the update at another replica. */
  private CompletableFuture<Integer> propose(SimulatedReplica replica, PartitionId partition) {
    Ledger ledger = ledgers.get(partition);
    int caller = random.nextInt(CALLERS);
    int bytes = Plan.oneOf(updateSizes, random);
    CompletableFuture<Integer> position = new CompletableFuture<>();
    replica.execute(
        caller,
        () -> {
          byte[] update =
              ledger.newUpdate(replica.id() + "-" + replica.process() + "-" + caller, bytes);
          var _ =
              replica
                  .cluster()
                  .partition(partition)
                  .propose(update)
                  .whenComplete((receipt, error) -> {
                    if (error == null) {
                      answered++;
                      position.complete(ledger.onAcknowledged(update, receipt));
                      read(receipt, position.join());
                    } else {
                      failed++;
                      position.completeExceptionally(error);
                      history.reached(RareSituation.UPDATE_TIMED_OUT, replica.id());
                    }
                  });
        });
    return position;
  }

  /** Checks that a read which waits for an update sees it, on any replica. */
  private void read(Committed receipt, int position) {
    world
        .cluster
        .replica(Plan.oneOf(world.cluster.ids(), random))
        .ifPresent(reader ->
            reader.execute(
                0,
                () ->
                    reader
                        .cluster()
                        .partition(receipt.partition())
                        .awaitApplied(receipt.index(), timing.proposal())
                        .thenRun(() ->
                            requirePosition(
                                reader.id(),
                                receipt.partition(),
                                position,
                                "has waited for index " + receipt.index()))));
  }

  @Override
  public void inject(Fault fault, FaultInjector replicaFaults) {
    throw new IllegalArgumentException(fault.kind().text() + " needs whole controllers");
  }

  @Override
  public Requests requests() {
    return new Requests(answered, failed);
  }

  // ---- progress

  /**
   * Checks that a bare majority recovers without any help from the others, as TigerBeetle's
   * simulator does. With all replicas back, one that is stuck often goes unnoticed.
   */
  @Override
  public void checkProgressOfMajority() {
    List<ReplicaId> majority = new ArrayList<>(world.cluster.ids());
    Collections.shuffle(majority, new Random(random.nextLong()));
    // In every second run, the leader is among those that stay away.
    world
        .cluster
        .leader(PartitionId.SYSTEM)
        .filter(it -> random.nextBoolean())
        .ifPresent(it -> Collections.swap(majority, majority.indexOf(it), majority.size() - 1));
    List<ReplicaId> rest = majority.subList(majority.size() / 2 + 1, majority.size());
    List<ReplicaId> cutOff = List.copyOf(rest);
    rest.clear();
    history.add(cutOff + " stay cut off");
    List<Block> blocks = world.links.around(cutOff);
    world.links.set(blocks, true);
    var _ = awaitProgress(majority) && await(() -> leaders(cutOff));
    world.links.set(blocks, false);
  }

  private List<String> leaders(List<ReplicaId> cutOff) {
    return ledgers.keySet().stream()
        .flatMap(partition ->
            cutOff.stream()
                .filter(id ->
                    world
                        .cluster
                        .replica(id)
                        .filter(it -> it.cluster().partition(partition).isUpToDateLeader())
                        .isPresent()))
        .map(id -> id + " still leads, although it is cut off")
        .toList();
  }

  @Override
  public void checkRecovery() {
    if (!awaitProgress(world.cluster.ids())) {
      return;
    }
    int lastCheck = random.nextInt(8);
    if (lastCheck == 0 && world.cluster.ids().size() >= 3) {
      checkHungDisk(Plan.oneOf(world.cluster.ids(), random));
    } else if (lastCheck == 1) {
      checkSlowDisks(Duration.ofMillis(oneOf(100, 200, 400)));
    } else if (lastCheck <= 3) {
      world.simulation.sleep(
          timing.maxResponseWait()); // Requests that were lost must time out first.
      ledgers.keySet().forEach(this::checkTransfer);
    }
  }

  /** Checks that the others go on without a replica whose disk hangs, and that it says so. */
  private void checkHungDisk(ReplicaId id) {
    history.add("the disk of " + id + " hangs");
    world.cluster.machine(id).hangDisk(Duration.ofMinutes(1));
    Cluster hung = world.cluster.replica(id).orElseThrow().cluster();
    Supplier<List<String>> silence =
        () ->
            Health.of(hung, true).ready()
                ? List.of(id + " is healthy, although its disk hangs")
                : List.of();
    var _ = awaitProgress(world.links.others(id)) && await(silence);
  }

  /** Checks that a cluster whose disks are all slow still commits, and can replace its leader. */
  private void checkSlowDisks(Duration flush) {
    history.add("all flushes take " + flush.toMillis() + " ms");
    // With our tiny log files, one append of large updates would begin several files, and need far
    // more flushes than a real one, which begins at most one.
    updateSizes = List.of(4);
    List<ReplicaId> ids = new ArrayList<>(world.cluster.ids());
    ids.forEach(id -> world.cluster.machine(id).slowDisk(flush, Duration.ofHours(1)));
    if (awaitCommit(ids) && ids.size() >= 3) {
      world
          .cluster
          .leader(PartitionId.SYSTEM)
          .filter(ids::remove)
          .ifPresent(id -> world.kill(id, true));
      var _ = awaitCommit(ids);
    }
  }

  /** Unlike {@link #awaitProgress}, this accepts a commit that is too late for its caller. */
  private boolean awaitCommit(List<ReplicaId> ids) {
    int before = ids.stream().mapToInt(id -> position(id, PartitionId.SYSTEM)).max().orElseThrow();
    Map<String, CompletableFuture<Integer>> attempts = new HashMap<>();
    return world.awaitNo(
        () -> {
          var _ = uncommitted(ids, attempts);
          return ids.stream()
              .filter(id -> position(id, PartitionId.SYSTEM) <= before)
              .map(id -> id + " applies nothing")
              .toList();
        },
        SLOW_COMMIT_TIMEOUT,
        POLL_INTERVAL);
  }

  /** Waits until each of these replicas can commit, and until all have applied those updates. */
  private boolean awaitProgress(List<ReplicaId> ids) {
    Map<String, CompletableFuture<Integer>> attempts = new HashMap<>();
    return await(() -> notReady(ids))
        && await(() -> uncommitted(ids, attempts))
        && await(() -> lagging(ids));
  }

  private boolean await(Supplier<List<String>> problems) {
    return world.awaitNo(
        problems, timing.election().multipliedBy(RECOVERY_ELECTIONS), POLL_INTERVAL);
  }

  private List<String> notReady(List<ReplicaId> ids) {
    return ids.stream()
        .filter(id -> world.cluster.replica(id).filter(SimulatedReplica::isReady).isEmpty())
        .map(id ->
            id
                + " is not ready"
                + world
                    .cluster
                    .replica(id)
                    .map(it -> ": " + Health.of(it.cluster(), true).reasons())
                    .orElse(""))
        .toList();
  }

  /** Makes each replica propose to each partition, and again if its last attempt has failed. */
  private List<String> uncommitted(
      List<ReplicaId> ids, Map<String, CompletableFuture<Integer>> attempts) {
    List<String> problems = new ArrayList<>();
    for (ReplicaId id : ids) {
      for (PartitionId partition : ledgers.keySet()) {

        // A process that has exited never answers, so its successor makes a new attempt.
        Optional<SimulatedReplica> replica = world.cluster.replica(id);
        String key = partition + " " + replica.map(SimulatedReplica::process);
        CompletableFuture<Integer> last = attempts.get(key);
        if (last == null || last.isCompletedExceptionally()) {
          replica
              .filter(SimulatedReplica::isReady)
              .ifPresent(it -> attempts.put(key, propose(it, partition)));
        }
        if (last == null || !last.isDone() || last.isCompletedExceptionally()) {
          problems.add(id + " cannot commit in " + partition);
        }
      }
    }
    return problems;
  }

  private List<String> lagging(List<ReplicaId> ids) {
    List<String> problems = new ArrayList<>();
    ledgers.forEach((partition, ledger) ->
        ids.stream()
            .filter(id -> position(id, partition) < ledger.acknowledged())
            .forEach(id -> problems.add(id + " does not catch up in " + partition)));
    return problems;
  }

  /** Checks that a healthy cluster keeps committing across a transfer of its leadership. */
  private void checkTransfer(PartitionId partition) {
    List<SimulatedReplica> replicas = List.copyOf(world.cluster.running());
    SimulatedReplica target = Plan.oneOf(replicas, random);
    PartitionLog log = target.cluster().partition(partition);
    target.execute(0, () -> log.transfer(target.id(), timing.election().multipliedBy(4)));
    for (int i = 0; i < 10; i++) {
      propose(Plan.oneOf(replicas, random), partition);
      world.simulation.sleep(timing.heartbeat().dividedBy(4));
    }
    awaitProgress(world.cluster.ids());
  }
}
