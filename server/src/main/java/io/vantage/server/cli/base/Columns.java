package io.vantage.server.cli.base;

import static java.util.stream.Collectors.joining;

import io.vantage.server.api.Json;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Prints a list as a table, with one row for each item.
 *
 * @param <T> the type of the items
 */
public final class Columns<T> {
  private final Map<String, Function<T, ?>> columns = new LinkedHashMap<>();

  /** Adds a column. Its values are formatted by {@link #text}. */
  public Columns<T> add(String title, Function<T, ?> value) {
    columns.put(title, value);
    return this;
  }

  public void print(Iterable<T> items, PrintWriter out) {
    Table table = new Table(columns.keySet().toArray(String[]::new));
    items.forEach(item ->
        table.row(columns.values().stream().map(value -> text(value.apply(item))).toArray()));
    table.print(out);
  }

  /** Formats a value for people: yes or no, a list with commas, and a dash for a missing value. */
  public static String text(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.map(Columns::text).orElse("-");
      case Boolean flag -> flag ? "yes" : "no";
      case Collection<?> items -> text(items.stream().map(Columns::text).collect(joining(", ")));
      case Enum<?> _ -> Json.MAPPER.valueToTree(value).asString("");
      default -> value.toString().isEmpty() ? "-" : value.toString();
    };
  }

  /** Formats a number with the given number of decimal places, or a dash if it is missing. */
  public static String decimal(Optional<Double> number, int places) {
    return text(number.map(value -> String.format(Locale.ROOT, "%." + places + "f", value)));
  }
}
