package io.vantage.testbed.experiment.plan;

import com.google.common.collect.Maps;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value in an experiment file, which knows where it was written. Each method throws an {@link
 * IllegalArgumentException} with the file and the line if the value is invalid.
 */
record FileValue(String key, ConfigValue value) {
  /** Returns the entries of an object by their keys, which must be among the known ones. */
  Map<String, FileValue> fields(Collection<String> known) {
    check(value instanceof ConfigObject, "must be an object in braces");
    Map<String, FileValue> fields = Maps.transformEntries((ConfigObject) value, FileValue::new);
    fields
        .values()
        .forEach(field ->
            field.check(
                known.contains(field.key),
                "is not a key here. Use one of " + String.join(", ", new TreeSet<>(known))));
    return fields;
  }

  boolean isDefault() {
    return value.origin().resource() != null;
  }

  boolean isOption() {
    return !isDefault() && value.origin().filename() == null;
  }

  boolean isList() {
    return value instanceof ConfigList;
  }

  /** Returns the elements of a list. A single value counts as a list of one. */
  List<FileValue> list() {
    return value instanceof ConfigList list
        ? list.stream().map(each -> new FileValue(key, each)).toList()
        : List.of(this);
  }

  /** Returns the distinct elements of a list that must not be empty. */
  <T> List<T> choices(Function<FileValue, T> reader) {
    check(!list().isEmpty(), "must not be empty");
    return list().stream().map(reader).distinct().toList();
  }

  boolean is(String word) {
    return word.equals(value.unwrapped());
  }

  String text() {
    check(
        !isList() && !(value instanceof ConfigObject) && value.unwrapped() != null,
        "must be a single value");
    return value.unwrapped().toString();
  }

  /** Returns the choice whose {@code toString} is this value. */
  <T> T oneOf(List<T> choices) {
    List<String> names = choices.stream().map(String::valueOf).toList();
    check(
        names.contains(text()),
        "must be one of %s, not '%s'".formatted(String.join(", ", names), text()));
    return choices.get(names.indexOf(text()));
  }

  long wholeNumber(long min, long max) {
    Long number = Longs.tryParse(text());
    check(
        number != null && number >= min && number <= max,
        "must be a whole number from %d to %d, not '%s'".formatted(min, max, text()));
    return number;
  }

  /** Returns a percentage such as {@code 80%} as a share from 0 to 1. */
  double share(int minPercent, int maxPercent) {
    Double percent = Doubles.tryParse(text().replaceFirst(" ?%$", ""));
    check(
        text().endsWith("%") && percent != null && percent >= minPercent && percent <= maxPercent,
        "must be a percentage from %d%% to %d%%, not '%s'"
            .formatted(minPercent, maxPercent, text()));
    return percent / 100;
  }

  /**
   * Returns a time such as {@code 30ms} in seconds. The unit is required, because a bare number is
   * easily misread.
   */
  double seconds(double min, double max) {
    Matcher time =
        Pattern.compile("(\\d+(?:\\.\\d+)?) ?(us|ms|s|m|min)")
            .matcher(text().equals("0") ? "0s" : text());
    check(
        time.matches(),
        "must be a time with a unit, such as 30ms, 5s or 2min, not '%s'".formatted(text()));
    double seconds =
        Double.parseDouble(time.group(1))
            / Map.of("us", 1e6, "ms", 1e3, "s", 1.0).getOrDefault(time.group(2), 1 / 60.0);
    check(
        seconds >= min && seconds <= max,
        "must be from %s s to %s s, not %s".formatted(min, max, text()).replace(".0 s", " s"));
    return seconds;
  }

  /**
   * Returns the file that this value names. A relative path begins at the folder of the experiment
   * file.
   */
  Path path() {
    return Optional.ofNullable(value.origin().filename())
        .map(file -> Path.of(file).resolveSibling(text()))
        .orElse(Path.of(text()));
  }

  /**
   * Computes something from this value, and adds the line to the message of an {@link
   * IllegalArgumentException}.
   */
  <T> T locate(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (IllegalArgumentException e) {
      throw e instanceof LocatedException
          ? e
          : new LocatedException(where() + ": " + e.getMessage(), e);
    }
  }

  void check(boolean condition, String rule) {
    if (!condition) {
      throw new LocatedException("%s: %s %s".formatted(where(), key, rule), null);
    }
  }

  private String where() {
    ConfigOrigin origin = value.origin();
    return origin.filename() != null
        ? origin.filename() + ", line " + origin.lineNumber()
        : isDefault() ? "the defaults" : origin.description();
  }

  /** An error whose message already names the line. */
  private static final class LocatedException extends IllegalArgumentException {
    LocatedException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
