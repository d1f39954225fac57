package io.vantage.testbed.experiment;

import io.vantage.server.cli.base.Table;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Compares a live run with the same run in simulation.
 *
 * @param leader the replica that led throughout, or the strategy that chose the leader
 * @param liveMs the mean delay that the clients measured, minus {@code httpMs}
 * @param httpMs the mean duration of a request without a commit, which is not simulated
 * @param simulatedMs the mean delay in simulation
 * @param differencePercent the difference of {@code simulatedMs} from {@code liveMs}
 * @param liveMoves the number of leader changes in the live run
 * @param failures the number of live requests that failed and were retried
 * @param busyPercent the share of the time in which this machine's CPU was saturated
 */
record Comparison(
    String leader,
    double liveMs,
    double httpMs,
    double simulatedMs,
    double differencePercent,
    int liveMoves,
    int simulatedMoves,
    int failures,
    double busyPercent) {
  /**
   * If the CPU is saturated for more than this share of a run, the run's mean delay is distorted by
   * waiting for the CPU.
   */
  private static final double MAX_BUSY_PERCENT = 10;

  /** Compares all runs of two trials, those with fixed leaders first. */
  static List<Comparison> of(Trial live, Trial simulated) {
    return live.runs().keySet().stream().map(leader -> of(leader, live, simulated)).toList();
  }

  private static Comparison of(String leader, Trial live, Trial simulated) {
    Run run = live.runs().get(leader);
    double liveMs = live.mean(leader) - run.httpMillis();
    double simulatedMs = simulated.mean(leader);
    return new Comparison(
        leader,
        liveMs,
        run.httpMillis(),
        simulatedMs,
        100 * (simulatedMs / liveMs - 1),
        run.moves(),
        simulated.runs().get(leader).moves(),
        run.failures(),
        run.busyPercent());
  }

  /**
   * Prints all runs, and how much the simulation differs from the live results.
   *
   * @param fixedLeaderRuns the number of runs with fixed leaders
   */
  static void report(List<Comparison> runs, int fixedLeaderRuns, PrintWriter out) {
    Table table = new Table("LEADER", "LIVE MS", "SIMULATED MS", "DIFFERENCE %", "MOVES");
    for (Comparison run : runs) {
      table.row(
          run.leader,
          number(run.liveMs),
          number(run.simulatedMs),
          number(run.differencePercent),
          run.liveMoves + ", " + run.simulatedMoves);
    }
    table.print(out);
    out.printf(
        """

        LIVE: without HTTP, which is not simulated (%s ms).
        MOVES: leader changes, live and simulated.

        """,
        number(mean(runs, Comparison::httpMs)));
    ToDoubleFunction<Comparison> distance = run -> Math.abs(run.differencePercent);
    Comparison worst = Collections.max(runs, Comparator.comparingDouble(distance));
    out.printf(
        "The simulation differs by %s %% on average, and by %s %% at most (%s).%n",
        number(mean(runs, distance)), number(distance.applyAsDouble(worst)), worst.leader);
    List<Comparison> fixedLeaders = runs.subList(0, fixedLeaderRuns);
    for (Comparison strategy : runs.subList(fixedLeaderRuns, runs.size())) {
      out.printf(
          "Compared with fixed leaders, %s saves %s %% live and %s %% in simulation.%n",
          strategy.leader,
          number(gain(strategy, fixedLeaders, Comparison::liveMs)),
          number(gain(strategy, fixedLeaders, Comparison::simulatedMs)));
    }
    long busy = runs.stream().filter(run -> run.busyPercent > MAX_BUSY_PERCENT).count();
    int failures = runs.stream().mapToInt(Comparison::failures).sum();
    if (busy > 0 || failures > 0) {
      out.printf(
          "Live delays are too long: this machine was busy in %d of %d runs, and %d requests were"
              + " retried. Repeat this while nothing else runs.%n",
          busy, runs.size(), failures);
    }
  }

  private static double gain(
      Comparison strategy, List<Comparison> fixedLeaders, ToDoubleFunction<Comparison> delay) {
    return 100 * (1 - delay.applyAsDouble(strategy) / mean(fixedLeaders, delay));
  }

  private static double mean(List<Comparison> runs, ToDoubleFunction<Comparison> value) {
    return runs.stream().mapToDouble(value).average().orElse(Double.NaN);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }
}
