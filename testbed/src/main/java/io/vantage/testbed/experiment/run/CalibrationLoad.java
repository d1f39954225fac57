package io.vantage.testbed.experiment.run;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.vantage.network.NetworkCommand;
import io.vantage.server.Controller;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.simulated.TaskCosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * A steady load of requests for three replicas that are close together. It is used to measure the
 * {@link TaskCosts}. The load runs once on real replicas, which gives the CPU time, and once in
 * simulation, which gives the number of tasks.
 */
public final class CalibrationLoad {
  public static final int REPLICAS = 3;

  /** This strategy moves nothing, but takes all measurements, whose cost counts too. */
  public static final String STRATEGY = "native";

  private final Schedule schedule;

  public CalibrationLoad(int seconds) {
    Map<String, ?> options =
        Map.of(
            "topology",
            "ring,3",
            "workload",
            "clients",
            "cost",
            "0",
            "scenario",
            "quiet",
            "warm-up",
            "0",
            "duration",
            seconds + "s");
    schedule = Schedule.of(ExperimentFile.read(Optional.empty(), options, warning -> {}).get(0), 1);
  }

  /** Runs the load in simulation, and counts the tasks by the kind of thread that runs them. */
  public Multiset<String> countTasks(Path scratch) throws Exception {
    Multiset<String> tasks = TreeMultiset.create();
    ToLongFunction<String> counting =
        thread -> {
          tasks.add(TaskCosts.kind(thread));
          return TaskCosts.nanos(thread);
        };
    SimulatedTestbed.runner(scratch, counting, cluster -> {}).run(schedule, List.of(0), STRATEGY);
    return tasks;
  }

  /** Schedules all requests for real replicas, and returns at once. */
  public void schedule(ScheduledExecutorService clients, List<Controller> replicas) {
    for (int i = 0; i < schedule.requests().size(); i++) {
      Schedule.Request request = schedule.requests().get(i);
      NetworkCommand command = SimulatedTestbed.clientCommand(i);
      var _ =
          clients.schedule(
              () -> replicas.get(request.source()).network().submit(command),
              (long) (1e9 * request.seconds()),
              TimeUnit.NANOSECONDS);
    }
  }
}
