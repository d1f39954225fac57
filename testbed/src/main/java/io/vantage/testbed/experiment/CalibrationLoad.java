package io.vantage.testbed.experiment;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.vantage.network.Network;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.Controller;
import io.vantage.testbed.simulated.TaskCosts;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A steady load of requests for three replicas without network delays. It is used to measure the
 * {@link TaskCosts}. The load runs once on real replicas, which gives the CPU time, and once in
 * simulation, which gives the number of tasks.
 */
public final class CalibrationLoad {
  public static final int REPLICAS = 3;
  private static final double SPACING_MILLIS = 50;
  private static final long SEED = 1;

  private final Experiment experiment;

  public CalibrationLoad(int seconds) {
    experiment =
        new Cell(
                new Sites(Topologies.of("minimal")),
                new int[REPLICAS],
                "calm",
                Cell.Partitioning.SINGLE,
                Cell.Balance.BALANCED,
                SPACING_MILLIS,
                seed -> new InjectionTrace(List.of(), seconds),
                List.of(),
                List.of())
            .experiment(SEED);
  }

  /** Runs the load in simulation, and counts the tasks by the kind of thread that runs them. */
  public Multiset<String> countTasks(Path scratch) throws Exception {
    Multiset<String> tasks = TreeMultiset.create();
    Runner counting =
        SimulatedRun.in(
            scratch,
            thread -> {
              tasks.add(TaskCosts.kind(thread));
              return TaskCosts.nanos(thread);
            });
    counting.run(experiment, 0, SeerSettings.OFF);
    return tasks;
  }

  /** Schedules all requests for real replicas, and returns at once. */
  public void schedule(ScheduledExecutorService clients, List<Controller> replicas) {
    for (int i = 0; i < experiment.requests().size(); i++) {
      Experiment.Request request = experiment.requests().get(i);
      Network network = replicas.get(request.source()).network();
      int number = i;
      var unused =
          clients.schedule(
              () -> network.submit(SimulatedRun.request(number, experiment)),
              request.atNanos(),
              TimeUnit.NANOSECONDS);
    }
  }
}
