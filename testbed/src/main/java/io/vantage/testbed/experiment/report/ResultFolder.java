package io.vantage.testbed.experiment.report;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CaseFormat;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.run.DataTable;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.Run;
import io.vantage.testbed.experiment.run.Trial;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes results to a folder as soon as they are known: the command, the raw data, a summary,
 * charts and a report.
 */
public final class ResultFolder {
  private static final JsonMapper JSON =
      JsonMapper.builderWithJackson2Defaults()
          .addModule(
              new SimpleModule()
                  .addSerializer(double.class, new Rounded())
                  .addSerializer(Double.class, new Rounded()))
          .build();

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
      <pre>%3$s</pre>
      %2$s
      </body>
      </html>
      """;

  /** Matches the files that {@link #add} writes. */
  private static final String RESULT_FILES =
      "{gain-by-diameter.svg,cdf-*-replicas-*.svg,timeline-*-replicas-*.svg,summary.svg,results.csv,results.json,report.html}";

  private final Path directory;
  private final String command;
  private final List<ExperimentResult.Row> rows = new ArrayList<>();
  private final Multiset<String> names = HashMultiset.create();
  private final StringBuilder report = new StringBuilder();

  /** Writes four decimals, and null for unknown values. */
  private static final class Rounded extends ValueSerializer<Double> {
    @Override
    public void serialize(Double value, JsonGenerator out, SerializationContext provider) {
      if (Double.isFinite(value)) {
        out.writeNumber(Math.round(value * 1e4) / 1e4);
      } else {
        out.writeNull();
      }
    }
  }

  /**
   * Creates the folder, and deletes an earlier report in it. The finished runs stay.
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
      Files.write(
          directory.resolve("history.txt"),
          List.of(command),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      for (DataTable table : DataTable.values()) {
        write(table.fileName(), table.header());
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--out '%s': is not a writable directory".formatted(directory), e);
    }
  }

  public void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  /** Returns records as a JSON array. Unknown values are null. */
  public static String json(List<? extends Record> records) {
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
    for (Trial trial : result.trials()) {
      for (Map.Entry<String, Run> run : trial.runs().entrySet()) {
        append(trial.schedule(), run.getKey(), run.getValue());
      }
    }
    experiment
        .sites()
        .topology()
        .warnings()
        .forEach(warning -> report.append("<p>").append(Svg.escaped(warning)).append("</p>\n"));
    report.append("<pre>").append(Svg.escaped(ResultTable.of(result))).append("</pre>\n");
    addChart("cdf-" + name, Charts.distribution(result, result.names()));
    for (String strategy : experiment.strategies()) {
      addChart(
          "timeline-" + name + "-" + strategy.replaceAll("[^\\w.-]", "-"),
          Timeline.draw(result.trials().get(0), strategy));
    }
    String overview = "";
    if (rows.stream().map(ExperimentResult.Row::topology).distinct().count() > 1
        && !experiment.strategies().isEmpty()) {
      write("gain-by-diameter.svg", Charts.gainByDiameter(rows).finish());
      overview =
          "<img src=\"gain-by-diameter.svg\" alt=\"The gain by the diameter of the network\"/>\n";
    }
    write(
        "report.html", PAGE.formatted(Svg.escaped(command), overview + report, ResultTable.LEGEND));
  }

  private void addChart(String name, Svg chart) throws IOException {
    write(name + ".svg", chart.finish());
    report.append("<img src=\"%1$s.svg\" alt=\"%1$s\"/>\n".formatted(name));
  }

  private void append(Schedule schedule, String strategy, Run run) throws IOException {
    Experiment experiment = schedule.experiment();
    String prefix =
        DataTable.row(
                experiment.sites().name(),
                experiment.replicas(),
                experiment.disturbances(),
                schedule.seed(),
                strategy,
                "")
            .stripTrailing();
    for (DataTable table : DataTable.values()) {
      String text =
          switch (table) {
            case REQUESTS -> requests(schedule, run);
            case DISTURBANCES -> disturbances(schedule);
            default -> run.tables().get(table);
          };
      Files.write(
          directory.resolve(table.fileName()),
          text.lines().map(prefix::concat).toList(),
          StandardOpenOption.APPEND);
    }
  }

  private static String requests(Schedule schedule, Run run) {
    Experiment experiment = schedule.experiment();
    IntFunction<String> name =
        number ->
            experiment.load().usesSwitches()
                ? experiment.sites().topology().switches().get(number).name()
                : "r" + (number + 1);
    StringBuilder text = new StringBuilder();
    for (int i = schedule.firstMeasured(); i < schedule.requests().size(); i++) {
      Schedule.Request request = schedule.requests().get(i);
      text.append(
          DataTable.row(
              request.seconds(),
              name.apply(request.source()),
              name.apply(request.destination()),
              run.delaysMillis()[i],
              !run.unanswered().contains(i)));
    }
    return text.toString();
  }

  private static String disturbances(Schedule schedule) {
    StringBuilder text = new StringBuilder();
    for (Injection each : schedule.injections()) {
      String target =
          switch (each.kind()) {
            case HOT_SPOT, SWITCH_FAILURE ->
                schedule.experiment().sites().topology().switches().get(each.target()).name();
            case LINK_FAILURE -> "link " + (each.target() + 1);
            default -> "r" + (each.target() + 1);
          };
      text.append(
          DataTable.row(
              each.seconds(), each.kind().name().toLowerCase(Locale.ROOT), target, each.value()));
    }
    return text.toString();
  }

  private static String csv(List<? extends Record> records) {
    JsonNode table = JSON.valueToTree(records);
    StringBuilder text =
        new StringBuilder(
            DataTable.row(
                table
                    .get(0)
                    .propertyStream()
                    .map(column ->
                        CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, column.getKey()))
                    .toArray()));
    table.forEach(row ->
        text.append(
            DataTable.row(
                row.valueStream()
                    .map(value -> value.isArray() ? value.toString() : value.asString(""))
                    .toArray())));
    return text.toString();
  }
}
