package io.vantage.testbed.experiment.run;

import io.vantage.testbed.experiment.plan.Schedule;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The measurements of one run.
 *
 * @param delaysMillis the response time of each request. For an unanswered one, it is the time
 *     until the run ended.
 * @param unanswered the numbers of the requests that were never answered
 * @param leaderPeriods the leaders in chronological order, beginning with the first leader of each
 *     partition
 * @param assignments the partition of each switch at the start, by datapath ID
 * @param movedSwitches the number of switches that were in another partition at the end
 * @param tables what SEER has measured, predicted and moved, as rows of CSV
 */
public record Run(
    double[] delaysMillis,
    Set<Integer> unanswered,
    List<LeaderPeriod> leaderPeriods,
    Map<Long, Integer> assignments,
    int movedSwitches,
    Map<DataTable, String> tables) {
  /**
   * The leader of a partition from the given time on. The time counts from the end of the warm-up.
   */
  public record LeaderPeriod(double seconds, int partition, int replica) {}

  /** Returns the mean response time after the warm-up. */
  public double meanMillis(Schedule schedule) {
    return Arrays.stream(delaysMillis).skip(schedule.firstMeasured()).average().orElse(Double.NaN);
  }

  /** Returns the number of leader changes after the warm-up, including elections. */
  public int moves() {
    return (int) leaderPeriods.stream().filter(period -> period.seconds > 0).count();
  }
}
