package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.simulated.FaultySwitch;
import io.vantage.server.Controller;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.southbound.SwitchListener;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import io.vantage.testbed.simulated.SimulatedTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The system under test: replicas with random delays between them, and a ring of switches with
 * hosts.
 */
final class World {
  private static final int SWITCHES = 4;
  private static final int PORTS = 3;
  private static final int EAST = 1;
  private static final int WEST = 2;
  private static final int CORES = 2;
  private static final long TASK_NANOS = 50_000;
  private static final long RESTART_NANOS = 2_000_000_000;

  /**
   * The maximum length of a task queue. It is five times the longest queue that was seen in
   * hundreds of runs.
   */
  private static final int MAX_QUEUE = 1000;

  /**
   * The size limits of the Raft logs. They keep files small, so that logs are compacted and
   * snapshots are sent within seconds.
   */
  private static final Limits LIMITS = new Limits(8, 20_000, 8 << 10, 32 << 10, 32 << 10);

  final Simulation simulation;
  final SimulatedCluster cluster;
  final List<FaultySwitch> switches = new ArrayList<>();
  final SimulatedHosts hosts;
  private final InvariantChecker checker;
  private final RunHistory history;
  private final List<MastershipChecker> masters = new ArrayList<>();
  private final Map<SwitchListener, Controller> controllers = new HashMap<>();
  private boolean noisy;

  /** The replicas that still run although their directories were deleted. */
  final Set<ReplicaId> withoutDirectory = new HashSet<>();

  World(
      Simulation simulation,
      Plan plan,
      Path directory,
      InvariantChecker checker,
      RunHistory history) {
    this.simulation = simulation;
    this.checker = checker;
    this.history = history;
    simulation.disk().track();
    this.cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(
                plan.replicas(),
                Map.of(
                    "partitions", plan.partitions(),
                    "seer.strategy", plan.strategy(),
                    "cluster.proposal-deadline", "2s"),
                LIMITS,
                CORES,
                thread -> TASK_NANOS),
            directory);
    setRandomDelays(simulation.random("distances"));
    ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    SplittableRandom random = simulation.random("switches");
    for (int number = 1; number <= SWITCHES; number++) {
      MastershipChecker master =
          new MastershipChecker(new DatapathId(number), controllers::get, checker::violation);
      Duration distance = Duration.ofNanos(500_000L << random.nextInt(7));
      masters.add(master);
      switches.add(new FaultySwitch(time, number, PORTS, distance, random, master));
    }
    for (int i = 0; i < SWITCHES; i++) {
      switches.get(i).wire(EAST, next(i), WEST);
    }
    hosts = new SimulatedHosts(List.copyOf(switches), simulation.random("sendSpoofedPacket"));
  }

  private FaultySwitch next(int number) {
    return switches.get((number + 1) % switches.size());
  }

  /** Unplugs the cable from a switch to the next one, or plugs it in again. */
  void cable(int number, boolean pluggedIn) {
    switches.get(number).setPort(EAST, pluggedIn);
    next(number).setPort(WEST, pluggedIn);
  }

  /** Brings one port of a switch up or down. The other end of its link does not notice. */
  void port(int number, int port, boolean up) {
    switches.get(number).setPort(1 + port % PORTS, up);
  }

  /** Makes the link from a switch to the next one drop all frames, or carry them again. */
  void silence(int number, boolean bothWays, boolean silent) {
    next(number).silence(WEST, silent);
    switches.get(number).silence(EAST, silent && bothWays);
  }

  void restartSwitch(int number) {
    masters.get(number).forget();
    switches.get(number).restart();
  }

  /** Returns the links between the switches, in both directions. */
  List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (int number = 0; number < switches.size(); number++) {
      Link link = new Link(switches.get(number).at(EAST), next(number).at(WEST));
      links.add(link);
      links.add(link.reversed());
    }
    return links;
  }

  /** Sets a random delay for each pair of replicas. */
  private void setRandomDelays(SplittableRandom random) {
    List<ReplicaId> ids = cluster.ids();
    for (int i = 0; i < ids.size(); i++) {
      for (ReplicaId other : ids.subList(i + 1, ids.size())) {
        setRandomDelay(ids.get(i), other, random);
      }
    }
  }

  private void setRandomDelay(ReplicaId one, ReplicaId other, SplittableRandom random) {
    Duration delay = Duration.ofMillis(random.nextInt(1, 41));
    cluster.network().delay(one, other, delay);
    cluster.network().delay(other, one, delay);
  }

  /** Turns the loss, duplication and jitter of messages on or off. */
  void setNoise(boolean on) {
    noisy = on;
    SplittableRandom random = simulation.random("jitter");
    SimulatedTransport network = cluster.network();
    for (ReplicaId from : cluster.ids()) {
      for (ReplicaId to : cluster.ids()) {
        network.loss(from, to, on ? 0.02 : 0);
        network.duplicates(from, to, on ? 0.05 : 0);
        network.jitter(from, to, Duration.ofMillis(on ? random.nextInt(1, 20) : 0));
      }
    }
  }

  /** Sets the bandwidth of each link of a replica. */
  void bandwidth(ReplicaId one, double bytesPerSecond) {
    for (ReplicaId other : cluster.ids()) {
      cluster.network().bandwidth(one, other, bytesPerSecond);
      cluster.network().bandwidth(other, one, bytesPerSecond);
    }
  }

  /** Starts the process of a replica, unless it is already running. */
  void launch(ReplicaId id) {
    if (!cluster.isRunning(id) && cluster.ids().contains(id)) {
      cluster.launch(id, this::onCreated, error -> onExit(id, error));
    }
  }

  /** Starts a new replica, which waits to be added. */
  Replica add() {
    Replica added = cluster.add();
    SplittableRandom random = simulation.random("distances of " + added.id());
    cluster.ids().forEach(other -> setRandomDelay(added.id(), other, random));
    setNoise(noisy);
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
  }

  /**
   * Restarts a process that has exited because of its disk, as a service manager would. Any other
   * exit is a violation.
   */
  private void onExit(ReplicaId id, Throwable error) {
    if (simulation.disk().isValid(cluster.disk(id)) && !withoutDirectory.contains(id)) {
      checker.violation(id + " does not start: " + error);
    } else if (cluster.isRunning(id)) {
      history.add(id + " exits: " + Throwables.getRootCause(error));
      kill(id, true);
      simulation.at(simulation.now() + RESTART_NANOS, () -> launch(id));
    }
  }

  private void onCreated(SimulatedReplica replica) {
    checker.watch(replica);
    controllers.put(replica.controller().southbound(), replica.controller());
    switches.forEach(sw -> sw.connect(replica.controller().southbound(), replica.switchLoop()));
  }

  /** Returns whether a replica is running, and a majority would remain without it. */
  boolean canStop(ReplicaId id) {
    return cluster.isRunning(id) && cluster.running().size() - 1 > cluster.ids().size() / 2;
  }

  /**
   * Returns whether every replica is up to date and has its directory. Only then may a fault
   * destroy the data of one replica, because otherwise the last copy of a committed update could be
   * lost.
   */
  boolean allReplicasHaveTheirData() {
    return cluster.isComplete() && withoutDirectory.isEmpty();
  }

  /** Deletes the directory of a running replica. */
  void deleteDirectory(ReplicaId id) {
    withoutDirectory.add(id);
    Scratch.delete(cluster.disk(id));
  }

  /** Flips a bit in each snapshot on the disk of a replica that is not running. */
  void corruptSnapshots(ReplicaId id, int bit) {
    Map<Path, byte[]> files = simulation.disk().copy(cluster.disk(id));
    files.forEach(
        (file, bytes) -> {
          if (file.toString().endsWith(".snapshot") && bytes.length > 0) {
            bytes[bit / Byte.SIZE % bytes.length] ^= (byte) (1 << bit % Byte.SIZE);
          }
        });
    simulation.disk().restore(cluster.disk(id), files);
  }

  /** Checks that no task queue of a replica has grown beyond the limit. */
  void checkQueues(ReplicaId id) {
    int longest = cluster.machine(id).longestQueue();
    if (longest > MAX_QUEUE) {
      checker.violation(id + " had a queue of " + longest + " tasks");
    }
  }

  /**
   * Kills the process of a replica. If {@code announced}, the other replicas notice at once, as
   * when its TCP connections are closed.
   */
  void kill(ReplicaId id, boolean announced) {
    checkQueues(id);
    withoutDirectory.remove(id);
    SimulatedReplica replica = cluster.kill(id);
    if (replica.controller() != null) {
      Southbound southbound = replica.controller().southbound();
      switches.forEach(sw -> sw.disconnect(southbound));
      controllers.remove(southbound);
    }
    if (announced) {
      cluster.running().forEach(other -> other.notifyExit(id));
    }
  }
}
