package io.vantage.testbed.experiment.report;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.common.base.CharMatcher;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Multiset;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.Run;
import io.vantage.testbed.experiment.run.Trial;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes results to a folder as soon as they are known: the command, the raw data, a summary,
 * charts and a report.
 */
public final class ResultFolder {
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
        body { font-family: sans-serif; max-width: 64em; margin: 2em auto; padding: 0 1em; }
        pre { background: #f4f4f4; padding: 0.7em; overflow-x: auto; }
        img { display: block; max-width: 100%%; margin: 2em 0; }
      </style>
      </head>
      <body>
      <h1>Results of the experiment</h1>
      <pre>%1$s</pre>
      %2$s<pre>%3$s</pre>
      </body>
      </html>
      """;

  /** Matches the files that {@link #add} writes. */
  private static final String RESULT_FILES =
      "{delays-*-replicas-*.csv,cdf-*-replicas-*.svg,timeline-*-replicas-*.svg,summary.svg,results.csv,results.json,report.html}";

  private final Path directory;
  private final String command;
  private final List<ExperimentResult.Row> rows = new ArrayList<>();
  private final Multiset<String> names = HashMultiset.create();
  private final StringBuilder report = new StringBuilder();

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

  /**
   * Creates the folder, and deletes the results of earlier experiments in it.
   *
   * @throws IllegalArgumentException if it is not writable, or has other contents
   */
  public ResultFolder(Path directory, String command) {
    this.directory = directory;
    this.command = command;
    String[] present = directory.toFile().list();
    checkArgument(
        present == null || present.length == 0 || Files.exists(directory.resolve("command.txt")),
        "--out '%s': has files that are not results of Vantage. Choose a new or empty folder",
        directory);
    try {
      Files.createDirectories(directory);
      try (DirectoryStream<Path> oldFiles = Files.newDirectoryStream(directory, RESULT_FILES)) {
        for (Path file : oldFiles) {
          Files.delete(file);
        }
      }
      write("command.txt", command + "\n");
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--out '%s': is not a writable directory".formatted(directory), e);
    }
  }

  public void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  /** Returns records as a JSON array. Unknown values are null. */
  public static String json(List<? extends Record> records) throws IOException {
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(records);
  }

  public List<ExperimentResult.Row> rows() {
    return List.copyOf(rows);
  }

  /** Adds the results of an experiment. */
  public void add(ExperimentResult result) throws IOException {
    Experiment experiment = result.experiment();
    String title = experiment.title().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.]+", "-");
    String name = names.add(title, 1) == 0 ? title : title + "-" + names.count(title);
    rows.addAll(result.rows());
    write("results.json", json(rows) + "\n");
    write("results.csv", csv(rows));
    writeDelays(result, directory.resolve("delays-" + name + ".csv"));
    report.append("<pre>").append(Svg.escaped(ResultTable.of(result))).append("</pre>\n");
    addChart("cdf-" + name, Charts.distribution(result, result.names()));
    for (String strategy : experiment.strategies()) {
      addChart(
          "timeline-" + name + "-" + strategy, Timeline.draw(result.trials().get(0), strategy));
    }
    write("report.html", PAGE.formatted(Svg.escaped(command), report, ResultTable.LEGEND));
  }

  private void addChart(String name, Svg chart) throws IOException {
    write(name + ".svg", chart.finish());
    report.append("<img src=\"%1$s.svg\" alt=\"%1$s\"/>\n".formatted(name));
  }

  private static void writeDelays(ExperimentResult result, Path file) throws IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write("seed,run,time_s,source,delay_ms,answered\n");
      for (Trial trial : result.trials()) {
        for (int rotation = 0; rotation < trial.fixed().size(); rotation++) {
          writeDelays(
              trial.schedule(), "fixed-" + (rotation + 1), trial.fixed().get(rotation), out);
        }
        for (Map.Entry<String, Run> each : trial.strategies().entrySet()) {
          writeDelays(trial.schedule(), each.getKey(), each.getValue(), out);
        }
      }
    }
  }

  private static void writeDelays(Schedule schedule, String name, Run run, Writer out)
      throws IOException {
    Experiment experiment = schedule.experiment();
    for (int i = schedule.firstMeasured(); i < schedule.requests().size(); i++) {
      Schedule.Request request = schedule.requests().get(i);
      String source =
          experiment.load().usesSwitches()
              ? quoted(experiment.sites().label(request.source()))
              : "r" + (request.source() + 1);
      out.write(
          String.format(
              Locale.ROOT,
              "%d,%s,%.4f,%s,%.3f,%b\n",
              schedule.seed(),
              name,
              request.seconds(),
              source,
              run.delaysMillis()[i],
              !run.unanswered().contains(i)));
    }
  }

  private static String csv(List<? extends Record> records) {
    JsonNode table = JSON.valueToTree(records);
    StringBuilder text =
        new StringBuilder(String.join(",", ImmutableList.copyOf(table.get(0).fieldNames())))
            .append('\n');
    table.forEach(
        row ->
            text.append(
                row.valueStream()
                    .map(value -> quoted(value.isArray() ? value.toString() : value.asText("")))
                    .collect(Collectors.joining(",", "", "\n"))));
    return text.toString();
  }

  private static String quoted(String text) {
    return CharMatcher.anyOf(",\"\n").matchesNoneOf(text)
        ? text
        : '"' + text.replace("\"", "\"\"") + '"';
  }
}
