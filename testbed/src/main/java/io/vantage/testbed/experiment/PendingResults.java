package io.vantage.testbed.experiment;

import com.google.common.base.Throwables;
import io.vantage.server.cli.strategy.StrategyFailedException;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.report.ResultFolder;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.lab.ProgressLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The experiments of one command, while their runs are in a queue. */
final class PendingResults {
  private final RunQueue queue;
  private final Deque<CompletableFuture<ExperimentResult>> results = new ArrayDeque<>();

  PendingResults(List<Experiment> experiments, RunQueue queue) {
    this.queue = queue;
    experiments.forEach(each -> results.add(queue.add(each)));
  }

  /**
   * Saves and shows each result as soon as it is known. An experiment with a failed run is left
   * out.
   *
   * @return whether all experiments have a result
   * @throws StrategyFailedException if a user's strategy has failed
   */
  boolean collect(
      ResultFolder folder, ProgressLine progress, PrintWriter err, Consumer<ExperimentResult> show)
      throws IOException {
    boolean isComplete = true;
    while (!results.isEmpty()) {
      try {
        ExperimentResult result = results.remove().join();
        folder.add(result);
        progress.clear();
        show.accept(result);
      } catch (CompletionException e) {
        progress.clear();
        Throwables.throwIfInstanceOf(e.getCause(), StrategyFailedException.class);
        err.println("no result, because a run failed: " + e.getCause().getMessage());
        isComplete = false;
      }
    }
    if (queue.reused() > 0) {
      err.println("Runs that an earlier command had already finished: " + queue.reused() + "\n");
    }
    return isComplete;
  }
}
