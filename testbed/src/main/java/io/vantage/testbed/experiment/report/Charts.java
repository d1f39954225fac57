package io.vantage.testbed.experiment.report;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.ExperimentResult.Row;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Draws the kinds of charts that reports share. All have the same size, so that they fit into a
 * {@link Svg#grid}.
 */
final class Charts {
  static final double LEFT = 50;
  static final double RIGHT = 370;
  static final double TOP = 50;
  static final double BOTTOM = 250;

  /** A distribution is drawn with this many points, up to its 99th percentile. */
  private static final int STEPS = 100;

  /**
   * A bar.
   *
   * @param spread half the width of its confidence interval, or NaN
   */
  record Bar(double value, double spread) {}

  private Charts() {}

  static Svg panel(String title) {
    return new Svg(RIGHT + 130, BOTTOM + 46, title);
  }

  /**
   * Draws the cumulative distribution of the response times, with one curve for each of the named
   * strategies.
   */
  static Svg distribution(ExperimentResult result, List<String> names) {
    Map<String, List<double[]>> curves =
        Maps.toMap(
            names,
            name -> {
              double[] sorted = result.sortedDelays(name);
              return IntStream.range(0, STEPS)
                  .mapToObj(i ->
                      new double[] {
                        ExperimentResult.quantile(sorted, i / (double) STEPS), 100.0 * i / STEPS
                      })
                  .toList();
            });
    Svg svg = panel(result.experiment().title());
    svg.plot(
        Axis.fitting(coordinates(curves, 0), LEFT, RIGHT),
        "response time in ms",
        new Axis(0, 100, BOTTOM, TOP),
        "requests answered, in %",
        curves);
    return svg;
  }

  /** Returns the x (0) or y (1) of all points. */
  static DoubleStream coordinates(Map<String, List<double[]>> curves, int index) {
    return curves.values().stream().flatMap(List::stream).mapToDouble(point -> point[index]);
  }

  /**
   * Draws groups of bars.
   *
   * @param groups the bars by the names of the group and of the series. Every group has the same
   *     series.
   */
  static Svg bars(String title, String label, Map<String, Map<String, Bar>> groups) {
    Svg svg = panel(title);
    double max =
        groups.values().stream()
            .flatMap(bars -> bars.values().stream())
            .mapToDouble(bar -> bar.value + (Double.isNaN(bar.spread) ? 0 : bar.spread))
            .max()
            .orElse(1);
    Axis axis = new Axis(0, max, BOTTOM, TOP);
    svg.yAxis(axis, LEFT, RIGHT, label);
    List<String> series = List.copyOf(groups.values().iterator().next().keySet());
    double groupWidth = (RIGHT - LEFT) / groups.size();
    double barWidth = groupWidth / (series.size() + 1);
    double left = LEFT;
    for (Map.Entry<String, Map<String, Bar>> group : groups.entrySet()) {
      for (int i = 0; i < series.size(); i++) {
        Bar bar = group.getValue().get(series.get(i));
        double middle = left + (i + 1) * barWidth;
        svg.box(
            middle - barWidth / 2,
            axis.at(bar.value),
            barWidth - 1,
            BOTTOM - axis.at(bar.value),
            LineStyle.colour(i),
            String.format(Locale.ROOT, "%s: %.1f", series.get(i), bar.value));
        if (!Double.isNaN(bar.spread)) {
          svg.line(
              middle,
              axis.at(Math.max(0, bar.value - bar.spread)),
              middle,
              axis.at(bar.value + bar.spread),
              "#000000");
        }
      }
      svg.text(left + groupWidth / 2, BOTTOM + 16, "middle", group.getKey());
      left += groupWidth;
    }
    for (int i = 0; i < series.size(); i++) {
      svg.box(RIGHT + 10, TOP + 18 * i, 12, 12, LineStyle.colour(i), series.get(i));
      svg.text(RIGHT + 28, TOP + 18 * i + 11, "start", series.get(i));
    }
    return svg;
  }

  /**
   * Draws one dot for each network, in one panel for each strategy, scenario and number of
   * replicas. All panels have the same axes.
   */
  static Svg gainByDiameter(List<Row> all) {
    List<Row> rows =
        all.stream().filter(row -> !Experiment.BASELINES.contains(row.strategy())).toList();
    DoubleSummaryStatistics gains = rows.stream().mapToDouble(Row::gainPercent).summaryStatistics();
    Axis x = Axis.fitting(rows.stream().mapToDouble(Row::diameterMs), LEFT, RIGHT + 110);
    Axis y = new Axis(Math.min(0, gains.getMin()), Math.max(0, gains.getMax()), BOTTOM, TOP);
    List<Svg> panels = new ArrayList<>();
    Multimaps.index(
            rows,
            row ->
                "%s against %s, %d replicas, %s"
                    .formatted(row.strategy(), row.reference(), row.replicas(), row.scenario()))
        .asMap()
        .forEach((title, group) -> {
          Svg svg = panel(title);
          svg.plot(x, "diameter of the network in ms, one-way", y, "gain in %", Map.of());
          group.forEach(row ->
              svg.dot(
                  x.at(row.diameterMs()),
                  y.at(row.gainPercent()),
                  3,
                  LineStyle.of(row.strategy()).colour()));
          panels.add(svg);
        });
    return Svg.grid(
        "The reduction of the mean response time in each network",
        Math.min(2, panels.size()),
        panels);
  }
}
