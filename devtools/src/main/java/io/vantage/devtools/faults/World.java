package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.devtools.damage.FileDamage;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Machine;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import io.vantage.testbed.simulated.SimulatedReplica.RaftLayer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The machines of a run, with their processes, their disks and the links between them. */
final class World {
  private static final int CORES = 2;
  private static final long TASK_NANOS = 50_000;
  private static final long RESTART_MILLIS = 2_000;

  /**
   * The maximum length of a task queue. It is five times the longest queue that was seen in
   * hundreds of runs.
   */
  private static final int MAX_QUEUE = 1000;

  /**
   * The size limits of the Raft logs of whole controllers. They keep files small, so that logs are
   * compacted and snapshots are sent within seconds.
   */
  private static final Limits LIMITS = new Limits(20_000, 8 << 10, 32 << 10, 32 << 10);

  /** The callbacks of a workload for the processes of the replicas. */
  record Processes(
      Optional<RaftLayer> raftOnly,
      Consumer<SimulatedReplica> created,
      Consumer<SimulatedReplica> killed) {}

  final Simulation simulation;
  final Plan plan;
  final RunHistory history;
  final SimulatedCluster cluster;
  final Links links;

  /** The replicas that still run although their directories were deleted. */
  final Set<ReplicaId> withoutDirectory = new HashSet<>();

  /** The replicas whose disks have lost data, and that have not been ready since. */
  private final Set<ReplicaId> damaged = new HashSet<>();

  /**
   * The former files of those that have got {@link FileDamage}. Such a replica may lose its state,
   * or refuse to start.
   */
  private final Map<ReplicaId, Map<Path, byte[]>> beforeDamage = new HashMap<>();

  private final RaftChecker raft;
  private final Map<Machine, SimulatedReplica> replicaByMachine = new IdentityHashMap<>();
  private Processes processes;
  private long loadEndNanos;

  World(Simulation simulation, Plan plan, RunHistory history, Path directory) {
    this.simulation = simulation;
    this.plan = plan;
    this.history = history;
    raft = new RaftChecker(history);
    Map<String, Object> settings =
        Map.of(
            "partitions",
            Math.max(1, plan.partitions()),
            "seer.strategy",
            simulation.random("strategy").nextBoolean() ? "off" : "vantage",
            "apps",
            List.of("forwarding", "router", "acl", "intents"),
            "cluster.proposal-deadline",
            "2s");
    cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(plan.replicas(), settings, LIMITS, CORES, it -> TASK_NANOS),
            directory);
    links = new Links(simulation, cluster, raft::onMessage);
    simulation.disk().track();
    simulation.disk().onOperation(this::onDiskOperation);
    simulation.afterEachTask(this::afterTask);
  }

  /** Starts all replicas for the first time. */
  void start(Processes given) {
    processes = given;
    cluster.ids().forEach(this::launch);
  }

  /** Starts the time in which the load runs and faults are injected. */
  void beginLoad() {
    loadEndNanos = simulation.now() + plan.layer().loadMillis * 1_000_000;
    links.setNoise(plan.noisy());
  }

  /** Returns the milliseconds until the load ends. They are negative afterwards. */
  long millisLeft() {
    return Math.floorDiv(loadEndNanos - simulation.now(), 1_000_000);
  }

  void after(long millis, Runnable what) {
    simulation.at(simulation.now() + millis * 1_000_000, what);
  }

  /** Runs an action later, unless the load has ended by then. */
  void duringLoad(long afterMillis, Runnable what) {
    if (afterMillis < millisLeft()) {
      after(afterMillis, what);
    }
  }

  /**
   * Waits until there are no problems, and reports them as violations if they last for the given
   * time. Returns whether the run is still free of violations.
   */
  boolean awaitNo(Supplier<List<String>> problems, Duration limit, Duration pollInterval) {
    long end = simulation.now() + limit.toNanos();
    List<String> left = problems.get();
    while (!left.isEmpty() && simulation.now() < end && history.isClean()) {
      simulation.sleep(pollInterval);
      left = problems.get();
    }
    if (history.isClean()) {
      left.forEach(problem -> history.violation("after " + limit.toMillis() + " ms: " + problem));
    }
    return history.isClean();
  }

  // ---- observation

  private void afterTask(Machine machine) {
    SimulatedReplica replica = replicaByMachine.get(machine);
    if (replica != null && !withoutDirectory.contains(replica.id())) {
      raft.observe(replica, beforeDamage.containsKey(replica.id()), simulation.now());
      if (damaged.contains(replica.id()) && replica.isReady()) {
        damaged.remove(replica.id());
        beforeDamage.remove(replica.id());
      }
    }
  }

  private void onDiskOperation(Disk.Operation operation) {
    SimulatedReplica replica = replicaByMachine.get(simulation.here());
    if (replica != null) {
      history.reached(
          switch (operation) {
            case FLUSH -> RareSituation.FLUSHING;
            case RENAME -> RareSituation.FILE_RENAMED;
            case DELETE -> RareSituation.FILE_DELETED;
          },
          replica.id());
    }
  }

  // ---- processes

  /** Starts the process of a replica, unless it is already running. */
  void launch(ReplicaId id) {
    if (!cluster.isRunning(id) && cluster.ids().contains(id)) {
      Consumer<SimulatedReplica> created =
          replica -> {
            replicaByMachine.put(simulation.here(), replica);
            processes.created.accept(replica);
          };
      cluster.launch(id, processes.raftOnly, created, error -> onExit(id, error));
    }
  }

  /**
   * Starts a new replica, which waits to be added. It gets the name of a retired one if possible.
   */
  Replica add() {
    Optional<Replica> namesake = cluster.addAgain();
    namesake.map(Replica::id).ifPresent(this::deleteDirectory);
    Replica added = namesake.orElseGet(cluster::add);
    links.connect(added.id());
    launch(added.id());
    return added;
  }

  /** Stops a replica permanently. */
  void retire(ReplicaId id) {
    if (cluster.isRunning(id)) {
      history.add(id + " is not part of the cluster, and is stopped");
      kill(id, true);
    }
    cluster.forget(id);
    damaged.remove(id);
  }

  /**
   * Restarts a process that has exited because of its disk, as a service manager would. If it has
   * named a damaged file, the operator puts that back. Any other exit is a violation.
   */
  private void onExit(ReplicaId id, Throwable error) {
    if (simulation.here().isKilled()) {
      return; // the rest of a task in which the power has failed
    }
    if (beforeDamage.containsKey(id) && namesFile(id, error)) {
      history.add(id + " refuses to start");
      kill(id, true);
      simulation.disk().restore(cluster.disk(id), beforeDamage.get(id));
      after(RESTART_MILLIS, () -> launch(id));
    } else if (simulation.disk().isValid(cluster.disk(id)) && !withoutDirectory.contains(id)) {
      history.violation(
          id + " exits although its disk works: " + Throwables.getStackTraceAsString(error));
    } else if (cluster.isRunning(id)) {
      history.add(id + " exits: " + Throwables.getRootCause(error));
      kill(id, true);
      after(RESTART_MILLIS, () -> launch(id));
    }
  }

  private boolean namesFile(ReplicaId id, Throwable error) {
    return error instanceof IllegalStateException
        && String.valueOf(error.getMessage()).contains(cluster.disk(id).toString());
  }

  /**
   * Kills the process of a replica. If {@code announced}, the other replicas notice at once, as
   * when its TCP connections are closed.
   */
  void kill(ReplicaId id, boolean announced) {
    checkQueues(id);
    withoutDirectory.remove(id);
    SimulatedReplica replica = cluster.kill(id);
    if (replicaByMachine.remove(cluster.machine(id)) != null) {
      processes.killed.accept(replica);
    }
    if (announced) {
      cluster.running().forEach(other -> other.notifyExit(id));
    }
  }

  /**
   * Cuts the power of a machine. This may be called in the middle of its task. The rest of that
   * task still runs, but its messages are not sent, and its changes to files are undone.
   */
  void losePower(ReplicaId id) {
    Map<Path, byte[]> files = simulation.disk().copy(cluster.disk(id));
    kill(id, false);
    after(0, () -> simulation.disk().restore(cluster.disk(id), files));
  }

  /** Checks that no task queue of a replica has grown beyond the limit. */
  void checkQueues(ReplicaId id) {
    int longest = cluster.machine(id).longestQueue();
    if (longest > MAX_QUEUE) {
      history.violation(id + " had a queue of " + longest + " tasks");
    }
  }

  // ---- disks

  /**
   * Returns whether every replica is up to date and has its data. Only then may a fault destroy the
   * data of one replica, because otherwise the last copy of a committed update could be lost.
   */
  boolean allReplicasHaveTheirData() {
    return cluster.isComplete() && !hasDamagedDisk();
  }

  boolean hasDamagedDisk() {
    return !damaged.isEmpty();
  }

  /** Deletes the directory of a replica, which may be running. */
  void deleteDirectory(ReplicaId id) {
    if (cluster.isRunning(id)) {
      withoutDirectory.add(id);
    }
    replaceFiles(id, Map.of());
    Scratch.delete(cluster.disk(id));
  }

  /** Damages a file of a replica that is not running. */
  void damageFile(ReplicaId id, SplittableRandom random) {
    Map<Path, byte[]> files = simulation.disk().contents(cluster.disk(id));
    FileDamage damage = FileDamage.draw(files, random);
    history.add(damage.toString());
    beforeDamage.put(id, files);
    replaceFiles(id, damage.applyTo(files));
  }

  /** Replaces the files of a replica with ones that may lack what it has acknowledged. */
  void replaceFiles(ReplicaId id, Map<Path, byte[]> files) {
    damaged.add(id);
    raft.forgetDisk(id);
    simulation.disk().restore(cluster.disk(id), files);
  }
}
