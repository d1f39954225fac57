package io.vantage.testbed.experiment.run;

import io.vantage.testbed.experiment.plan.Schedule;
import java.util.List;

/** Executes runs, either in simulation or on live replicas. */
@FunctionalInterface
public interface Runner {
  /**
   * Starts a new cluster, and serves all requests of a schedule.
   *
   * @param leaders the first leader of each partition
   * @param strategy the strategy for leaders, or "off"
   */
  Run run(Schedule schedule, List<Integer> leaders, String strategy) throws Exception;
}
