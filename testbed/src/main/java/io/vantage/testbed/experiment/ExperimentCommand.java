package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.strategy.StrategyFailedException;
import io.vantage.server.local.LocalCluster;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.report.ResultFolder;
import io.vantage.testbed.experiment.report.ResultTable;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code vantage experiment}, which compares strategies for leaders. The exit code is 1
 * if a run failed.
 */
@Command(
    name = "experiment",
    description = {
      "Compares strategies for placing leaders, in simulation or live.",
      "Every strategy serves the same requests under the same disturbances. By default, the real code of the replicas runs on a simulated clock, so the same seed always gives the same result.",
      "Baselines are included. In 'native', the leaders are wherever Raft elects them. In 'nearest', each switch is served by its nearest replica. 'best-fixed' and 'oracle' choose the leaders in hindsight, for the whole run or between two disturbances.",
      "A file can set more than the options, for example failures at given times, or measured round trips to replay. Options take precedence over it.",
      "Each run is saved when it ends. So an interrupted command continues where it stopped, and more seeds or another strategy run only what is new."
    },
    footer = {"  vantage experiment --replicas 5 --scenario cpu"},
    subcommands = {PaperCommand.class, RandomCommand.class, EpisodesCommand.class})
public final class ExperimentCommand extends LocalCommand {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The experiment. See --example for its format.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--example",
      description = "Prints a file with all keys, their defaults and their meaning.")
  private boolean example;

  @Option(
      names = "--live",
      description =
          "Runs the replicas as processes on this machine, in real time. Disturbances of the CPU then need root.")
  private boolean live;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Folder for the data, the charts and the report (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("results");

  @Option(
      names = "--merge",
      arity = "1..*",
      paramLabel = "DIR",
      description =
          "Runs nothing, but takes the runs from these folders, for example from several machines. The other options must describe the whole experiment.")
  private List<Path> mergedFolders = List.of();

  @Option(
      names = "--json",
      description = "Prints a list with one object for each row of the tables.")
  private boolean json;

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description =
          "Log level of simulated replicas (default: ${DEFAULT-VALUE}). With a log, runs are neither saved nor reused.")
  private SimulatedCluster.LogLevel log = SimulatedCluster.LogLevel.OFF;

  /** The values of the options below, by their keys in the file. */
  private final Map<String, Object> values = new HashMap<>();

  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE|DIR",
      description =
          "Network, such as internet2 (default), abilene, fattree,4 or ring,6, or a file in GraphML, GML or node-link JSON. It may be repeated.")
  void topology(List<String> value) {
    values.put("topology", value);
  }

  @Option(
      names = "--replicas",
      split = ",",
      paramLabel = "N",
      description = "Numbers of replicas (default: 3).")
  void replicas(List<String> value) {
    values.put("replicas", value);
  }

  @Option(
      names = "--at",
      split = ",",
      paramLabel = "SITE",
      description =
          "Sites of the replicas by name, or k-median (default: the first choice of 'vantage placement').")
  void at(List<String> value) {
    values.put("at", value);
  }

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      description =
          "Disturbances: delay (default), cpu, limit, hard-limit, mixed, hot-spot, busy or quiet.")
  void scenario(List<String> value) {
    values.put("scenario", value);
  }

  @Option(
      names = "--strategy",
      split = ",",
      paramLabel = "NAME|FILE",
      description =
          "Strategies, such as vantage, rtt-only, seer-en, all, or your own file in Python or as a jar (default: rtt-only,vantage).")
  void strategy(List<String> value) {
    values.put("strategies", value);
  }

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "The requests: flows (default), first-packets, repairs, packet-ins, or clients as in the SEER paper.")
  void workload(String value) {
    values.put("workload", value);
  }

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests per second (default: 10 for each replica).")
  void rate(String value) {
    values.put("rate", value);
  }

  @Option(
      names = "--cost",
      paramLabel = "TIME",
      description = "CPU time of a simulated request (default: 2ms).")
  void cost(String value) {
    values.put("cost", value);
  }

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Measured time of each run (default: 30s).")
  void duration(String value) {
    values.put("duration", value);
  }

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description = "Time under load before the measured time (default: 5s).")
  void warmUp(String value) {
    values.put("warm-up", value);
  }

  @Option(
      names = "--baselines",
      paramLabel = "all|nearest",
      description =
          "The baselines to run (default: all). With nearest, a live experiment takes about half the time.")
  void baselines(String value) {
    values.put("baselines", value);
  }

  @Option(
      names = "--reference",
      paramLabel = "NAME",
      description =
          "The strategy with which all rows are compared (default: the baseline nearest).")
  void reference(String value) {
    values.put("reference", value);
  }

  @Option(names = "--seeds", paramLabel = "N", description = "Number of repetitions (default: 4).")
  void seeds(String value) {
    values.put("seeds", value);
  }

  @Option(names = "--seed", paramLabel = "S", description = "The first seed (default: 1).")
  void seed(String value) {
    values.put("seed", value);
  }

  @Override
  public Integer call() throws IOException {
    if (example) {
      out().println(ExperimentFile.example().stripTrailing());
      return ExitCode.OK;
    }
    SimulatedCluster.log(log);
    try {
      return compare(orUsageError(this::experiments));
    } catch (StrategyFailedException e) {
      err().println(e.getMessage());
      return ExitCode.FAILED;
    }
  }

  private int compare(List<Experiment> experiments) throws IOException {
    ResultFolder folder = orUsageError(() -> new ResultFolder(directory, commandLineText()));
    if (file.isPresent()) {
      folder.write(
          "experiment.conf", new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8));
    }
    ProgressLine progress = new ProgressLine(err());
    boolean isComplete;
    try (RunQueue queue = queue(progress)) {
      isComplete =
          orUsageError(() -> new PendingResults(experiments, queue))
              .collect(
                  folder,
                  progress,
                  err(),
                  result -> {
                    if (!json) {
                      out().println(ResultTable.of(result));
                    }
                  });
    }
    if (!folder.rows().isEmpty()) {
      out().println(json ? ResultFolder.json(folder.rows()) : ResultTable.LEGEND);
      err().println("\nThe data and the charts are in " + directory + ". Open report.html there.");
    }
    return isComplete ? ExitCode.OK : ExitCode.FAILED;
  }

  private List<Experiment> experiments() {
    List<Experiment> experiments = ExperimentFile.read(file, values, err()::println);
    mergedFolders.forEach(folder ->
        checkArgument(Files.isDirectory(folder), "--merge: there is no folder %s", folder));
    for (Experiment each : experiments) {
      checkArgument(
          !live || each.replicas() <= LocalCluster.MAX_REPLICAS,
          "--live can run at most %s replicas",
          LocalCluster.MAX_REPLICAS);
      checkArgument(
          !live
              || each.events().stream()
                  .noneMatch(event -> event.kind() == Injection.Kind.SLOW_DISK),
          "a slow disk exists only in simulation. Leave out --live");
    }
    return experiments;
  }

  private RunQueue queue(ProgressLine progress) throws IOException {
    if (!mergedFolders.isEmpty()) {
      return RunQueue.merging(mergedFolders, live, directory, progress);
    } else if (live) {
      err()
          .println(
              "Each run starts new replicas, and takes its duration plus about half a minute.");
      return RunQueue.live(directory, progress);
    }
    // A saved run would print no log.
    return RunQueue.simulated(
        Optional.of(directory).filter(folder -> log == SimulatedCluster.LogLevel.OFF), progress);
  }
}
