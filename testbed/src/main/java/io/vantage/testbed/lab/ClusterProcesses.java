package io.vantage.testbed.lab;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Key;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.cluster.ConfigurationApi.ConfigurationRequest;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.TransferRequest;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.StrategyRequest;
import io.vantage.server.api.network.ConvergenceApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.TopologyResponse;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.cluster.PortUserFinder;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.cli.cluster.RunningReplica;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs the replicas of a cluster as processes on this machine. They are numbered from 0, and stop
 * when this process exits.
 */
public final class ClusterProcesses implements AutoCloseable {
  /**
   * How long to wait until a replica is ready. It is long, because a restarted replica has to catch
   * up while it shares the CPU with the others.
   */
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);

  /** The time to wait for the replicas of a previous cluster to release their ports. */
  private static final Duration PORTS_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long to wait until the network is discovered. It is long, because seven replicas on two
   * cores need more than a minute to discover a network.
   */
  private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(180);

  /**
   * The load average per core at which starting a cluster takes several times longer than usual.
   */
  private static final double OVERLOAD_PER_CORE = 4;

  /** The shortest and the longest time between two checks of a condition. */
  private static final long MIN_POLL_NANOS = 50_000_000;

  private static final long MAX_POLL_NANOS = 400_000_000;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final ReplicaProcess.Jit jit;
  private final List<String> jvmOptions;
  private final LocalCluster cluster;
  private final List<LocalReplica> replicas;
  private final List<ApiClient> clients;

  /** Starts the replicas and waits until all are ready. */
  public ClusterProcesses(Path directory, LocalClusterPlan plan) {
    this(directory, plan, ReplicaProcess.Jit.OPTIMIZING);
  }

  /**
   * Starts the replicas with custom JVM options, and waits until all are ready.
   *
   * @param jvmOptions additional options. The environment variable {@code VANTAGE_REPLICA_OPTS}
   *     overrides them.
   */
  public ClusterProcesses(
      Path directory, LocalClusterPlan plan, ReplicaProcess.Jit jit, String... jvmOptions) {
    this.jit = jit;
    this.jvmOptions = List.of(jvmOptions);
    cluster = new LocalCluster(directory);
    await(
        "the addresses of the replicas to be free",
        PORTS_TIMEOUT,
        () -> isFree(cluster, plan.replicas()));
    try {
      replicas = cluster.setUp(plan);
    } catch (IOException e) {
      throw new IllegalStateException("the replicas cannot be set up: " + e.getMessage(), e);
    }
    clients =
        replicas.stream().map(each -> new ApiClient(List.of(each.url()), REQUEST_TIMEOUT)).toList();
    try {
      replicas.forEach(this::start);
      IntStream.range(0, replicas.size()).forEach(this::awaitReady);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static boolean isFree(LocalCluster cluster, int replicas) {
    RunningReplica.requireNone(RunningReplica.onThisMachine());
    for (int number = 1; number <= replicas; number++) {
      PortUserFinder.requireFree(cluster.replica(number));
    }
    return true;
  }

  /** Returns a part of the REST API of one replica. Number 0 is replica {@code r1}. */
  public <T> T api(int replica, Class<T> api) {
    return clients.get(replica).of(api);
  }

  /** Returns a client for each replica, in the order of the replicas. */
  public List<ApiClient> clients() {
    return clients;
  }

  /** Returns a client for one replica with another timeout than the usual 30 seconds. */
  public ApiClient client(int replica, Duration timeout) {
    return clients.get(replica).withExtraTime(timeout.minus(REQUEST_TIMEOUT));
  }

  public List<LocalReplica> replicas() {
    return replicas;
  }

  /** Returns the addresses at which the replicas accept switches. */
  public List<InetSocketAddress> controllers() {
    return replicas.stream()
        .map(replica -> new InetSocketAddress(replica.host(), LocalReplica.OPENFLOW_PORT))
        .toList();
  }

  /** Kills a replica with SIGKILL. */
  public void kill(int replica) {
    replicas.get(replica).kill();
  }

  /** Restarts a killed replica and waits until it is ready. */
  public void restart(int replica) {
    start(replica);
    awaitReady(replica);
  }

  /** Starts a killed replica, and returns at once. */
  public void start(int replica) {
    start(replicas.get(replica));
  }

  private void start(LocalReplica replica) {
    try {
      replica.start(ReplicaProcess.commandWith(ProcessHandle.current(), replica, jit, jvmOptions));
    } catch (IOException e) {
      throw new IllegalStateException("the replica could not be started: " + e.getMessage(), e);
    }
  }

  private void awaitReady(int number) {
    LocalReplica replica = replicas.get(number);
    await(
        "replica " + replica.id() + " to be ready",
        READY_TIMEOUT,
        () -> {
          if (replica.process().isEmpty()) {
            throw new IllegalStateException(
                "replica " + replica.id() + " has ended. See " + replica.outputFile());
          }
          HealthResponse health = api(number, HealthApi.class).getHealth();
          // Throw instead of returning false, so that the message of a timeout says why the replica
          // is not ready.
          if (!health.ready()) {
            throw ApiException.unavailable(String.join(". ", health.reasons()));
          }
          return true;
        });
  }

  /**
   * Waits until every replica knows all switches and links, and the network is ready for packets.
   *
   * @return the datapath IDs of the switches
   */
  public List<DatapathId> awaitNetwork(LabNetwork.Size size) {
    List<DatapathId> ids = new ArrayList<>();
    for (int i = 0; i < replicas.size(); i++) {
      int replica = i;
      await(
          size.switches() + " switches and " + size.links() + " links at " + replicas.get(i).id(),
          DISCOVERY_TIMEOUT,
          () -> {
            TopologyResponse found = api(replica, TopologyApi.class).getTopology();
            ids.clear();
            found.switches().stream()
                .filter(SwitchResponse::connected)
                .forEach(sw -> ids.add(sw.id()));
            return ids.size() == size.switches() && found.links().size() == 2 * size.links();
          });
    }
    awaitConvergence();
    return ids;
  }

  /** Waits until the switches have caught up with all changes that the first replica knows of. */
  public void awaitConvergence() {
    await(
        "the network to converge",
        DISCOVERY_TIMEOUT,
        () -> {
          ConvergenceApi.ConvergenceResponse state = api(0, ConvergenceApi.class).getConvergence();
          if (!state.converged()) {
            throw ApiException.unavailable(String.join(". ", state.pendingWork()));
          }
          return true;
        });
  }

  /** Sets the strategy that places leaders. */
  public void setStrategy(String name) {
    api(0, SeerApi.class).chooseStrategy(new StrategyRequest(name));
  }

  /** Sets configuration values of the cluster. */
  public void configure(Map<String, String> values) {
    ConfigurationApi api = api(0, ConfigurationApi.class);
    values.forEach((key, value) ->
        api.putConfiguration(new Key(key), Optional.empty(), new ConfigurationRequest(value)));
  }

  /**
   * Returns the number of a partition's leader, according to replica {@code at}. It waits while
   * that replica knows no leader.
   *
   * @throws IllegalStateException if there is no leader for two minutes
   */
  public int leaderOf(String partition, int at) {
    List<String> ids = replicas.stream().map(LocalReplica::id).toList();
    int[] leader = {-1};
    await(
        "a leader of " + partition,
        READY_TIMEOUT,
        () -> {
          Optional<ReplicaId> id =
              api(at, PartitionApi.class).getPartition(new PartitionId(partition)).leader();
          leader[0] = id.map(ReplicaId::name).map(ids::indexOf).orElse(-1);
          return leader[0] >= 0;
        });
    return leader[0];
  }

  /**
   * Makes a replica the leader of a partition, and retries until that succeeds.
   *
   * @return the time in milliseconds for which the previous leader paused commands, or 0 if the
   *     replica was already the leader
   * @throws IllegalStateException if it is not the leader within two minutes
   */
  public double lead(String partition, int replica) {
    String name = replicas.get(replica).id();
    double[] pause = {0};
    await(
        name + " to lead " + partition,
        READY_TIMEOUT,
        () -> {
          TransferRequest transfer = new TransferRequest(new ReplicaId(name), Optional.empty());
          pause[0] =
              api(replica, PartitionApi.class)
                  .transferLeadership(new PartitionId(partition), transfer)
                  .pauseMs()
                  .orElse(0.0);
          return true;
        });
    return pause[0];
  }

  /**
   * Waits until a condition holds. An {@link ApiException}, {@link IOException} or {@link
   * CliException} from the condition counts as false.
   *
   * @throws IllegalStateException if it does not hold before the timeout
   */
  public static void await(String what, Duration timeout, Callable<Boolean> condition) {
    long begin = System.nanoTime();
    long end = begin + timeout.toNanos();
    String lastError = "";
    try {
      while (System.nanoTime() < end) {
        try {
          if (condition.call()) {
            return;
          }
        } catch (IOException | CliException | ApiException e) {
          lastError = " (" + e.getMessage() + ")";
        }
        // Poll less often over time, to leave the CPU to the processes that are starting.
        long waited = System.nanoTime() - begin;
        TimeUnit.NANOSECONDS.sleep(Math.max(MIN_POLL_NANOS, Math.min(MAX_POLL_NANOS, waited / 50)));
      }
      throw new IllegalStateException(
          "timed out after %d s waiting for %s%s%s"
              .formatted(timeout.toSeconds(), what, lastError, overload()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + what, e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("failed while waiting for " + what + lastError + ": " + e, e);
    }
  }

  /**
   * Returns a hint to append to an error message if this machine is overloaded, or else an empty
   * string.
   */
  public static String overload() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    int cores = Runtime.getRuntime().availableProcessors();
    return load < OVERLOAD_PER_CORE * cores
        ? ""
        : ". This machine is overloaded (load %.0f on %d cores): end other programs and try again"
            .formatted(load, cores);
  }

  @Override
  public void close() {
    cluster.replicas().forEach(replica -> replica.stop(STOP_TIMEOUT));
  }
}
