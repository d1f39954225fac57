package io.vantage.testbed.experiment.report;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.run.Run.LeaderPeriod;
import io.vantage.testbed.experiment.run.Trial;
import io.vantage.testbed.topology.Sites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Draws the run of a strategy over time: the injections, the leaders, and the response times beside
 * those of the reference.
 */
final class Timeline {
  private static final double LEFT = 130;
  private static final double RIGHT = 880;
  private static final double TOP = 36;
  private static final double LANE_HEIGHT = 18;
  private static final double GAP = 30;
  private static final double PLOT_HEIGHT = 170;

  /** A label needs about this many pixels for each letter. */
  private static final double LETTER_WIDTH = 6.5;

  private final Schedule schedule;
  private final Experiment experiment;
  private final Axis time;
  private final Svg svg;

  private Timeline(Trial trial, String strategy) {
    schedule = trial.schedule();
    experiment = schedule.experiment();
    time = new Axis(0, experiment.seconds(), LEFT, RIGHT);
    List<String> lanes =
        schedule.injections().stream().map(this::lane).distinct().sorted().toList();
    double leadersTop = TOP + LANE_HEIGHT * lanes.size() + GAP / 3;
    double plotTop = leadersTop + LANE_HEIGHT * experiment.partitions() + GAP;
    svg =
        new Svg(
            RIGHT + 130,
            plotTop + PLOT_HEIGHT + 44,
            "%s: %s with seed %d".formatted(experiment.title(), strategy, schedule.seed()));
    drawInjections(lanes);
    drawLeaders(trial.strategies().get(strategy).leaderPeriods(), leadersTop);
    Map<String, Trial.Outcome> outcomes = trial.outcomes();
    Map<String, List<double[]>> curves =
        Maps.toMap(
            List.of(experiment.reference(), strategy),
            name -> perSecond(outcomes.get(name).delaysMillis()));
    svg.plot(
        time,
        "seconds",
        Axis.fitting(Charts.coordinates(curves, 1), plotTop + PLOT_HEIGHT, plotTop),
        "mean response time in ms",
        curves);
  }

  static Svg draw(Trial trial, String strategy) {
    return new Timeline(trial, strategy).svg;
  }

  /**
   * Returns one point for each second, with the mean response time of its requests, or NaN if it
   * has none.
   */
  private List<double[]> perSecond(double[] delaysMillis) {
    List<Schedule.Request> requests =
        schedule.requests().subList(schedule.firstMeasured(), schedule.requests().size());
    double[] sums = new double[(int) Math.ceil(experiment.seconds())];
    int[] counts = new int[sums.length];
    for (int i = 0; i < delaysMillis.length; i++) {
      int second = (int) requests.get(i % requests.size()).seconds();
      sums[second] += delaysMillis[i];
      counts[second]++;
    }
    return IntStream.range(0, sums.length)
        .mapToObj(second -> new double[] {second + 0.5, sums[second] / counts[second]})
        .toList();
  }

  private String lane(Injection injection) {
    Sites sites = experiment.sites();
    return switch (injection.kind()) {
      case HOT_SPOT -> "hot spot";
      case SWITCH_FAILURE -> "switch " + sites.label(injection.target());
      case LINK_FAILURE -> "link " + (injection.target() + 1);
      default ->
          "r"
              + (injection.target() + 1)
              + " "
              + sites.label(experiment.replicaSites()[injection.target()]);
    };
  }

  private String label(Injection injection) {
    return switch (injection.kind()) {
      case DELAY -> "+%.0f ms".formatted(injection.value());
      case CPU -> "%.0f %% busy".formatted(100 * injection.value());
      case CPU_LIMIT -> "limit %.0f %%".formatted(100 * injection.value());
      case HOT_SPOT -> experiment.sites().label(injection.target());
      case LOSS -> "%.1f %% loss".formatted(100 * injection.value());
      case SLOW_DISK -> "disk %.0f ms".formatted(injection.value());
      case ISOLATION -> "isolated";
      default -> "failed";
    };
  }

  private void drawInjections(List<String> lanes) {
    for (int lane = 0; lane < lanes.size(); lane++) {
      svg.text(LEFT - 8, TOP + LANE_HEIGHT * lane + 12, "end", lanes.get(lane));
    }
    List<Injection> all = schedule.injections();
    for (int i = 0; i < all.size(); i++) {
      Injection injection = all.get(i);
      double end =
          all.stream()
              .skip(i + 1L)
              .filter(injection::isReplacedBy)
              .mapToDouble(Injection::seconds)
              .findFirst()
              .orElse(experiment.seconds());
      if (injection.disturbs()) {
        drawPeriod(
            injection.seconds(),
            end,
            TOP + LANE_HEIGHT * lanes.indexOf(lane(injection)),
            "#f3d9d2",
            label(injection));
      }
    }
  }

  private void drawLeaders(List<LeaderPeriod> periods, double top) {
    for (int partition = 0; partition < experiment.partitions(); partition++) {
      svg.text(
          LEFT - 8, top + LANE_HEIGHT * partition + 12, "end", "leader of p" + (partition + 1));
    }
    Map<Integer, Double> ends = new HashMap<>();
    for (LeaderPeriod period : Lists.reverse(periods)) {
      double start = Math.max(0, period.seconds());
      double end =
          Objects.requireNonNullElse(ends.put(period.partition(), start), experiment.seconds());
      // The last two digits make the colour translucent, so that its label can be read.
      drawPeriod(
          start,
          end,
          top + LANE_HEIGHT * period.partition(),
          LineStyle.colour(period.replica()) + "70",
          "r" + (period.replica() + 1));
    }
  }

  private void drawPeriod(double start, double end, double top, String colour, String label) {
    double width = Math.max(0, time.at(end) - time.at(start) - 1);
    svg.box(time.at(start), top, width, LANE_HEIGHT - 3, colour, label);
    if (width > LETTER_WIDTH * (label.length() + 1)) {
      svg.text(time.at(start) + 4, top + 12, "start", label);
    }
  }
}
