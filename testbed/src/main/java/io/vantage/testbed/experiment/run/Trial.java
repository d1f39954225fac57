package io.vantage.testbed.experiment.run;

import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;

/**
 * All runs of an experiment with one seed.
 *
 * @param fixed the runs in which SEER is off, one for each {@linkplain Experiment#fixedLeaders
 *     rotation} of the leaders
 * @param strategies the runs of the strategies, by name
 */
public record Trial(Schedule schedule, List<Run> fixed, Map<String, Run> strategies) {
  /**
   * What a strategy or baseline has achieved after the warm-up. The counts are those of one run.
   *
   * @param delaysMillis the response times in the order of the requests. For "native", they are
   *     repeated for each rotation.
   */
  public record Outcome(
      double[] delaysMillis, double moves, double movedSwitches, double unanswered) {
    public double mean() {
      return StatUtils.mean(delaysMillis);
    }
  }

  /**
   * Returns the outcomes by name. The simple baselines come first, and those that know the future
   * last.
   */
  public Map<String, Outcome> outcomes() {
    Map<String, Outcome> outcomes = new LinkedHashMap<>();
    boolean hasAllBaselines = schedule.experiment().hasAllBaselines();
    if (hasAllBaselines) {
      outcomes.put(Experiment.NATIVE, outcome(fixed));
    }
    if (schedule.experiment().hasNearest()) {
      outcomes.put(Experiment.NEAREST, outcome(fixed.subList(0, 1)));
    }
    strategies.forEach((name, run) -> outcomes.put(name, outcome(List.of(run))));
    // A request that crosses links depends on several leaders, which cannot be chosen one by one.
    if (hasAllBaselines && !schedule.experiment().load().kind().crossesLinks()) {
      outcomes.put(Experiment.BEST_FIXED, inHindsight(request -> List.of(partition(request))));
      outcomes.put(
          Experiment.ORACLE,
          inHindsight(request -> List.of(partition(request), schedule.period(request))));
    }
    return outcomes;
  }

  /**
   * Returns all runs by name. Those with fixed leaders are {@code fixed-1} and so on, but the first
   * one is usually {@code nearest}.
   */
  public Map<String, Run> runs() {
    Map<String, Run> runs = new LinkedHashMap<>();
    boolean hasNearest = schedule.experiment().hasNearest();
    fixed.forEach(run ->
        runs.put(
            runs.isEmpty() && hasNearest ? Experiment.NEAREST : "fixed-" + (runs.size() + 1), run));
    runs.putAll(strategies);
    return runs;
  }

  private Outcome outcome(List<Run> runs) {
    int first = schedule.firstMeasured();
    return new Outcome(
        runs.stream()
            .flatMapToDouble(run -> Arrays.stream(run.delaysMillis()).skip(first))
            .toArray(),
        runs.stream().mapToInt(Run::moves).average().orElseThrow(),
        runs.stream().mapToInt(Run::movedSwitches).average().orElseThrow(),
        runs.stream()
            .mapToLong(run -> run.unanswered().stream().filter(request -> request >= first).count())
            .average()
            .orElseThrow());
  }

  /**
   * Gives each group of requests the fixed leader that has served it best. This is an
   * approximation, because it ignores the cost of a move, and the load that two partitions at one
   * replica would cause for each other.
   *
   * <p>The minimum of noisy means would be too optimistic. So one half of the requests chooses the
   * leader, and the other half measures it.
   */
  private Outcome inHindsight(Function<Integer, List<Integer>> groupOf) {
    int first = schedule.firstMeasured();
    double[] delays = new double[schedule.requests().size() - first];
    int unanswered = 0;
    for (List<Integer> group :
        IntStream.range(first, schedule.requests().size())
            .boxed()
            .collect(Collectors.groupingBy(groupOf))
            .values()) {
      for (int half = 0; half < 2; half++) {
        List<Integer> judges = group.size() < 2 ? group : everySecond(group, 1 - half);
        Run best =
            Collections.min(
                fixed,
                Comparator.comparingDouble(run ->
                    judges.stream().mapToDouble(request -> run.delaysMillis()[request]).sum()));
        for (int request : everySecond(group, half)) {
          delays[request - first] = best.delaysMillis()[request];
          unanswered += best.unanswered().contains(request) ? 1 : 0;
        }
      }
    }
    return new Outcome(delays, Double.NaN, Double.NaN, unanswered);
  }

  private int partition(int request) {
    Experiment experiment = schedule.experiment();
    return experiment.load().usesSwitches()
        ? fixed
            .get(0)
            .assignments()
            .get(experiment.sites().dpid(schedule.requests().get(request).source()))
        : 0;
  }

  private static List<Integer> everySecond(List<Integer> all, int first) {
    return IntStream.range(0, all.size()).filter(i -> i % 2 == first).mapToObj(all::get).toList();
  }
}
