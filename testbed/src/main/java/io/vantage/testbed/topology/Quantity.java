package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Doubles;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A property of a link, which files give as a number with an optional unit, such as {@code 5} or
 * {@code 5ms}.
 */
enum Quantity {
  MILLISECONDS(
      "a delay of up to 10 s, such as 5ms", 1e4, Map.of("", 1.0, "us", 1e-3, "ms", 1.0, "s", 1e3)),
  KILOMETRES("a length such as 120km", 1e6, Map.of("", 1.0, "m", 1e-3, "km", 1.0)),
  MEGABITS_PER_SECOND(
      "a bandwidth such as 100Mbps",
      Double.MAX_VALUE,
      Map.of(
          "", 1.0, "bps", 1e-6, "kbps", 1e-3, "mbps", 1.0, "gbps", 1e3, "k", 1e-3, "m", 1.0, "g",
          1e3));

  private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(.*[\\d.]) *([a-z]*)");

  private final String description;
  private final double max;
  private final ImmutableMap<String, Double> units;

  Quantity(String description, double max, Map<String, Double> units) {
    this.description = description;
    this.max = max;
    this.units = ImmutableMap.copyOf(units);
  }

  /**
   * Returns the value of a text in this quantity's unit.
   *
   * @throws IllegalArgumentException if the text has another form, or the value is out of range
   */
  double parse(String text) {
    Matcher parts =
        NUMBER_AND_UNIT.matcher(
            text.toLowerCase(Locale.ROOT).replaceFirst("b(it)?/s$|bit$", "bps"));
    Double number = parts.matches() ? Doubles.tryParse(parts.group(1)) : null;
    double value =
        number == null ? Double.NaN : number * units.getOrDefault(parts.group(2), Double.NaN);
    checkArgument(value >= 0 && value <= max, "'%s' is not %s", text, description);
    return value;
  }
}
