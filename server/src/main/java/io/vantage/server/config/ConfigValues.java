package io.vantage.server.config;

import com.google.common.collect.Maps;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.vantage.model.Spelling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads and validates the values in one section of a configuration. It collects problems instead of
 * throwing exceptions, so that the user sees all of them at once. For an invalid value, it returns
 * a placeholder. The placeholder is never used, because the whole configuration is then rejected.
 * This class is not thread-safe.
 *
 * @param prefix the prefix of the section's keys, for example {@code vantage.}
 * @param problems receives every problem that is found
 */
record ConfigValues(Config config, String prefix, List<ConfigProblem> problems) {
  /**
   * Returns the values of a nested section.
   *
   * @throws ConfigException if the value is not an object
   */
  ConfigValues section(String name) {
    return new ConfigValues(config.getConfig(name), prefix + name + ".", problems);
  }

  /**
   * Returns the objects in a list. Any key in them that is not one of {@code keys} is reported as a
   * problem.
   */
  List<ConfigValues> objects(String key, String... keys) {
    List<ConfigValues> objects = new ArrayList<>();
    for (Config each :
        this.<List<? extends Config>>read(
            key, "must be a list of objects", config::getConfigList, any -> true, List.of())) {
      String objectPrefix = "%s%s[%d].".formatted(prefix, key, objects.size());
      ConfigValues object = new ConfigValues(each, objectPrefix, problems);
      object.checkKeys(Maps.uniqueIndex(List.of(keys), name -> name));
      objects.add(object);
    }
    return objects;
  }

  /** Reports every key that is not in {@code reference}, including keys in nested sections. */
  void checkKeys(Map<String, ?> reference) {
    for (Map.Entry<String, ConfigValue> each : config.root().entrySet()) {
      String name = each.getKey();
      if (!reference.containsKey(name)) {
        String hint = Spelling.hint(name, new TreeSet<>(reference.keySet()));
        problems.add(
            ConfigProblem.at(each.getValue().origin(), prefix + name, "unknown key" + hint));
      } else if (reference.get(name) instanceof ConfigObject inner) {
        if (each.getValue() instanceof ConfigObject) {
          section(name).checkKeys(inner);
        } else {
          reject(name, "must be an object { ... }");
        }
      }
    }
  }

  String text(String key) {
    return parse(key, "must be a string", text -> text, "");
  }

  /** Returns a string that must not be blank. */
  String name(String key) {
    String rule = "must be a string that is not empty";
    return read(key, rule, path -> config.getString(path).strip(), name -> !name.isEmpty(), "none");
  }

  /**
   * Parses a string.
   *
   * @param parser throws {@link IllegalArgumentException} if the string is invalid
   */
  <T> T parse(String key, String rule, Function<String, T> parser, T placeholder) {
    return read(
        key, rule, path -> parser.apply(config.getString(path).strip()), any -> true, placeholder);
  }

  /** Returns the value that the key selects by name. The name is case-insensitive. */
  <T> T choice(String key, Map<String, T> values) {
    return choice(key, "must be one of " + String.join(", ", values.keySet()), values);
  }

  <T> T choice(String key, String rule, Map<String, T> values) {
    return values.get(
        read(
            key,
            rule,
            path -> config.getString(path).toLowerCase(Locale.ROOT),
            values::containsKey,
            values.keySet().iterator().next()));
  }

  int integer(String key, int min, int max) {
    String rule = "must be a whole number from " + min + " to " + max;
    return read(
            key,
            rule,
            config::getDouble,
            value -> value == Math.rint(value) && value >= min && value <= max,
            (double) min)
        .intValue();
  }

  long bytes(String key, long min) {
    String rule = "must be a size of at least " + min + " bytes, for example 20MiB";
    return read(key, rule, config::getBytes, value -> value >= min, min);
  }

  Duration duration(String key, Duration min, Duration max) {
    String rule = "must be a duration with a unit, from " + text(min) + " to " + text(max);
    return read(
        key,
        rule,
        config::getDuration,
        value ->
            config.getValue(key).valueType() != ConfigValueType.NUMBER
                && value.compareTo(min) >= 0
                && value.compareTo(max) <= 0,
        // The placeholder is the maximum. Otherwise, an invalid election-timeout would cause a
        // false error about a valid heartbeat.
        max);
  }

  private static String text(Duration duration) {
    long millis = duration.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }

  List<String> texts(String key) {
    return read(key, "must be a list of strings", config::getStringList, any -> true, List.of());
  }

  /** Returns a list whose elements are lists. */
  List<?> lists(String key) {
    String rule = "must be a list of lists, for example [[r1, r2], [r3]]";
    return this.<List<?>>read(
        key,
        rule,
        config::getAnyRefList,
        all -> all.stream().allMatch(List.class::isInstance),
        List.of());
  }

  private <T> T read(
      String key, String rule, Function<String, T> reader, Predicate<T> allowed, T placeholder) {
    try {
      T value = reader.apply(key);
      if (allowed.test(value)) {
        return value;
      }
      reject(key, rule);
    } catch (ConfigException | IllegalArgumentException e) {
      reject(key, config.root().containsKey(key) ? rule : "is missing. It " + rule);
    }
    return placeholder;
  }

  /** Reports a problem with a key if a condition is false. */
  void require(boolean condition, String key, String rule) {
    if (!condition) {
      reject(key, rule);
    }
  }

  /** Reports a problem with a key, unless this key already has one. */
  void reject(String key, String rule) {
    if (problems.stream().noneMatch(problem -> problem.key().equals(prefix + key))) {
      ConfigValue value = config.root().getOrDefault(key, config.root());
      boolean isScalar = !(value instanceof ConfigObject || value instanceof ConfigList);
      String got = isScalar ? ", got " + value.render() : "";
      problems.add(ConfigProblem.at(value.origin(), prefix + key, rule + got));
    }
  }
}
