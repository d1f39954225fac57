package io.vantage.testbed.experiment;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Draws the charts of a report. */
final class Charts {
  // The layout of the chart of gains, in pixels.
  private static final double LEFT = 150;
  private static final double RIGHT = 670;
  private static final double TOP = 34;
  private static final double HEADING_HEIGHT = 26;
  private static final double ROW_HEIGHT = 20;
  private static final double BAR_HEIGHT = 14;

  /** The share of the requests that a chart of delays shows. */
  private static final double SHOWN_FRACTION = 0.99;

  private Charts() {}

  /**
   * Returns all charts by title: one with the gains for each network, and two for each {@link
   * Cell}.
   */
  static Map<String, String> of(List<CellResult> results) {
    Map<String, String> charts = new LinkedHashMap<>();
    Multimaps.index(results, result -> result.cell().topology())
        .asMap()
        .forEach((name, ofNetwork) -> charts.put("gains " + name, gains(name, ofNetwork)));
    for (CellResult result : results) {
      String title = result.cell().title();
      charts.put("ecdf " + title, delays(result));
      result.timeline().ifPresent(drawing -> charts.put("timeline " + title, drawing));
    }
    return charts;
  }

  /** Draws the cumulative distribution of the delays, with one curve for each strategy. */
  private static String delays(CellResult result) {
    double max =
        result.quantiles().values().stream()
            .mapToDouble(values -> values[(int) (SHOWN_FRACTION * (values.length - 1))])
            .max()
            .orElse(1);
    Map<String, List<double[]>> curves =
        Maps.transformValues(
            result.quantiles(),
            values ->
                IntStream.range(0, values.length)
                    .filter(i -> values[i] <= max)
                    .mapToObj(i -> new double[] {values[i], 100 * i / (values.length - 1.0)})
                    .toList());
    Svg svg = new Svg(810, 404, result.cell().title());
    svg.plot(
        new Axis(0, max, 60, 620),
        "delay in ms",
        new Axis(0, 100, 360, 50),
        "requests answered, in %",
        curves);
    return svg.finish();
  }

  /** Draws the gain of each strategy in each cell as a bar with its 95 % confidence interval. */
  private static String gains(String network, Collection<CellResult> results) {
    double min = 0;
    double max = 0;
    double bottom = TOP;
    for (CellResult result : results) {
      bottom += HEADING_HEIGHT + ROW_HEIGHT * result.compared().size();
      for (ResultRow row : result.compared()) {
        min = Math.min(min, row.gainPercent() - result.spreadPercent(row));
        max = Math.max(max, row.gainPercent() + result.spreadPercent(row));
      }
    }
    String title = network + ": reduction of mean delay compared with native";
    Svg svg = new Svg(RIGHT + 110, bottom + 44, title);
    Axis axis = new Axis(min, max, LEFT, RIGHT);
    svg.xAxis(axis, TOP, bottom, "gain in %, with 95 % intervals");
    svg.line(axis.at(0), TOP, axis.at(0), bottom, "#000000");
    double y = TOP;
    for (CellResult result : results) {
      Cell cell = result.cell();
      svg.heading(8, y + 18, cell.scenario() + ", " + cell.replicas() + " replicas");
      y += HEADING_HEIGHT;
      for (ResultRow row : result.compared()) {
        gain(svg, axis, row, result.spreadPercent(row), y);
        y += ROW_HEIGHT;
      }
    }
    return svg.finish();
  }

  private static void gain(Svg svg, Axis axis, ResultRow row, double spread, double y) {
    double gain = row.gainPercent();
    double from = axis.at(Math.min(0, gain));
    double to = axis.at(Math.max(0, gain));
    double low = axis.at(gain - spread);
    double high = axis.at(gain + spread);
    double middle = y + 1 + BAR_HEIGHT / 2;
    String number = String.format(Locale.ROOT, "%.1f ± %.1f", gain, spread);
    svg.text(LEFT - 8, y + 12, "end", row.strategy());
    svg.box(from, y + 1, to - from, BAR_HEIGHT, LineStyle.of(row.strategy()).colour(), number);
    svg.line(low, middle, high, middle, "#000000");
    svg.line(low, middle - 4, low, middle + 4, "#000000");
    svg.line(high, middle - 4, high, middle + 4, "#000000");
    svg.text(Math.max(to, high) + 6, y + 12, "start", number);
  }
}
