package io.vantage.server.cli.base;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A text table whose columns are as wide as their widest cell. */
public final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... header) {
    rows.add(List.of(header));
  }

  public Table row(Object... cells) {
    rows.add(
        Stream.of(cells)
            .map(cell -> EscapingWriter.escape(String.valueOf(cell).replaceAll("[\\n\\t]", " ")))
            .toList());
    return this;
  }

  public void print(PrintWriter out) {
    String format =
        IntStream.range(0, rows.get(0).size())
            .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
            .mapToObj(width -> "%-" + width + "s")
            .collect(Collectors.joining("  "));
    rows.forEach(row -> out.println(format.formatted(row.toArray()).stripTrailing()));
  }
}
