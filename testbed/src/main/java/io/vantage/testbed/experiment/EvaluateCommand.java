package io.vantage.testbed.experiment;

import io.vantage.server.cli.LocalCommand;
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

/** {@code vantage evaluate}. Exit code 0 if all was run, else 1. */
@Command(
    name = "evaluate",
    description = {
      "Compares leader placement strategies: real replicas with SEER serve requests in"
          + " virtual time; no network is needed. Every strategy serves the same requests under the"
          + " same injections.",
      "Always included: native (leaders stay where they were elected; the mean over all"
          + " initial leaders), best-fixed (the best of these leaders), oracle (the best leader"
          + " of every interval, in hindsight).",
      "By default: 3, 5 and 7 replicas, scenarios delay, cpu and limit."
    })
public final class EvaluateCommand extends LocalCommand {
  @Mixin private EvaluateOptions options;

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description =
          "Log level of the replicas, which log in virtual time (default: ${DEFAULT-VALUE}).")
  private SimulatedCluster.LogLevel log = SimulatedCluster.LogLevel.OFF;

  @Option(names = "--json", description = "Prints a list of objects, one per cell and strategy.")
  private boolean json;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Writes CSV, JSON, charts, an HTML report and the command to this directory.")
  private Optional<Path> directory = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    SimulatedCluster.log(log);
    List<String> warnings = new ArrayList<>();
    Map<String, Path> jars = checked(options::jars);
    List<Cell> cells =
        checked(
            () -> {
              directory.ifPresent(EvaluationFiles::checkWritable);
              return options.cells(jars.keySet(), warnings);
            });
    RecordedJitter jitter = checked(options::jitter);
    warnings.forEach(each -> err().println("warning: " + each));
    ProgressLine progress = new ProgressLine(err());
    int runs = cells.stream().mapToInt(Cell::runs).sum();
    List<CellResult> results;
    try (Scratch scratch = SimulatedCluster.scratch(Runtime.getRuntime().availableProcessors())) {
      Runner runner =
          VirtualRun.in(scratch.path(), TaskCosts::nanos, jitter, jars).showing(progress, runs);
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
      String words = EvaluationTable.all(results);
      EvaluationFiles.write(directory.get(), typed(), words, results);
    }
    return results.size() == cells.size() ? 0 : 1;
  }

  /**
   * Runs all cells on all cores of this machine. Prints each result and writes its data as soon as
   * it is available, in the order of the cells.
   *
   * @return the results, without those of cells in which a run failed
   */
  private List<CellResult> run(List<Cell> cells, Runner runner, ProgressLine progress)
      throws IOException, InterruptedException {
    List<CellResult> results = new ArrayList<>();
    ExecutorService cores =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      Queue<List<Future<Trial>>> planned = new ArrayDeque<>();
      for (Cell cell : cells) {
        planned.add(
            cell.seeds().stream()
                .map(seed -> cores.submit(() -> Trial.run(cell, seed, runner)))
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
            EvaluationFiles.write(directory.get(), typed(), EvaluationFiles.rows(results));
          }
        } catch (ExecutionException e) {
          cell.forEach(trial -> trial.cancel(false));
          progress.clear();
          err().println("left out: " + e.getCause().getMessage());
        }
      }
      return results;
    } finally {
      cores.shutdownNow();
    }
  }
}
