package io.vantage.testbed.lab;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.cli.CliException;
import io.vantage.server.cli.NodeProcess;
import io.vantage.server.cli.PortUserFinder;
import io.vantage.server.cli.RunningReplica;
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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Replicas as processes on this machine, numbered from 0; they end with this process. */
public final class ClusterProcesses implements AutoCloseable {
  /** A replica that returns has to catch up, on a processor that it shares with the others. */
  private static final Duration READY = Duration.ofSeconds(120);

  /** The replicas of a previous cluster may be about to end. */
  private static final Duration FREE = Duration.ofSeconds(10);

  /** Seven replicas that share two cores take more than a minute. */
  private static final Duration NETWORK = Duration.ofSeconds(180);

  /** Load average per core at which starting takes a multiple of its time. */
  private static final double OVERLOAD = 4;

  /** Nanoseconds between two looks at a condition, in the beginning and after a while. */
  private static final long SHORT_PAUSE = 50_000_000;

  private static final long LONG_PAUSE = 400_000_000;

  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final Duration STOP = Duration.ofSeconds(10);

  private final NodeProcess.Jit jit;
  private final List<String> jvmOptions;
  private final LocalCluster cluster;
  private final List<LocalReplica> replicas;
  private final RestClient rest;

  /** Starts the replicas and waits until all are ready. */
  public ClusterProcesses(Path directory, LocalClusterPlan plan) {
    this(directory, plan, NodeProcess.Jit.OPTIMIZING);
  }

  /**
   * Does the same, with options for the JVMs of the replicas.
   *
   * @param jvmOptions overridden by those in the environment variable {@code VANTAGE_NODE_OPTS}
   */
  public ClusterProcesses(
      Path directory, LocalClusterPlan plan, NodeProcess.Jit jit, String... jvmOptions) {
    this.jit = jit;
    this.jvmOptions = List.of(jvmOptions);
    cluster = new LocalCluster(directory);
    await("the addresses of the replicas to be free", FREE, () -> isFree(cluster, plan.replicas()));
    try {
      replicas = cluster.setUp(plan);
    } catch (IOException e) {
      throw new IllegalStateException("the replicas cannot be set up: " + e.getMessage(), e);
    }
    rest = new RestClient(replicas.stream().map(LocalReplica::url).toList(), ANSWER);
    try {
      replicas.forEach(this::start);
      IntStream.range(0, replicas.size()).forEach(this::awaitReady);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static boolean isFree(LocalCluster cluster, int replicas) {
    RunningReplica.requireNone(RunningReplica.here());
    for (int number = 1; number <= replicas; number++) {
      PortUserFinder.requireFree(cluster.replica(number));
    }
    return true;
  }

  /** Returns a client for the REST API of the replicas; number i is replica {@code r(i+1)}. */
  public RestClient rest() {
    return rest;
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
    start(replicas.get(replica));
    awaitReady(replica);
  }

  /** Starts a replica that waits to be added; it is not among {@link #replicas}. */
  public LocalReplica startJoining(int number) throws IOException {
    LocalReplica replica = cluster.setUpJoining(number);
    start(replica);
    RestClient api = new RestClient(List.of(replica.url()), ANSWER);
    await(replica.id() + " to answer", READY, () -> api.get(0, "/api/v1/cluster") != null);
    return replica;
  }

  private void start(LocalReplica replica) {
    try {
      replica.start(NodeProcess.commandWith(ProcessHandle.current(), replica, jit, jvmOptions));
    } catch (IOException e) {
      throw new IllegalStateException("the replica could not be started: " + e.getMessage(), e);
    }
  }

  private void awaitReady(int number) {
    LocalReplica replica = replicas.get(number);
    await(
        "replica " + replica.id() + " to be ready",
        READY,
        () -> {
          if (replica.process().isEmpty()) {
            throw new IllegalStateException(
                "replica " + replica.id() + " has ended; see " + replica.outputFile());
          }
          return rest.get(number, "/health") != null;
        });
  }

  /**
   * Waits until every replica knows all switches and links: each leads some of the switches.
   *
   * @return the datapath IDs of the switches
   */
  public List<String> awaitNetwork(LabNetwork.Size size) {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < replicas.size(); i++) {
      int replica = i;
      await(
          size.switches() + " switches and " + size.links() + " links at " + replicas.get(i).id(),
          NETWORK,
          () -> {
            JsonNode found = rest.get(replica, "/api/v1/topology");
            ids.clear();
            for (JsonNode sw : found.path("switches")) {
              if (sw.path("connected").asBoolean()) {
                ids.add(sw.path("id").asText());
              }
            }
            return ids.size() == size.switches() && found.path("links").size() == 2 * size.links();
          });
    }
    return ids;
  }

  /** Sets the strategy that places leaders. */
  public void setStrategy(String name) throws IOException {
    rest.put(0, "/api/v1/seer/strategy", Map.of("strategy", name));
  }

  /** Sets configuration values of the cluster. */
  public void configure(Map<String, String> values) throws IOException {
    for (String key : values.keySet()) {
      rest.put(0, "/api/v1/configuration/" + key, Map.of("value", values.get(key)));
    }
  }

  /**
   * Returns the number of the replica that leads a partition, as replica {@code at} knows it. Waits
   * while it knows none, as between two leaders.
   *
   * @throws IllegalStateException if there is none for two minutes
   */
  public int leaderOf(String partition, int at) {
    List<String> ids = replicas.stream().map(LocalReplica::id).toList();
    int[] leader = {-1};
    await(
        "a leader of " + partition,
        READY,
        () -> {
          JsonNode answer = rest.get(at, "/api/v1/partitions/" + partition);
          leader[0] = ids.indexOf(answer.path("leader").asText());
          return leader[0] >= 0;
        });
    return leader[0];
  }

  /**
   * Makes a replica the leader of a partition, with as many attempts as that takes.
   *
   * @return how long the last leader held commands, in milliseconds; 0 if the replica led already
   * @throws IllegalStateException if it does not lead within two minutes
   */
  public double lead(String partition, int replica) {
    String name = replicas.get(replica).id();
    double[] pause = {0};
    await(
        name + " to lead " + partition,
        READY,
        () -> {
          String path = "/api/v1/partitions/" + partition + "/leader";
          pause[0] = rest.post(replica, path, Map.of("replica", name)).path("pauseMs").asDouble();
          return true;
        });
    return pause[0];
  }

  /**
   * Waits for a condition, which may fail with an {@link IOException} or {@link CliException} until
   * it holds.
   *
   * @throws IllegalStateException if it does not hold by the deadline
   */
  public static void await(String what, Duration deadline, Callable<Boolean> condition) {
    long begin = System.nanoTime();
    long end = begin + deadline.toNanos();
    String last = "";
    try {
      while (System.nanoTime() < end) {
        try {
          if (condition.call()) {
            return;
          }
        } catch (IOException | CliException e) {
          last = " (" + e.getMessage() + ")";
        }
        // Who starts for seconds needs the processor more than questions whether it is done.
        long waited = System.nanoTime() - begin;
        TimeUnit.NANOSECONDS.sleep(Math.max(SHORT_PAUSE, Math.min(LONG_PAUSE, waited / 50)));
      }
      throw new IllegalStateException(
          "timed out after %d s waiting for %s%s%s"
              .formatted(deadline.toSeconds(), what, last, overload()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + what, e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("failed while waiting for " + what + last + ": " + e, e);
    }
  }

  /** Returns the end of an error if other programs are the likely cause. */
  public static String overload() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    int cores = Runtime.getRuntime().availableProcessors();
    return load < OVERLOAD * cores
        ? ""
        : "; this machine is overloaded (load %.0f on %d cores): end other programs and try again"
            .formatted(load, cores);
  }

  @Override
  public void close() {
    cluster.replicas().forEach(replica -> replica.stop(STOP));
  }
}
