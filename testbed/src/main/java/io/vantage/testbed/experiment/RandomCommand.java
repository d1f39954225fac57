package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.strategy.StrategyFailedException;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.RandomExperiment;
import io.vantage.testbed.experiment.plan.StrategyFile;
import io.vantage.testbed.experiment.report.RandomReport;
import io.vantage.testbed.experiment.report.ResultFolder;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code vantage experiment random}, which searches for the cases in which a strategy
 * loses.
 */
@Command(
    name = "random",
    description = {
      "Tries a strategy in many random experiments, in simulation.",
      "Each has its own network, sites, rate and disturbances, which last from 0.2 s to the end. Its file is saved, so you can repeat it with 'vantage experiment FILE'. One hundred take about ten minutes on two cores."
    },
    footer = {"  vantage experiment random --count 20 --strategy rtt-only"})
final class RandomCommand extends LocalCommand {
  private static final int MAX_COUNT = 1_000;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Folder for the files, the data and the charts (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("random");

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Number of experiments (default: ${DEFAULT-VALUE}).")
  private int count = 100;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The seed of the first experiment (default: ${DEFAULT-VALUE}).")
  private int seed = 1;

  @Option(
      names = "--strategy",
      paramLabel = "NAME|FILE",
      description = "The strategy (default: ${DEFAULT-VALUE}).")
  private String strategy = "vantage";

  @Option(
      names = "--json",
      description = "Prints a list with one object for each experiment and strategy or baseline.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    try {
      return compare();
    } catch (StrategyFailedException e) {
      err().println(e.getMessage());
      return ExitCode.FAILED;
    }
  }

  private int compare() throws IOException {
    String name = orUsageError(this::checkedStrategyName);
    ResultFolder folder = orUsageError(() -> new ResultFolder(directory, commandLineText()));
    List<Experiment> experiments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String file = "seed-" + (seed + i) + ".conf";
      folder.write(
          file,
          RandomExperiment.text(
              seed + i,
              StrategyFile.isFile(strategy)
                  ? Path.of(strategy).toAbsolutePath().toString()
                  : strategy));
      experiments.add(read(Optional.of(directory.resolve(file))));
    }
    ProgressLine progress = new ProgressLine(err());
    try (RunQueue queue = RunQueue.simulated(Optional.of(directory), progress)) {
      if (!new PendingResults(experiments, queue).collect(folder, progress, err(), result -> {})) {
        return ExitCode.FAILED;
      }
    }
    RandomReport report = new RandomReport(name, folder.rows());
    folder.write("summary.svg", report.chart());
    out().println(json ? ResultFolder.json(folder.rows()) : report.summary());
    err()
        .println(
            "\nThe data and the charts are in "
                + directory
                + ". Open summary.svg or report.html there.");
    return ExitCode.OK;
  }

  /** Checks the options before any file is written, and returns the name of the strategy. */
  private String checkedStrategyName() {
    checkArgument(
        count >= 1 && count <= MAX_COUNT, "--count must be from 1 to %s, not %s", MAX_COUNT, count);
    checkArgument(
        seed >= 0 && seed <= Integer.MAX_VALUE - count,
        "--seed must be from 0 to %s, not %s",
        Integer.MAX_VALUE - count,
        seed);
    List<String> names = read(Optional.empty()).strategies();
    checkArgument(
        names.size() == 1,
        "--strategy must name one strategy that is not a baseline, such as vantage");
    return names.get(0);
  }

  private Experiment read(Optional<Path> file) {
    return ExperimentFile.read(file, Map.of("strategies", List.of(strategy)), err()::println)
        .get(0);
  }
}
