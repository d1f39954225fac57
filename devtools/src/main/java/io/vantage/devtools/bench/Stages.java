package io.vantage.devtools.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.MetricsApi;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Runs the stages of a benchmark, such as connecting switches or adding rules, under a common
 * deadline. It reports the time and the CPU time of each stage.
 */
final class Stages {
  private static final long JCMD_TIMEOUT_SECONDS = 30;

  final ClusterProcesses cluster;
  private final long endNanos;
  private final BiConsumer<String, ObjectNode> report;

  /** The highest term of each partition that any replica has reported. */
  private final Map<String, Double> terms = new HashMap<>();

  private volatile String note = "";
  private boolean allReached = true;

  interface Stage {
    /** Runs the stage, and returns how much of its goal it has reached. */
    long run() throws IOException, InterruptedException;
  }

  /**
   * Creates the stages.
   *
   * @param report receives each result, both as text and as JSON
   */
  Stages(ClusterProcesses cluster, Duration limit, BiConsumer<String, ObjectNode> report) {
    this.cluster = cluster;
    this.endNanos = System.nanoTime() + limit.toNanos();
    this.report = report;
    minimum("vantage_ready"); // reads the initial terms
  }

  long nanosLeft() {
    return endNanos - System.nanoTime();
  }

  boolean allReached() {
    return allReached;
  }

  /**
   * Records a failure for the report of the current stage, replacing any earlier one. Any thread
   * may call this.
   */
  void note(String failure) {
    note = Ascii.truncate(failure, 250, "...");
  }

  void run(String name, long goal, Stage stage) throws IOException, InterruptedException {
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("stage", name).put("goal", goal);
    if (nanosLeft() < 0) {
      allReached = false;
      report.accept(name + ": no time was left", result.put("holds", false));
      return;
    }
    note = "";
    double termsBefore = termSum();
    Map<ProcessHandle, Double> before = Maps.toMap(processes(), Stages::cpuSeconds);
    double ownCpuBefore = cpuSeconds(ProcessHandle.current());
    long begin = System.nanoTime();
    long reached = Longs.constrainToRange(stage.run(), 0, goal);
    allReached &= reached == goal;
    double seconds = (System.nanoTime() - begin) / 1e9;
    long elections = Math.round(termSum() - termsBefore);
    double replicaCpu =
        processes().stream().mapToDouble(p -> cpuSeconds(p) - before.getOrDefault(p, 0.0)).sum();
    double switchCpu = cpuSeconds(ProcessHandle.current()) - ownCpuBefore;
    result.put("holds", reached == goal).put("reached", reached).put("seconds", seconds);
    result.put("elections", elections).put("replicaCpuSeconds", replicaCpu);
    result.put("switchCpuSeconds", switchCpu).put("note", note);
    String text =
        String.format(
            Locale.ROOT,
            "%s: %d of %d after %.1f s%s, %d elections, CPU of replicas %.0f s, of switches %.0f s. %s",
            name,
            reached,
            goal,
            seconds,
            reached == goal ? "" : " (NOT REACHED)",
            elections,
            replicaCpu,
            switchCpu,
            note);
    report.accept(text.strip(), result);
  }

  private double termSum() {
    return terms.values().stream().mapToDouble(term -> term).sum();
  }

  private List<ProcessHandle> processes() {
    return cluster.replicas().stream().flatMap(replica -> replica.process().stream()).toList();
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  /**
   * Returns the lowest value of a metric among the replicas, or 0 if a replica does not respond.
   */
  long minimum(String metric) {
    long minimum = Long.MAX_VALUE;
    for (int replica = 0; replica < cluster.replicas().size(); replica++) {
      try {
        Map<String, Double> metrics = metrics(replica);
        Maps.filterKeys(metrics, name -> name.startsWith("vantage_term{"))
            .forEach((name, term) -> terms.merge(name, term, Math::max));
        minimum = Math.min(minimum, metrics.get(metric).longValue());
      } catch (ApiException e) {
        note("r" + (replica + 1) + " did not answer: " + e);
        minimum = 0;
      }
    }
    return minimum;
  }

  /** Returns a replica's metrics by their names with labels, such as {@code a_b{c="d"}}. */
  private Map<String, Double> metrics(int replica) {
    byte[] text = cluster.api(replica, MetricsApi.class).getMetrics().bytes();
    return new String(text, UTF_8)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.toMap(
                line -> line.substring(0, line.lastIndexOf(' ')),
                line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
  }

  long await(String metric, long goal) {
    return await(metric, goal, Duration.ofNanos(nanosLeft()));
  }

  /** Waits until a metric has reached the goal on all replicas, and returns its lowest value. */
  long await(String metric, long goal, Duration timeout) {
    long end = System.nanoTime() + Math.min(timeout.toNanos(), nanosLeft());
    while (true) {
      long pollStart = System.nanoTime();
      long value = minimum(metric);
      long now = System.nanoTime();
      if (value >= goal || now - end > 0) {
        return value;
      }
      // Reading the metrics counts all rules, so poll slowly enough not to add load.
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200).plusNanos(now - pollStart));
    }
  }

  /**
   * Reports the live heap of each replica. Call this last, because it triggers a full garbage
   * collection, which stops a replica for seconds.
   */
  void reportMemory() throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    for (LocalReplica replica : cluster.replicas()) {
      Optional<String> pid = replica.process().map(process -> Long.toString(process.pid()));
      ObjectNode memory =
          JsonNodeFactory.instance
              .objectNode()
              .put("replica", replica.id())
              .put("running", pid.isPresent());
      if (pid.isPresent() && Files.isExecutable(jcmd)) {
        Process histogram =
            new ProcessBuilder(jcmd.toString(), pid.get(), "GC.class_histogram").start();
        CompletableFuture.delayedExecutor(JCMD_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .execute(histogram.toHandle()::destroyForcibly);
        histogram
            .inputReader()
            .lines()
            .filter(line -> line.startsWith("Total"))
            .forEach(line -> memory.put("liveBytes", Long.valueOf(line.replaceFirst(".* ", ""))));
      }
      String state = pid.isPresent() ? " is running" : " has exited";
      long megabytes = memory.path("liveBytes").asLong() / 1_000_000;
      String heap = megabytes == 0 ? "" : ", with " + megabytes + " MB of live heap";
      report.accept(replica.id() + state + heap, memory);
    }
  }
}
