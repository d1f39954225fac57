package io.vantage.testbed.simulated;

import ch.qos.logback.classic.PatternLayout;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Machine;
import io.vantage.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster: replicas on separate machines, and the network between them. Its instance
 * methods must be called from simulated code.
 */
public final class SimulatedCluster {
  private static final Comparator<ReplicaId> BY_NAME = Comparator.comparing(ReplicaId::name);

  /**
   * The configuration that all replicas share.
   *
   * @param settings the settings by their keys, such as {@code seer.strategy}
   * @param limits the size limits of the logs
   * @param cores the number of cores of each machine
   * @param taskNanos returns the mean CPU time of a task, given the name of its thread
   */
  public record Config(
      int replicas,
      Map<String, ?> settings,
      Limits limits,
      int cores,
      ToLongFunction<String> taskNanos) {}

  /** The log levels of replicas. */
  public enum LogLevel {
    OFF,
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE
  }

  /** The disk space to reserve for a cluster. Seven replicas have used less than half of it. */
  private static final long CLUSTER_MEGABYTES = 64;

  private final Config config;
  private final SimulatedTransport network;
  private final Simulation simulation;
  private final Path directory;
  private List<ReplicaId> ids;
  private final Map<ReplicaId, SimulatedReplica> running = new TreeMap<>(BY_NAME);
  private final Map<ReplicaId, ReplicaSettings> settings = new TreeMap<>(BY_NAME);
  private final Map<ReplicaId, Machine> machines = new TreeMap<>(BY_NAME);
  private int launches;

  /**
   * Creates the machines, with no delay between them. Nothing runs on them yet.
   *
   * @param directory the directory for the files of the replicas, preferably in memory
   */
  public SimulatedCluster(Simulation simulation, Config config, Path directory) {
    this.config = config;
    this.simulation = simulation;
    this.directory = directory;
    this.network = new SimulatedTransport(simulation.random("network").nextLong());
    this.ids =
        IntStream.rangeClosed(1, config.replicas()).mapToObj(n -> new ReplicaId("r" + n)).toList();
    for (ReplicaId id : ids) {
      settings.put(id, settings(id.name(), ids.size(), config.settings(), directory));
      machines.put(id, new Machine(simulation, id.name(), config.cores(), config.taskNanos()));
    }
  }

  /**
   * Returns the settings of a replica.
   *
   * @param name r1, r2 and so on, up to the number of replicas
   * @param common the settings that all replicas share
   */
  public static ReplicaSettings settings(
      String name, int replicas, Map<String, ?> common, Path directory) {
    Map<String, Object> values = new HashMap<>(common);
    values.put("replica", name);
    values.put(
        "members",
        IntStream.rangeClosed(1, replicas)
            .mapToObj(i -> Map.of("id", "r" + i, "host", "127.0.0.1", "port", 5000 + i))
            .toList());
    values.put("data-directory", name);
    values.putIfAbsent("assignment.policy", "hash");
    return SettingsReader.read(values, directory);
  }

  /** Creates the machine for a replica that will join the cluster. Nothing runs on it yet. */
  public Replica add() {
    int number = settings.size() + 1;
    ReplicaId id = new ReplicaId("r" + number);
    Map<String, Object> values = new HashMap<>(config.settings());
    values.put("join", true);
    values.put("partitions", "auto"); // usually wrong, so it must be learned on joining
    settings.put(id, settings(id.name(), number, values, directory));
    machines.put(id, new Machine(simulation, id.name(), config.cores(), config.taskNanos()));
    ids = Stream.concat(ids.stream(), Stream.of(id)).toList();
    return settings.get(id).members().get(number - 1);
  }

  /**
   * Takes a forgotten replica back into the {@link #ids}, if there is one. Nothing runs on it yet.
   */
  public Optional<Replica> addAgain() {
    Optional<ReplicaId> former =
        settings.keySet().stream().filter(id -> !ids.contains(id)).sorted().findFirst();
    ids = Stream.concat(ids.stream(), former.stream()).toList();
    return former.flatMap(id -> ClusterMembership.of(settings.get(id).members()).find(id));
  }

  /** Removes a stopped replica from the {@link #ids}. */
  public void forget(ReplicaId id) {
    ids = ids.stream().filter(other -> !other.equals(id)).toList();
  }

  public List<ReplicaId> ids() {
    return ids;
  }

  /** Returns the links between replicas. */
  public SimulatedTransport network() {
    return network;
  }

  public Collection<SimulatedReplica> running() {
    return running.values();
  }

  public boolean isRunning(ReplicaId id) {
    return running.containsKey(id);
  }

  /** Returns a replica if it is running and has opened its files. */
  public Optional<SimulatedReplica> replica(ReplicaId id) {
    return Optional.ofNullable(running.get(id)).filter(replica -> replica.cluster() != null);
  }

  /** Returns whether all replicas are running and up to date. */
  public boolean isComplete() {
    return running.size() == ids.size()
        && running.values().stream().allMatch(SimulatedReplica::isReady);
  }

  /**
   * Starts the process of a replica.
   *
   * @param created is called when the controller has been created, before it starts
   * @param failed is called if the replica fails to start, or if its disk fails
   */
  public void launch(ReplicaId id, Consumer<SimulatedReplica> created, Consumer<Throwable> failed) {
    launch(id, Optional.empty(), created, failed);
  }

  /**
   * Starts a process that runs a whole replica, or only its Raft layer if {@code raftOnly} is
   * present.
   */
  public void launch(
      ReplicaId id,
      Optional<SimulatedReplica.RaftLayer> raftOnly,
      Consumer<SimulatedReplica> created,
      Consumer<Throwable> failed) {
    machines.computeIfPresent(id, (same, last) -> last.isKilled() ? last.next() : last);
    SimulatedReplica replica =
        new SimulatedReplica(settings.get(id), ++launches, network, config.limits(), machine(id));
    running.put(id, replica);
    machine(id).execute("main", () -> replica.run(raftOnly, created, failed));
  }

  /** Kills the process of a replica, and returns it. */
  public SimulatedReplica kill(ReplicaId id) {
    SimulatedReplica replica = running.remove(id);
    replica.kill();
    return replica;
  }

  /** Returns the machine of a replica, even if nothing runs on it. */
  public Machine machine(ReplicaId id) {
    return machines.get(id);
  }

  /** Returns the data directory of a replica. */
  public Path disk(ReplicaId id) {
    return settings.get(id).dataDirectory();
  }

  /**
   * Creates a directory for the files of simulated clusters, in memory if there is enough space.
   * The space is checked first, because the JVM crashes if a memory-mapped file does not fit.
   *
   * @param clusters the number of clusters that run at the same time
   */
  public static Scratch scratch(int clusters) throws IOException {
    long needed = clusters * CLUSTER_MEGABYTES;
    Scratch scratch = Scratch.inMemory("vantage-simulated-");
    if (freeMegabytes(scratch) < needed) {
      scratch.close();
      scratch = Scratch.onDisk("vantage-simulated-");
    }
    long free = freeMegabytes(scratch);
    if (free < needed) {
      scratch.close();
      throw new CliException(
          ExitCode.USAGE,
          "simulated replicas need %d MB, but %s has only %d. Choose another directory with"
                  .formatted(needed, scratch.path().getParent(), free)
              + " VANTAGE_OPTS=-Djava.io.tmpdir=DIR");
    }
    return scratch;
  }

  private static long freeMegabytes(Scratch scratch) {
    return scratch.path().toFile().getUsableSpace() >> 20;
  }

  /** Sets the log level of the replicas, and makes all log lines begin with a {@link LogPrefix}. */
  public static void log(LogLevel level) {
    PatternLayout layout = new PatternLayout();
    layout.getInstanceConverterMap().put("place", LogPrefix::new);
    layout.setPattern("%place{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n");
    LoggingSetup.apply(level.name(), layout);
  }

  /**
   * Returns the replica that leads a partition and has applied all earlier entries. A former leader
   * may not know of its successor yet, so the latest term counts.
   */
  public Optional<ReplicaId> leader(PartitionId partition) {
    return running.values().stream()
        .filter(replica -> replica.cluster() != null)
        .filter(replica -> replica.cluster().partitions().containsKey(partition))
        .filter(replica -> replica.cluster().partition(partition).isUpToDateLeader())
        .max(
            Comparator.comparingLong(
                replica -> replica.cluster().partition(partition).leadership().term()))
        .map(SimulatedReplica::id);
  }
}
