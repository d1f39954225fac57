package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.common.collect.ImmutableList;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes results as CSV and JSON, as charts, and as an HTML report. */
final class EvaluationFiles {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .registerModule(
              new SimpleModule()
                  .addSerializer(double.class, new Rounded())
                  .addSerializer(Double.class, new Rounded()));

  private static final String PAGE =
      """
      <!DOCTYPE html>
      <html lang="en">
      <head>
      <meta charset="utf-8"/>
      <title>%1$s</title>
      <style>
      body { font-family: sans-serif; max-width: 62em; margin: 2em auto; padding: 0 1em; }
      pre { background: #f4f4f4; padding: 0.7em; white-space: pre-wrap; }
      svg { display: block; max-width: 100%%; height: auto; margin: 2em 0; }
      </style>
      </head>
      <body>
      <h1>Leader placement and its effect</h1>
      <pre>%1$s</pre>
      %2$s<pre>%3$s</pre>
      </body>
      </html>
      """;

  /**
   * Matches the charts and the report, which only {@link #write(Path, String, String, List)}
   * writes.
   */
  private static final String CHARTS_AND_REPORT =
      "{ecdf-*.svg,gains-*.svg,timeline-*.svg,report.html}";

  private EvaluationFiles() {}

  /** Writes four decimals, and null for unknown values. */
  private static final class Rounded extends JsonSerializer<Double> {
    @Override
    public void serialize(Double value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (Double.isFinite(value)) {
        out.writeNumber(Math.round(value * 1e4) / 1e4);
      } else {
        out.writeNull();
      }
    }
  }

  static List<ResultRow> rows(List<CellResult> results) {
    return results.stream().flatMap(result -> result.rows().stream()).toList();
  }

  /** Returns the rows as a JSON array. Unknown values are null. */
  static String json(List<? extends Record> rows) throws IOException {
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(rows);
  }

  private static List<String> csv(List<? extends Record> records) {
    JsonNode rows = JSON.valueToTree(records);
    List<String> lines = new ArrayList<>();
    lines.add(String.join(",", ImmutableList.copyOf(rows.get(0).fieldNames())));
    for (JsonNode row : rows) {
      lines.add(
          ImmutableList.copyOf(row).stream()
              .map(value -> quoted(value.isArray() ? value.toString() : value.asText("")))
              .collect(Collectors.joining(",")));
    }
    return lines;
  }

  private static String quoted(String text) {
    return text.matches("[^,\"\n]*") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /**
   * Checks that the directory of {@code --out} is writable, so that a long run does not fail at its
   * end. It does not create the directory.
   *
   * @throws IllegalArgumentException if it is not writable
   */
  static void checkWritable(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    checkArgument(
        Files.isDirectory(existing) && Files.isWritable(existing),
        "--out '%s': %s is not a writable directory",
        directory,
        existing);
  }

  /**
   * Writes the data and the command line, and deletes the charts and the report of earlier results.
   * It creates the directory if necessary.
   */
  static void write(Path directory, String command, List<? extends Record> rows)
      throws IOException {
    Files.createDirectories(directory);
    try (DirectoryStream<Path> oldFiles = Files.newDirectoryStream(directory, CHARTS_AND_REPORT)) {
      for (Path file : oldFiles) {
        Files.delete(file);
      }
    }
    Files.writeString(directory.resolve("command.txt"), command + "\n");
    Files.writeString(directory.resolve("results.json"), json(rows) + "\n");
    Files.write(directory.resolve("results.csv"), csv(rows));
  }

  /**
   * Writes the data, the charts and the report. It creates the directory if necessary.
   *
   * @param tablesText the text below the charts
   */
  static void write(Path directory, String command, String tablesText, List<CellResult> results)
      throws IOException {
    write(directory, command, rows(results));
    Map<String, String> charts = Charts.of(results);
    for (Map.Entry<String, String> chart : charts.entrySet()) {
      Files.writeString(directory.resolve(name(chart.getKey()) + ".svg"), chart.getValue());
    }
    Files.writeString(
        directory.resolve("report.html"),
        PAGE.formatted(
            Svg.escaped(command), String.join("", charts.values()), Svg.escaped(tablesText)));
  }

  private static String name(String title) {
    return title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.]+", "-");
  }
}
