package io.vantage.devtools.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.server.cli.JsonText;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Runs the stages of a benchmark until a common deadline, and reports what each has cost. */
final class Stages {
  private static final String STAGE =
      "{stage}: {reached} of {goal} after {seconds %.1f} s{holds?: (NOT REACHED)};"
          + " {elections} elections; CPU: replicas {replicaCpuSeconds %.0f} s, switches"
          + " {switchCpuSeconds %.0f} s[; {note}]";
  private static final String MEMORY =
      "{replica} {running?runs:has ended}[, with {liveBytes /1e6 %.0f} MB of live heap]";
  private static final long COLLECTION_SECONDS = 30;

  final ClusterProcesses cluster;
  private final long endNanos;
  private final BiConsumer<String, ObjectNode> report;

  /** The terms of the partitions, as high as any replica has shown them. */
  private final Map<String, Double> terms = new HashMap<>();

  private volatile String note = "";
  private boolean allHold = true;

  interface Stage {
    /** Returns how much it has reached. */
    long run() throws IOException, InterruptedException;
  }

  /**
   * @param report takes a template for {@link JsonText} and a result
   */
  Stages(ClusterProcesses cluster, Duration limit, BiConsumer<String, ObjectNode> report) {
    this.cluster = cluster;
    this.endNanos = System.nanoTime() + limit.toNanos();
    this.report = report;
    least("vantage_ready"); // reads the terms
  }

  long nanosLeft() {
    return endNanos - System.nanoTime();
  }

  boolean allHold() {
    return allHold;
  }

  /** Keeps a failure for the report of this stage, unless another one follows. Thread-safe. */
  void note(String failure) {
    note = Ascii.truncate(failure, 250, "...");
  }

  void run(String name, long goal, Stage stage) throws IOException, InterruptedException {
    ObjectNode result = JsonText.object().put("stage", name).put("goal", goal);
    if (nanosLeft() < 0) {
      allHold = false;
      report.accept("{stage}: no time was left", result.put("holds", false));
      return;
    }
    note = "";
    double termsBefore = termSum();
    Map<ProcessHandle, Double> before = Maps.toMap(processes(), Stages::cpuSeconds);
    double own = cpuSeconds(ProcessHandle.current());
    long begin = System.nanoTime();
    long reached = Longs.constrainToRange(stage.run(), 0, goal);
    allHold &= reached == goal;
    result.put("holds", reached == goal).put("reached", reached);
    result.put("seconds", (System.nanoTime() - begin) / 1e9);
    result.put("elections", Math.round(termSum() - termsBefore));
    result.put(
        "replicaCpuSeconds",
        processes().stream().mapToDouble(p -> cpuSeconds(p) - before.getOrDefault(p, 0.0)).sum());
    result.put("switchCpuSeconds", cpuSeconds(ProcessHandle.current()) - own).put("note", note);
    report.accept(STAGE, result);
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

  /** Returns the lowest value of a metric among the replicas; 0 if one does not answer. */
  long least(String metric) {
    long least = Long.MAX_VALUE;
    for (int replica = 0; replica < cluster.replicas().size(); replica++) {
      try {
        Map<String, Double> metrics = cluster.rest().metrics(replica);
        Maps.filterKeys(metrics, name -> name.startsWith("vantage_term{"))
            .forEach((name, term) -> terms.merge(name, term, Math::max));
        least = Math.min(least, metrics.get(metric).longValue());
      } catch (IOException e) {
        note("r" + (replica + 1) + " did not answer: " + e);
        least = 0;
      }
    }
    return least;
  }

  long await(String metric, long goal) {
    return await(metric, goal, Duration.ofNanos(nanosLeft()));
  }

  /** Waits until a metric has reached a goal at all replicas; returns its lowest value. */
  long await(String metric, long goal, Duration patience) {
    long end = System.nanoTime() + Math.min(patience.toNanos(), nanosLeft());
    while (true) {
      long asked = System.nanoTime();
      long value = least(metric);
      long now = System.nanoTime();
      if (value >= goal || now - end > 0) {
        return value;
      }
      // Metrics count all rules, which must not become the load.
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200).plusNanos(now - asked));
    }
  }

  /** Must come last: it takes a full collection, which stops a replica for seconds. */
  void reportMemory() throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    for (LocalReplica replica : cluster.replicas()) {
      Optional<String> pid = replica.process().map(process -> Long.toString(process.pid()));
      ObjectNode memory =
          JsonText.object().put("replica", replica.id()).put("running", pid.isPresent());
      if (pid.isPresent() && Files.isExecutable(jcmd)) {
        Process asked =
            new ProcessBuilder(jcmd.toString(), pid.get(), "GC.class_histogram").start();
        CompletableFuture.delayedExecutor(COLLECTION_SECONDS, TimeUnit.SECONDS)
            .execute(asked.toHandle()::destroyForcibly);
        asked
            .inputReader()
            .lines()
            .filter(line -> line.startsWith("Total"))
            .forEach(line -> memory.put("liveBytes", Long.valueOf(line.replaceFirst(".* ", ""))));
      }
      report.accept(MEMORY, memory);
    }
  }
}
