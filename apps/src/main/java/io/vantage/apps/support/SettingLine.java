package io.vantage.apps.support;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.northbound.InvalidSettingException.checkSetting;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Spelling;
import io.vantage.network.names.PortRef;
import io.vantage.northbound.InvalidSettingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A parsed line of an app's settings. Settings such as the access list are lists of strings, and
 * each string is called a line. A line consists of key-value pairs and plain words. For example,
 * {@code deny src=10.0.0.1 proto=tcp} has the word {@code deny} and two pairs.
 */
public record SettingLine(List<String> words, Map<String, String> values) {
  private static final int MAX_PORT = 0xffff;

  public SettingLine {
    words = List.copyOf(words);
    values = Map.copyOf(values);
  }

  /**
   * Parses a line.
   *
   * @param keys allowed keys, each at most once
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  public static SettingLine parse(String text, Set<String> keys) {
    List<String> words = new ArrayList<>();
    Map<String, String> values = new LinkedHashMap<>();
    for (String part : text.strip().split("\\s+")) {
      int equals = part.indexOf('=');
      String key = equals < 0 ? "" : part.substring(0, equals);
      if (equals < 0) {
        words.add(part);
      } else if (key.isEmpty()) {
        throw new IllegalArgumentException("write KEY=VALUE without spaces around the =");
      } else if (!keys.contains(key)) {
        throw new IllegalArgumentException(
            "unknown key '" + key + "'" + Spelling.hint(key, new TreeSet<>(keys)));
      } else if (values.put(key, withoutNames(part.substring(equals + 1))) != null) {
        throw new IllegalArgumentException(key + " is given twice");
      }
    }
    return new SettingLine(words, values);
  }

  /**
   * A stored value may have the form {@code web@10.0.0.3}, in which the name only helps the reader.
   */
  private static String withoutNames(String value) {
    return value.replaceAll("(?<![^,])[^,@]*+@", "");
  }

  /**
   * Parses all lines of a setting.
   *
   * @param setting name of the setting, for errors
   * @param max maximum number of lines
   * @throws IllegalArgumentException if a line is invalid. The message names the setting and quotes
   *     the line
   */
  public static <T> List<T> parseAll(
      String setting, List<String> lines, int max, Function<String, T> parser) {
    checkSetting(lines != null, setting, "must be a list of strings");
    checkSetting(lines.size() <= max, setting, "at most %s lines, not %s", max, lines.size());
    List<T> parsed = new ArrayList<>();
    for (String line : lines) {
      String position = setting + "[" + parsed.size() + "]";
      checkSetting(line != null, position, "must be a string");
      try {
        parsed.add(parser.apply(line));
      } catch (IllegalArgumentException e) {
        throw new InvalidSettingException(position, "'" + line + "': " + e.getMessage(), e);
      }
    }
    return List.copyOf(parsed);
  }

  public Optional<String> value(String key) {
    return Optional.ofNullable(values.get(key));
  }

  /**
   * Returns the parsed value of a key, if the line has the key.
   *
   * @throws IllegalArgumentException if the parser rejects the value. The message names the key
   */
  public <T> Optional<T> value(String key, Function<String, T> parser) {
    try {
      return value(key).map(parser);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns a whole number.
   *
   * @throws IllegalArgumentException if the value is not a whole number or out of range
   */
  public Optional<Integer> number(String key, int min, int max) {
    String errorMessage = key + " must be a whole number from " + min + " to " + max + ", not ";
    return value(key).map(value -> number(value, min, max, errorMessage + value));
  }

  /**
   * Parses a whole number.
   *
   * @throws IllegalArgumentException with the given message if the value is not a whole number or
   *     out of range
   */
  public static int number(String value, int min, int max, String errorMessage) {
    return SettingLine.<Integer>parse(
        value, Integer::valueOf, number -> number >= min && number <= max, errorMessage);
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException with the given message if the parser rejects the value, or the
   *     value is not allowed
   */
  public static <T> T parse(
      String value, Function<String, T> parser, Predicate<T> isAllowed, String errorMessage) {
    try {
      T parsed = parser.apply(value);
      if (isAllowed.test(parsed)) {
        return parsed;
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(errorMessage, e);
    }
    throw new IllegalArgumentException(errorMessage);
  }

  /** Rejects a number that is out of range. */
  public static void requireWithin(String setting, int value, int min, int max) {
    checkSetting(
        value >= min && value <= max, setting, "must be from %s to %s, got %s", min, max, value);
  }

  /**
   * Returns the end of an error message that suggests a similar word, or an empty string if there
   * is none.
   */
  public static String hint(String word, Collection<String> known) {
    return Spelling.closest(word, known).map(near -> ". Did you mean " + near + "?").orElse("");
  }

  /** Returns a supplier of the exception for a required key that is missing. */
  public static Supplier<IllegalArgumentException> missing(String key) {
    return () -> new IllegalArgumentException(key + " is missing");
  }

  /** Checks that the line has only key-value pairs and no words, and returns it. */
  public SettingLine requireOnlyKeyValuePairs() {
    if (!words.isEmpty()) {
      throw new IllegalArgumentException(
          "'" + words.get(0) + "' is not KEY=VALUE, the only form allowed here");
    }
    return this;
  }

  /** Returns the parsed items of a comma-separated value, or none if the line lacks the key. */
  public <T> Set<T> set(String key, Function<String, T> parser) {
    return this.<Set<T>>value(
            key,
            all ->
                Arrays.stream(all.split(",", -1))
                    .map(parser)
                    .collect(Collectors.toUnmodifiableSet()))
        .orElse(Set.of());
  }

  /** Parses a switch's port with its number or name, such as {@code 1/3} or {@code 1/s1-eth3}. */
  public static PortRef parsePortRef(String text) {
    int slash = text.indexOf('/');
    return slash >= 0 && PortRef.isName(text.substring(slash + 1))
        ? new PortRef(DatapathId.parse(text.substring(0, slash)), text.substring(slash + 1))
        : PortRef.byNumber(parsePort(text));
  }

  /** Parses a switch's port, such as {@code 1/3}. */
  public static ConnectPoint parsePort(String text) {
    int slash = text.indexOf('/');
    String number = text.substring(slash + 1);
    checkArgument(
        slash >= 0 && number.matches("[1-9]\\d{0,4}") && Integer.parseInt(number) <= MAX_PORT,
        "'%s' is not a port. Use SWITCH/PORT, such as 1/3, with a port number up to %s",
        text,
        MAX_PORT);
    return new ConnectPoint(DatapathId.parse(text.substring(0, slash)), Integer.parseInt(number));
  }
}
