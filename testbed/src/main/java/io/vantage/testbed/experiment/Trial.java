package io.vantage.testbed.experiment;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import com.google.common.primitives.Doubles;
import io.vantage.seer.elector.SeerSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.StatUtils;

/**
 * Holds all runs of one {@link Cell} (combination of parameters) with one seed.
 *
 * @param runs first the runs with fixed leaders, by the name of the replica, and then those of the
 *     strategies, by their name
 */
record Trial(Cell cell, Experiment experiment, Map<String, Run> runs) {
  /** The baseline in which leaders never move, averaged over all initial leaders. */
  static final String NATIVE = "native";

  /** The baseline with the best fixed leader. */
  static final String BEST_FIXED = "best-fixed";

  /** The baseline with the best leader for each interval, chosen in hindsight. */
  static final String ORACLE = "oracle";

  /**
   * Executes all runs in a random order, so that a slow change of the machine's speed does not
   * favour any strategy.
   *
   * @param seed determines the order and the initial leaders
   * @throws IllegalStateException if a run fails, with its name and the reason
   */
  static Trial run(Cell cell, long seed, Runner runner) {
    Experiment experiment = cell.experiment(seed);
    List<String> leaders =
        IntStream.rangeClosed(1, experiment.rotations()).mapToObj(r -> "r" + r).toList();
    List<String> names = Stream.concat(leaders.stream(), cell.strategies().stream()).toList();
    List<String> order = new ArrayList<>(names);
    Collections.shuffle(order, new Random(seed));
    Map<String, Run> runs = new HashMap<>();
    for (String name : order) {
      int leader = leaders.indexOf(name);
      try {
        runs.put(
            name,
            leader < 0
                ? runner.run(experiment, initialRotation(experiment), name)
                : runner.run(experiment, leader, SeerSettings.OFF));
      } catch (Exception e) {
        String why =
            Throwables.getCausalChain(e).stream().map(Throwable::getMessage).collect(joining(": "));
        throw new IllegalStateException(
            "%s, seed %d, %s: %s".formatted(cell.title(), seed, name, why), e);
      }
    }
    return new Trial(cell, experiment, Maps.toMap(names, runs::get));
  }

  private static int initialRotation(Experiment experiment) {
    return (int) Math.floorMod(experiment.seed(), (long) experiment.rotations());
  }

  /**
   * Returns the runs with fixed leaders, one for each {@linkplain Experiment#rotations choice of
   * the initial leaders}, in order.
   */
  List<Run> fixed() {
    return List.copyOf(runs.values()).subList(0, experiment.rotations());
  }

  /** Returns the outcomes by strategy, with "native" first and the other baselines last. */
  Map<String, Outcome> outcomes() {
    List<Run> fixed = fixed();
    Map<String, Outcome> outcomes = new LinkedHashMap<>();
    outcomes.put(NATIVE, outcome(fixed));
    cell.strategies().forEach(name -> outcomes.put(name, outcome(List.of(runs.get(name)))));
    outcomes.put(
        BEST_FIXED,
        fixed.stream()
            .map(run -> outcome(List.of(run)))
            .min(Comparator.comparingDouble(Outcome::mean))
            .orElseThrow());
    Run best = new Run(oracle(fixed), List.of(), 0, 0, 0, 0, Double.NaN);
    outcomes.put(ORACLE, outcome(List.of(best)));
    return outcomes;
  }

  /** Returns the mean delay of a run after the warm-up. */
  double mean(String run) {
    return outcome(List.of(runs.get(run))).mean();
  }

  /** Summarises one run, or several runs that have served the same requests. */
  private Outcome outcome(List<Run> runsToCombine) {
    int[] intervals = experiment.intervals();
    int first = (int) Arrays.stream(intervals).filter(interval -> interval < 0).count();
    double[] means = new double[experiment.trace().boundaries().length];
    int[] counts = new int[means.length];
    for (Run run : runsToCombine) {
      for (int i = first; i < intervals.length; i++) {
        means[intervals[i]] += run.delaysMillis()[i];
        counts[intervals[i]]++;
      }
    }
    Arrays.setAll(means, k -> means[k] / counts[k]);
    return new Outcome(
        Doubles.concat(
            runsToCombine.stream()
                .map(run -> Arrays.copyOfRange(run.delaysMillis(), first, intervals.length))
                .toArray(double[][]::new)),
        means,
        runsToCombine.size() * experiment.partitions() * experiment.trace().endSeconds() / 3600,
        runsToCombine.stream().mapToInt(Run::moves).sum(),
        runsToCombine.stream().mapToDouble(Run::unavailableMillis).sum(),
        runsToCombine.stream().mapToInt(Run::failures).sum(),
        runsToCombine.stream().mapToDouble(this::savingError).average().orElseThrow());
  }

  /**
   * Returns the percentage points by which SEER overestimates its savings, compared with keeping
   * the initial leaders.
   */
  private double savingError(Run run) {
    Run withoutMoves = fixed().get(initialRotation(experiment));
    double saved =
        1 - StatUtils.mean(run.delaysMillis()) / StatUtils.mean(withoutMoves.delaysMillis());
    return run.savedPercent() - 100 * saved;
  }

  // ---- the oracle

  /**
   * Returns the delays under the oracle. In each interval, it gives each partition the replica that
   * serves it best, and moving a leader costs nothing.
   *
   * <p>Taking the minimum of noisy means would be too optimistic. So the leader is chosen with one
   * half of the requests, and evaluated on the other half.
   *
   * @return one delay per request, which is 0 during the warm-up
   */
  private double[] oracle(List<Run> fixed) {
    int[] intervals = experiment.intervals();
    Map<List<Integer>, List<Integer>> groups =
        IntStream.range(0, intervals.length)
            .filter(request -> intervals[request] >= 0)
            .boxed()
            .collect(groupingBy(request -> List.of(intervals[request], partition(request))));
    double[] delays = new double[intervals.length];
    for (List<Integer> group : groups.values()) {
      for (int half = 0; half < 2; half++) {
        List<Integer> others = everySecond(group, 1 - half);
        int leader = bestLeader(others.isEmpty() ? group : others, fixed);
        for (int request : everySecond(group, half)) {
          delays[request] = delay(request, leader, fixed);
        }
      }
    }
    return delays;
  }

  private int partition(int request) {
    return experiment.requests().get(request).partition();
  }

  private static List<Integer> everySecond(List<Integer> all, int first) {
    return IntStream.range(0, all.size()).filter(i -> i % 2 == first).mapToObj(all::get).toList();
  }

  /** Returns the replica that serves the requests best. */
  private int bestLeader(List<Integer> requests, List<Run> fixed) {
    double[] sums = new double[fixed.size()];
    requests.forEach(
        request -> Arrays.setAll(sums, leader -> sums[leader] + delay(request, leader, fixed)));
    return Doubles.asList(sums).indexOf(Doubles.min(sums));
  }

  /** Returns the delay of a request in the run in which the replica led the request's partition. */
  private double delay(int request, int leader, List<Run> fixed) {
    int rotation = Math.floorMod(leader - partition(request), fixed.size());
    return fixed.get(rotation).delaysMillis()[request];
  }
}
