package io.vantage.testbed.experiment;

import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.TaskCosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code vantage evaluate}, which compares placement strategies in simulation. The exit
 * code is 1 if a run failed.
 */
@Command(
    name = "evaluate",
    description = {
      "Compares leader placement strategies in simulation.",
      "The real code of the replicas runs in a deterministic simulation, so no network is"
          + " needed. Every strategy serves the same requests under the same injected"
          + " disturbances.",
      "Three baselines are always included. In 'native', leaders never move, and the result"
          + " is the mean over all choices of the initial leader. 'best-fixed' is the result of"
          + " the best such choice. 'oracle' picks the best leader for each interval between two"
          + " disturbances, in hindsight."
    },
    footer = {"  vantage evaluate --replicas 5 --scenario delay --strategy vantage"})
public final class EvaluateCommand extends LocalCommand {
  @Mixin private EvaluateOptions options;

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description = "Log level of the simulated replicas (default: ${DEFAULT-VALUE}).")
  private SimulatedCluster.LogLevel log = SimulatedCluster.LogLevel.OFF;

  @Option(
      names = "--json",
      description =
          "Prints a list of objects, one for each strategy in each combination of topology,"
              + " scenario and number of replicas.")
  private boolean json;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Writes CSV, JSON, charts, an HTML report and the command line of this run to this"
              + " directory.")
  private Optional<Path> directory = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    SimulatedCluster.log(log);
    List<String> warnings = new ArrayList<>();
    Map<String, Path> jars = orUsageError(options::jars);
    List<Cell> cells =
        orUsageError(
            () -> {
              directory.ifPresent(EvaluationFiles::checkWritable);
              return options.cells(jars.keySet(), warnings);
            });
    RecordedJitter jitter = orUsageError(options::jitter);
    warnings.forEach(each -> err().println("warning: " + each));
    ProgressLine progress = new ProgressLine(err());
    int runs = cells.stream().mapToInt(Cell::runs).sum();
    List<CellResult> results;
    try (Scratch scratch = SimulatedCluster.scratch(Runtime.getRuntime().availableProcessors())) {
      Runner runner =
          SimulatedRun.in(scratch.path(), TaskCosts::nanos, jitter, jars)
              .withProgress(progress, runs);
      results = run(cells, runner, progress);
    }
    if (results.isEmpty()) {
      return 1;
    }
    out()
        .println(
            json
                ? EvaluationFiles.json(EvaluationFiles.rows(results))
                : EvaluationTable.notes(results));
    if (directory.isPresent()) {
      String tablesText = EvaluationTable.all(results);
      EvaluationFiles.write(directory.get(), commandLineText(), tablesText, results);
    }
    return results.size() == cells.size() ? 0 : 1;
  }

  /**
   * Runs all {@linkplain Cell cells} (combinations of parameters), using all cores of this machine.
   * Each result is printed and saved as soon as it is available, in the order of the cells.
   *
   * @return the results, except those of cells in which a run failed
   */
  private List<CellResult> run(List<Cell> cells, Runner runner, ProgressLine progress)
      throws IOException, InterruptedException {
    List<CellResult> results = new ArrayList<>();
    ExecutorService workers =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      Queue<List<Future<Trial>>> planned = new ArrayDeque<>();
      for (Cell cell : cells) {
        planned.add(
            cell.seeds().stream()
                .map(seed -> workers.submit(() -> Trial.run(cell, seed, runner)))
                .toList());
      }
      while (!planned.isEmpty()) {
        List<Future<Trial>> cell = planned.remove();
        try {
          List<Trial> trials = new ArrayList<>();
          for (Future<Trial> trial : cell) {
            trials.add(trial.get());
          }
          CellResult result = CellResult.of(trials);
          results.add(result);
          progress.clear();
          if (!json) {
            out().println(EvaluationTable.of(result));
          }
          if (directory.isPresent()) {
            EvaluationFiles.write(
                directory.get(), commandLineText(), EvaluationFiles.rows(results));
          }
        } catch (ExecutionException e) {
          cell.forEach(trial -> trial.cancel(false));
          progress.clear();
          err().println("no result, because a run failed: " + e.getCause().getMessage());
        }
      }
      return results;
    } finally {
      workers.shutdownNow();
    }
  }
}
