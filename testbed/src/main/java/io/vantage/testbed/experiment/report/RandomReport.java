package io.vantage.testbed.experiment.report;

import com.google.common.base.Joiner;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Streams;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.run.ExperimentResult.Row;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.apache.commons.math3.util.MathArrays;

/**
 * Compares one strategy with the baselines over many experiments. Each experiment has the same
 * weight, however slow its network is.
 */
public final class RandomReport {
  private static final double MEAN_TOLERANCE = 1.02;
  private static final double TAIL_TOLERANCE = 1.2;

  private final String strategy;
  private final ListMultimap<String, Row> rows;

  /** Creates the report from the rows of all experiments. */
  public RandomReport(String strategy, List<Row> rows) {
    this.strategy = strategy;
    this.rows = Multimaps.index(rows, Row::strategy);
  }

  /** Returns the overall gains, and the seeds of the experiments in which the strategy has lost. */
  public String summary() {
    return String.format(
        Locale.ROOT,
"""
%s in %d random experiments
  mean response time, as a share of nearest's:     %.1f %%
  mean response time, as a share of best-fixed's:  %.1f %%
  mean over 2 %% longer than nearest's:             %s
  99th percentile over 20 %% longer than nearest's: %s
  moves in one run:                                %.1f
The shares are geometric means over the experiments.\
""",
        strategy,
        rows.get(strategy).size(),
        100 * StatUtils.geometricMean(ratios(Experiment.NEAREST, Row::meanMs)),
        100 * StatUtils.geometricMean(ratios(Experiment.BEST_FIXED, Row::meanMs)),
        losses(Row::meanMs, MEAN_TOLERANCE),
        losses(Row::p99Ms, TAIL_TOLERANCE),
        rows.get(strategy).stream().mapToDouble(Row::moves).average().orElseThrow());
  }

  private String losses(ToDoubleFunction<Row> figure, double tolerance) {
    double[] ratios = ratios(Experiment.NEAREST, figure);
    List<Long> seeds =
        IntStream.range(0, ratios.length)
            .filter(i -> ratios[i] > tolerance)
            .mapToObj(i -> rows.get(strategy).get(i).seeds().get(0))
            .toList();
    return seeds.isEmpty() ? "0" : seeds.size() + ", with the seeds " + Joiner.on(", ").join(seeds);
  }

  /** Returns an SVG chart of the ratios to both baselines. */
  public String chart() {
    return Svg.grid(
            strategy + " in random experiments: below 100 %, it is faster than the baseline",
            2,
            List.of(panel("mean response time", Row::meanMs), panel("99th percentile", Row::p99Ms)))
        .finish();
  }

  private Svg panel(String title, ToDoubleFunction<Row> figure) {
    Map<String, List<double[]>> curves =
        Maps.toMap(
            List.of(Experiment.NEAREST, Experiment.BEST_FIXED),
            baseline ->
                Streams.mapWithIndex(
                        Arrays.stream(ratios(baseline, figure)).sorted(),
                        (ratio, rank) -> new double[] {rank + 1.0, Math.min(200, 100 * ratio)})
                    .toList());
    Svg svg = Charts.panel(title);
    svg.plot(
        new Axis(0, rows.get(strategy).size(), Charts.LEFT, Charts.RIGHT),
        "experiments, from the best to the worst",
        new Axis(0, 200, Charts.BOTTOM, Charts.TOP),
        "% of the baseline, cut off at 200",
        curves);
    return svg;
  }

  private double[] ratios(String baseline, ToDoubleFunction<Row> figure) {
    return MathArrays.ebeDivide(
        rows.get(strategy).stream().mapToDouble(figure).toArray(),
        rows.get(baseline).stream().mapToDouble(figure).toArray());
  }
}
