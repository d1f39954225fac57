package io.vantage.testbed.experiment.report;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * An axis of a chart, which maps values to pixels.
 *
 * @param from the position of the smallest value, in pixels
 * @param to the position of the largest value, in pixels
 */
record Axis(double min, double max, double from, double to, boolean logarithmic) {
  private static final double PIXELS_PER_TICK = 50;
  private static final double MAX_LINEAR_RATIO = 12;

  /** Widens an empty range, so that equal values can be drawn too. */
  Axis {
    if (!(max > min)) {
      max = min + 1;
    }
  }

  Axis(double min, double max, double from, double to) {
    this(min, max, from, to, false);
  }

  /**
   * Returns an axis for positive values. It is logarithmic if a few large values would hide the
   * typical ones.
   */
  static Axis fitting(DoubleStream values, double from, double to) {
    double[] sorted = values.filter(Double::isFinite).sorted().toArray();
    double max = sorted.length == 0 ? 1 : sorted[sorted.length - 1];
    double typical = sorted.length == 0 ? 0 : sorted[sorted.length / 3];
    return typical > 0 && max > MAX_LINEAR_RATIO * typical
        ? new Axis(
            Math.pow(10, Math.floor(Math.log10(Math.max(sorted[0], typical / 10)))),
            max,
            from,
            to,
            true)
        : new Axis(0, max, from, to);
  }

  /** Returns the position of a value. */
  double at(double value) {
    return from
        + (to - from)
            * (logarithmic
                ? Math.log(Math.max(value, min) / min) / Math.log(max / min)
                : (value - min) / (max - min));
  }

  /** Returns the values for the tick marks, which are round numbers within the range. */
  double[] ticks() {
    if (logarithmic) {
      return DoubleStream.iterate(min, tick -> tick <= max, tick -> 10 * tick).toArray();
    }
    double step = step((max - min) * PIXELS_PER_TICK / Math.abs(to - from));
    double first = Math.ceil(min / step - 1e-9);
    double[] ticks = new double[(int) (Math.floor(max / step + 1e-9) - first) + 1];
    Arrays.setAll(ticks, i -> (first + i) * step);
    return ticks;
  }

  /** Rounds a step up to 1, 2 or 5 times a power of ten. */
  private static double step(double atLeast) {
    double power = Math.pow(10, Math.floor(Math.log10(atLeast)));
    double mantissa = atLeast / power;
    return power * (mantissa > 5 ? 10 : mantissa > 2 ? 5 : mantissa > 1 ? 2 : 1);
  }

  static String label(double tick) {
    String text = String.format(Locale.ROOT, "%.6f", tick).replaceAll("\\.?0+$", "");
    return text.equals("-0") ? "0" : text;
  }
}
