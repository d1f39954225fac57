package io.vantage.testbed.experiment;

import com.google.common.primitives.Doubles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.apache.commons.math3.distribution.TDistribution;
import org.apache.commons.math3.stat.StatUtils;

/**
 * The results of all strategies in a {@link Cell}, which is one combination of parameters. Gains
 * are relative to the baseline {@link Trial#NATIVE}, in which leaders never move.
 *
 * @param rows one row per strategy, with "native" first
 * @param quantiles for each strategy, equally spaced quantiles of the delay in milliseconds
 * @param timeline the chart of the first seed, or empty if there are only fixed leaders
 */
record CellResult(
    Cell cell, List<ResultRow> rows, Map<String, double[]> quantiles, Optional<String> timeline) {
  private static final int QUANTILE_STEPS = 200;

  /**
   * A strategy's gain is also reported as a share of the gain of the {@linkplain Trial#ORACLE
   * oracle}, but only if the oracle gains at least this much. Below that, the share is mostly
   * noise.
   */
  private static final double MIN_ORACLE_GAIN_PERCENT = 1;

  /** Summarises the trials of a cell. */
  static CellResult of(List<Trial> trials) {
    Trial first = trials.get(0);
    return of(first.cell(), trials.stream().map(Trial::outcomes).toList(), Timeline.draw(first));
  }

  /**
   * Summarises the outcomes of a cell.
   *
   * @param trials for each seed, the outcomes by strategy
   */
  static CellResult of(Cell cell, List<Map<String, Outcome>> trials, Optional<String> timeline) {
    double nativeMean = StatUtils.mean(means(trials, Trial.NATIVE));
    double oracleGain = nativeMean - StatUtils.mean(means(trials, Trial.ORACLE));
    boolean canGain = 100 * oracleGain / nativeMean >= MIN_ORACLE_GAIN_PERCENT;
    List<ResultRow> rows = new ArrayList<>();
    Map<String, double[]> quantiles = new LinkedHashMap<>();
    for (String strategy : trials.get(0).keySet()) {
      List<Outcome> outcomes = trials.stream().map(trial -> trial.get(strategy)).toList();
      double[] means = means(trials, strategy);
      double gain = nativeMean - StatUtils.mean(means);
      double hours = outcomes.stream().mapToDouble(Outcome::hours).sum();
      double[] sorted =
          Doubles.concat(outcomes.stream().map(Outcome::delaysMillis).toArray(double[][]::new));
      Arrays.sort(sorted);
      rows.add(
          new ResultRow(
              cell.topology(),
              cell.scenario(),
              cell.replicas(),
              Cell.word(cell.partitioning()),
              Cell.REQUESTS,
              strategy,
              StatUtils.mean(means),
              quantile(sorted, 0.5),
              quantile(sorted, 0.95),
              quantile(sorted, 0.99),
              halfWidth(differencesFromNative(trials, strategy)),
              100 * gain / nativeMean,
              canGain ? 100 * gain / oracleGain : Double.NaN,
              outcomes.stream().mapToInt(Outcome::transfers).sum() / hours,
              outcomes.stream().mapToDouble(Outcome::unavailableMillis).sum() / hours,
              outcomes.stream().mapToInt(Outcome::failures).sum(),
              Arrays.stream(means).boxed().toList(),
              outcomes.stream().map(Outcome::savingError).toList()));
      double[] steps = new double[QUANTILE_STEPS + 1];
      Arrays.setAll(steps, i -> quantile(sorted, i / (double) QUANTILE_STEPS));
      quantiles.put(strategy, steps);
    }
    return new CellResult(cell, rows, quantiles, timeline);
  }

  /** Returns the results of all strategies but "native". */
  List<ResultRow> compared() {
    return rows.subList(1, rows.size());
  }

  /** Returns half the width of the confidence interval of a gain, or 0 if it is unknown. */
  double spreadPercent(ResultRow row) {
    double spread = 100 * row.ci95Ms() / rows.get(0).meanMs();
    return Double.isFinite(spread) ? spread : 0;
  }

  private static double[] means(List<Map<String, Outcome>> trials, String strategy) {
    return trials.stream().mapToDouble(trial -> trial.get(strategy).mean()).toArray();
  }

  /**
   * Returns the differences between a strategy and "native". For "native" itself, it returns the
   * means.
   */
  private static double[] differencesFromNative(
      List<Map<String, Outcome>> trials, String strategy) {
    double[] values = samples(trials, strategy);
    if (!strategy.equals(Trial.NATIVE)) {
      double[] references = samples(trials, Trial.NATIVE);
      Arrays.setAll(values, i -> values[i] - references[i]);
    }
    return DoubleStream.of(values).filter(Double::isFinite).toArray();
  }

  /**
   * Returns the mean delay of each seed. With only one seed, it returns the mean delay of each
   * interval between two injections.
   */
  private static double[] samples(List<Map<String, Outcome>> trials, String strategy) {
    return trials.size() > 1
        ? means(trials, strategy)
        : trials.get(0).get(strategy).intervalMeansMillis().clone();
  }

  /**
   * Returns half the width of the 95 % confidence interval of the mean (Student's t), or NaN for
   * fewer than two values.
   */
  static double halfWidth(double[] values) {
    int degrees = values.length - 1;
    return degrees < 1
        ? Double.NaN
        : new TDistribution(degrees).inverseCumulativeProbability(0.975)
            * Math.sqrt(StatUtils.variance(values) / values.length);
  }

  /** Returns a quantile of sorted values, or NaN if there are none. */
  static double quantile(double[] sorted, double share) {
    return sorted.length == 0
        ? Double.NaN
        : sorted[(int) Math.min(sorted.length - 1, Math.floor(share * sorted.length))];
  }
}
