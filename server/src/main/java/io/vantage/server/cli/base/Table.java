package io.vantage.server.cli.base;

import com.google.common.primitives.Ints;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A text table whose columns are as wide as their widest cell. On a terminal, the widest columns
 * wrap so that the table fits. In a pipe, each row stays one line.
 */
public final class Table {
  private static final int DEFAULT_WIDTH = 120;
  private static final int MIN_WRAPPED_WIDTH = 16;
  private static final int GAP = 2;

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... header) {
    rows.add(List.of(header));
  }

  public Table row(Object... cells) {
    rows.add(
        Stream.of(cells)
            .map(cell ->
                EscapingWriter.escape(String.valueOf(cell).replace('\n', ' ').replace('\t', ' ')))
            .toList());
    return this;
  }

  public void print(PrintWriter out) {
    Integer columns = Ints.tryParse(System.getenv().getOrDefault("VANTAGE_COLUMNS", ""));
    print(out, columns == null ? Integer.MAX_VALUE : columns > 0 ? columns : DEFAULT_WIDTH);
  }

  void print(PrintWriter out, int maxWidth) {
    List<List<String>> shown =
        rows.stream()
            .map(row -> row.stream().map(cell -> Terminal.asShown(cell, out)).toList())
            .toList();
    int[] widths =
        IntStream.range(0, rows.get(0).size())
            .map(column -> shown.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
            .toArray();
    while (IntStream.of(widths).sum() + GAP * (widths.length - 1) > maxWidth
        && Ints.max(widths) > MIN_WRAPPED_WIDTH) {
      widths[Ints.indexOf(widths, Ints.max(widths))]--;
    }
    StringBuilder text = new StringBuilder();
    shown.forEach(row -> printRow(new ArrayList<>(row), widths, text));
    out.print(text.toString().toCharArray()); // A terminal would search a string for IDs again.
    out.flush();
  }

  private static void printRow(List<String> rest, int[] widths, StringBuilder out) {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = false;
      int columnStart = out.length();
      for (int column = 0; column < widths.length; column++) {
        String cell = rest.get(column);
        int end = lineEnd(cell, widths[column]);
        String part = cell.substring(0, end).stripTrailing();
        if (!part.isEmpty()) {
          out.repeat(' ', columnStart - out.length()).append(part);
        }
        columnStart += widths[column] + GAP;
        rest.set(column, cell.substring(end).stripLeading());
        hasMore |= !rest.get(column).isEmpty();
      }
      out.append('\n');
    }
  }

  /** Returns where to break a cell, if possible after a comma or a word. */
  private static int lineEnd(String cell, int width) {
    if (cell.length() <= width) {
      return cell.length();
    }
    int end = Math.max(cell.lastIndexOf(',', width - 1) + 1, cell.lastIndexOf(' ', width));
    return end > 0 ? end : width;
  }
}
