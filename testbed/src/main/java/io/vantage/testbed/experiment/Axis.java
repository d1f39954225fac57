package io.vantage.testbed.experiment;

import java.util.Arrays;
import java.util.Locale;

/**
 * An axis of a chart, which maps values to pixels.
 *
 * @param from the position of the smallest value, in pixels
 * @param to the position of the largest value, in pixels
 */
record Axis(double min, double max, double from, double to) {
  private static final double PIXELS_PER_TICK = 50;

  /** Widens an empty range, so that equal values can be drawn too. */
  Axis {
    if (!(max > min)) {
      max = min + 1;
    }
  }

  /** Returns the position of a value. */
  double at(double value) {
    return from + (to - from) * (value - min) / (max - min);
  }

  /** Returns the values for the tick marks, which are round numbers within the range. */
  double[] ticks() {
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
