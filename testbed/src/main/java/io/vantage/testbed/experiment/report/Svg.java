package io.vantage.testbed.experiment.report;

import com.google.common.xml.XmlEscapers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds an SVG drawing with a white background. Coordinates are in pixels. */
final class Svg {
  private static final String GRID = "#dddddd";
  private static final double ROW = 18;
  private static final double TITLE_HEIGHT = 30;

  private final double width;
  private final double height;
  private final StringBuilder text = new StringBuilder();

  /** Creates a drawing of the given size, with its title in the top 30 pixels. */
  Svg(double width, double height, String title) {
    this.width = width;
    this.height = height;
    add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$.0f\" height=\"%2$.0f\""
            + " viewBox=\"0 0 %1$.0f %2$.0f\" font-family=\"sans-serif\" font-size=\"12\">%n"
            + "<title>%3$s</title>%n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n",
        width, height, escaped(title));
    heading(8, 18, title);
  }

  /** Arranges drawings of equal size in rows. */
  static Svg grid(String title, int columns, List<Svg> panels) {
    Svg first = panels.get(0);
    int rows = (panels.size() + columns - 1) / columns;
    Svg grid = new Svg(columns * first.width, TITLE_HEIGHT + rows * first.height, title);
    for (int i = 0; i < panels.size(); i++) {
      int row = i / columns;
      grid.add(
          "<g transform=\"translate(%.0f %.0f)\">%s</g>%n",
          i % columns * first.width, TITLE_HEIGHT + row * first.height, panels.get(i).finish());
    }
    return grid;
  }

  private void add(String format, Object... arguments) {
    text.append(String.format(Locale.ROOT, format, arguments));
  }

  /** Adds a filled rectangle, with the hint as its tooltip. */
  void box(double x, double y, double boxWidth, double boxHeight, String colour, String hint) {
    add(
        "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"><title>%s</title>"
            + "</rect>%n",
        x, y, boxWidth, boxHeight, colour, escaped(hint));
  }

  /** Adds the outline of a rectangle. */
  void frame(double x, double y, double frameWidth, double frameHeight, String colour) {
    add(
        "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"6\" fill=\"none\" stroke=\"%s\"/>%n",
        x, y, frameWidth, frameHeight, colour);
  }

  /** Adds a filled circle. */
  void dot(double x, double y, double radius, String colour) {
    add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"%.1f\" fill=\"%s\"/>%n", x, y, radius, colour);
  }

  /** Adds a straight line. */
  void line(double x1, double y1, double x2, double y2, String colour) {
    add(
        "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\"/>%n",
        x1, y1, x2, y2, colour);
  }

  /** Adds the curve of a strategy through the points, which are in SVG syntax. */
  private void curve(String points, String strategy) {
    LineStyle style = LineStyle.of(strategy);
    add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"1.6\""
            + " stroke-dasharray=\"%s\"><title>%s</title></polyline>%n",
        points, style.colour(), style.dash(), escaped(strategy));
  }

  /**
   * Adds text.
   *
   * @param anchor "start", "middle" or "end"
   */
  void text(double x, double y, String anchor, String words) {
    add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, escaped(words));
  }

  /** Adds bold text. */
  void heading(double x, double y, String words) {
    add("<text x=\"%.1f\" y=\"%.1f\" font-weight=\"bold\">%s</text>%n", x, y, escaped(words));
  }

  /** Adds a horizontal axis with grid lines, numbers and a label below. */
  void xAxis(Axis axis, double top, double bottom, String label) {
    for (double tick : axis.ticks()) {
      line(axis.at(tick), top, axis.at(tick), bottom, GRID);
      text(axis.at(tick), bottom + 16, "middle", Axis.label(tick));
    }
    text((axis.from() + axis.to()) / 2, bottom + 34, "middle", label);
  }

  /** Adds a vertical axis with grid lines, numbers and a label above. */
  void yAxis(Axis axis, double left, double right, String label) {
    for (double tick : axis.ticks()) {
      line(left, axis.at(tick), right, axis.at(tick), GRID);
      text(left - 6, axis.at(tick) + 4, "end", Axis.label(tick));
    }
    text(left, axis.to() - 8, "start", label);
  }

  /**
   * Adds a plot with both axes, one curve for each strategy, and a legend on the right.
   *
   * @param curves the points as pairs of x and y. Points that are not finite are omitted.
   */
  void plot(
      Axis xAxis, String xLabel, Axis yAxis, String yLabel, Map<String, List<double[]>> curves) {
    xAxis(xAxis, yAxis.to(), yAxis.from(), xLabel);
    yAxis(yAxis, xAxis.from(), xAxis.to(), yLabel);
    double x = xAxis.to() + 10;
    double y = yAxis.to() + 8;
    for (Map.Entry<String, List<double[]>> each : curves.entrySet()) {
      String points =
          each.getValue().stream()
              .filter(point -> Double.isFinite(point[0]) && Double.isFinite(point[1]))
              .map(point -> point(xAxis.at(point[0]), yAxis.at(point[1])))
              .collect(Collectors.joining(" "));
      curve(points, each.getKey());
      curve(point(x, y) + " " + point(x + 34, y), each.getKey());
      text(x + 40, y + 4, "start", each.getKey());
      y += ROW;
    }
  }

  private static String point(double x, double y) {
    return String.format(Locale.ROOT, "%.1f,%.1f", x, y);
  }

  /** Returns the drawing as an SVG element. */
  String finish() {
    return text + "</svg>\n";
  }

  /** Escapes text for markup. */
  static String escaped(String words) {
    return XmlEscapers.xmlContentEscaper().escape(words);
  }
}
