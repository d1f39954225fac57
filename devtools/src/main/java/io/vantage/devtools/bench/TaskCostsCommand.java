package io.vantage.devtools.bench;

import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.transport.TcpTransport;
import io.vantage.concurrent.Async;
import io.vantage.seer.measurement.MachineLoad;
import io.vantage.server.Controller;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.experiment.run.CalibrationLoad;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.TaskCosts;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the {@link TaskCosts} that simulated replicas use. */
@Command(
    name = "task-costs",
    description = {
      "Measures the task costs that simulated replicas use.",
      "Three real replicas serve requests in this process. Their CPU time is divided by"
          + " the number of tasks in a simulation of the same load. This takes a minute,"
          + " during which nothing else should run."
    },
    footer = {"", "Example:", "  scripts/devtools task-costs --out task-costs.properties"})
public final class TaskCostsCommand extends LocalCommand {
  private static final int REPLICAS = CalibrationLoad.REPLICAS;
  private static final int WARM_UP_SECONDS = 20;
  private static final int SECONDS = 20;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Writes the costs in nanoseconds to this file, as properties.")
  private Optional<Path> file = Optional.empty();

  @Override
  public Integer call() throws Exception {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    try (Scratch scratch = SimulatedCluster.scratch(1)) {
      Map<String, Long> usedNanos = measureCpuTime(scratch.path());
      Multiset<String> tasks =
          new CalibrationLoad(WARM_UP_SECONDS + SECONDS).countTasks(scratch.path());
      Multisets.removeOccurrences(
          tasks, new CalibrationLoad(WARM_UP_SECONDS).countTasks(scratch.path()));
      String costs = costs(usedNanos, tasks);
      out().print(costs);
      out().flush();
      if (file.isPresent()) {
        Files.writeString(file.get(), costs);
      }
    }
    return 0;
  }

  /**
   * Runs the load on real replicas, and returns the CPU time in nanoseconds for each kind of
   * thread.
   */
  private static Map<String, Long> measureCpuTime(Path scratch) throws Exception {
    Map<String, ?> settings = Map.of("partitions", 1, "seer.strategy", CalibrationLoad.STRATEGY);
    List<Controller> replicas = new ArrayList<>();
    ScheduledExecutorService clients =
        Executors.newScheduledThreadPool(REPLICAS, task -> new Thread(task, "http"));
    try {
      for (int number = 1; number <= REPLICAS; number++) {
        replicas.add(
            new Controller(
                SimulatedCluster.settings("r" + number, REPLICAS, settings, scratch),
                new Controller.Environment(
                    new TcpTransport(),
                    new MachineLoad(),
                    Limits.defaults(),
                    Throwable::printStackTrace)));
      }
      Async.allOf(replicas.stream().map(Controller::start).toList()).get(1, TimeUnit.MINUTES);
      new CalibrationLoad(WARM_UP_SECONDS + SECONDS).schedule(clients, replicas);
      Thread.sleep(Duration.ofSeconds(WARM_UP_SECONDS).toMillis());
      Map<String, Long> before = cpuTimeSoFar();
      Thread.sleep(Duration.ofSeconds(SECONDS).toMillis());
      Map<String, Long> used = cpuTimeSoFar();
      before.forEach((kind, nanos) -> used.merge(kind, -nanos, Long::sum));
      return used;
    } finally {
      clients.shutdownNow();
      replicas.forEach(Controller::close);
    }
  }

  private static Map<String, Long> cpuTimeSoFar() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Map<String, Long> nanos = new TreeMap<>();
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null) {
        nanos.merge(
            TaskCosts.kind(thread.getThreadName()),
            threads.getThreadCpuTime(thread.getThreadId()),
            Long::sum);
      }
    }
    return nanos;
  }

  /** Returns the mean CPU time of each kind of task, in the format of a properties file. */
  private static String costs(Map<String, Long> usedNanos, Multiset<String> tasks) {
    StringBuilder costs =
        new StringBuilder("# Nanoseconds. Written by 'scripts/devtools task-costs'.\n");
    double totalTasks = 0;
    double totalNanos = 0;
    for (Multiset.Entry<String> kind : tasks.entrySet()) {
      int count = kind.getCount();
      long nanos = usedNanos.getOrDefault(kind.getElement(), 0L);
      if (count >= SECONDS && nanos > 0) {
        totalTasks += count;
        totalNanos += nanos;
        costs.append(kind.getElement()).append(" = ").append(nanos / count).append('\n');
      }
    }
    return costs
        .append("others = ")
        .append((long) (totalNanos / totalTasks))
        .append('\n')
        .toString();
  }
}
