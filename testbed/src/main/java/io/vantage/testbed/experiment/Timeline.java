package io.vantage.testbed.experiment;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.vantage.testbed.experiment.Run.LeaderPeriod;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws a run over time: its injections, its leaders, and its delays compared with the baseline
 * "native".
 */
final class Timeline {
  private static final String PREFERRED_STRATEGY = "vantage";
  private static final double LEFT = 120;
  private static final double RIGHT = 880;
  private static final double LANE_HEIGHT = 18;
  private static final double GAP = 26;
  private static final double DELAY_PLOT_HEIGHT = 150;

  private final Trial trial;
  private final InjectionTrace trace;
  private final Axis time;
  private final Svg svg;

  private Timeline(Trial trial, String strategy) {
    this.trial = trial;
    this.trace = trial.experiment().trace();
    this.time = new Axis(0, trace.endSeconds(), LEFT, RIGHT);
    Run run = trial.runs().get(strategy);
    String saved =
        Double.isNaN(run.savedPercent())
            ? ""
            : String.format(
                Locale.ROOT,
                " (estimated gain over the first leader: %.0f %%)",
                run.savedPercent());
    String title =
        "%s: %s with the first seed, moves: %d%s"
            .formatted(trial.cell().title(), strategy, run.moves(), saved);
    double leadersTop = 2 * GAP + LANE_HEIGHT * trial.cell().replicas();
    double delaysTop = leadersTop + LANE_HEIGHT * trial.experiment().partitions() + 2 * GAP;
    this.svg = new Svg(RIGHT + 110, delaysTop + DELAY_PLOT_HEIGHT + 44, title);
    drawInjections();
    drawLeaders(run.leaderPeriods(), leadersTop + 8);
    Map<String, List<double[]>> curves =
        ImmutableMap.of(Trial.NATIVE, perSecond(trial.fixed()), strategy, perSecond(List.of(run)));
    double max =
        curves.values().stream()
            .flatMap(List::stream)
            .mapToDouble(point -> point[1])
            .filter(Double::isFinite)
            .max()
            .orElse(1);
    Axis delayAxis = new Axis(0, max, delaysTop + DELAY_PLOT_HEIGHT, delaysTop);
    svg.plot(time, "seconds", delayAxis, "mean delay in ms", curves);
  }

  /** Draws the run of the strategy "vantage", or of the first strategy if that one was not run. */
  static Optional<String> draw(Trial trial) {
    List<String> strategies = trial.cell().strategies();
    return (strategies.contains(PREFERRED_STRATEGY)
            ? Stream.of(PREFERRED_STRATEGY)
            : strategies.stream())
        .findFirst()
        .map(strategy -> new Timeline(trial, strategy).svg.finish());
  }

  /**
   * Returns one point for each second, with the mean delay of its requests, or NaN if it has none.
   */
  private List<double[]> perSecond(List<Run> runs) {
    double[] sums = new double[(int) Math.ceil(trace.endSeconds())];
    int[] counts = new int[sums.length];
    for (int i = 0; i < trial.experiment().requests().size(); i++) {
      int second = (int) (trial.experiment().requests().get(i).atNanos() / 1_000_000_000);
      for (Run run : runs) {
        sums[second] += run.delaysMillis()[i];
        counts[second]++;
      }
    }
    return IntStream.range(0, sums.length)
        .mapToObj(second -> new double[] {second + 0.5, sums[second] / counts[second]})
        .toList();
  }

  private void drawInjections() {
    svg.text(LEFT, 2 * GAP - 8, "start", "injections");
    Cell cell = trial.cell();
    for (int i = 0; i < cell.replicas(); i++) {
      double bottom = 2 * GAP + LANE_HEIGHT * (i + 1) - 2;
      String name = "r" + (i + 1) + " " + cell.sites().label(cell.replicaSites()[i]);
      svg.text(LEFT - 8, bottom - 3, "end", name);
      svg.line(LEFT, bottom, RIGHT, bottom, "#bbbbbb");
    }
    Map<List<Object>, Double> ends = new HashMap<>();
    for (Injection injection : Lists.reverse(trace.injections())) {
      double x = time.at(injection.timeSeconds());
      Double end = ends.put(List.of(injection.kind(), injection.replica()), x);
      if (injection.strength() > 0) {
        double height = (LANE_HEIGHT - 4) * injection.strength() / strongest(injection.kind());
        double top = 2 * GAP + LANE_HEIGHT * (injection.replica() + 1) - 2 - height;
        double width = (end == null ? RIGHT : end) - x;
        String hint = injection.kind() + " " + injection.value();
        svg.box(x, top, width, height, LineStyle.colour(injection.replica()), hint);
      }
    }
  }

  private double strongest(Injection.Kind kind) {
    return trace.injections().stream()
        .filter(injection -> injection.kind() == kind)
        .mapToDouble(Injection::strength)
        .max()
        .orElseThrow();
  }

  private void drawLeaders(List<LeaderPeriod> all, double begin) {
    for (int partition = 0; partition < trial.experiment().partitions(); partition++) {
      svg.text(
          LEFT - 8, begin + LANE_HEIGHT * partition + 12, "end", "leader of p" + (partition + 1));
    }
    Map<Integer, Double> ends = new HashMap<>();
    for (LeaderPeriod period : Lists.reverse(all)) {
      double top = begin + LANE_HEIGHT * period.partition();
      double x = time.at(period.timeSeconds());
      Double end = ends.put(period.partition(), x);
      double width = Math.max(0, (end == null ? RIGHT : end) - x);
      String name = "r" + (period.replica() + 1);
      svg.box(x, top, width, LANE_HEIGHT - 3, LineStyle.colour(period.replica()), name);
      if (width > 22) {
        svg.box(x + 2, top + 1.5, 16, LANE_HEIGHT - 6, "#ffffff", name);
        svg.text(x + 10, top + 12, "middle", name);
      }
    }
  }
}
