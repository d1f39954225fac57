package io.vantage.testbed.experiment.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.vantage.concurrent.Async;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.lab.ProgressLine;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Executes runs on several threads, in the order in which they were added, and shows the progress.
 */
public final class RunQueue implements AutoCloseable {
  private final Runner runner;
  private final ProgressLine progress;
  private final ExecutorService workers;
  private final AtomicInteger added = new AtomicInteger();
  private final AtomicInteger done = new AtomicInteger();
  private final long startNanos = System.nanoTime();

  public RunQueue(Runner runner, int threads, ProgressLine progress) {
    this.runner = runner;
    this.progress = progress;
    this.workers = Executors.newFixedThreadPool(threads, task -> Async.daemon("experiment", task));
  }

  /**
   * Adds all runs of an experiment. The future fails with an {@link IllegalStateException} that
   * names a failed run.
   */
  public CompletableFuture<ExperimentResult> add(Experiment experiment) {
    List<CompletableFuture<Trial>> trials =
        experiment.seeds().stream().map(seed -> trial(Schedule.of(experiment, seed))).toList();
    return all(trials).thenApply(finished -> new ExperimentResult(experiment, finished));
  }

  /** Adds one run, with the arguments of {@link Runner#run}. */
  public CompletableFuture<Run> add(Schedule schedule, List<Integer> leaders, String strategy) {
    added.incrementAndGet();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return runner.run(schedule, leaders, strategy);
          } catch (Exception e) {
            String why =
                Throwables.getCausalChain(e).stream()
                    .map(cause -> Objects.toString(cause.getMessage(), cause.toString()))
                    .collect(Collectors.joining(": "));
            throw new IllegalStateException(
                "%s, seed %d, strategy %s: %s"
                    .formatted(schedule.experiment().title(), schedule.seed(), strategy, why),
                e);
          } finally {
            showProgress(done.incrementAndGet());
          }
        },
        workers);
  }

  private CompletableFuture<Trial> trial(Schedule schedule) {
    Experiment experiment = schedule.experiment();
    CompletableFuture<List<Run>> fixed =
        all(
            IntStream.range(0, experiment.hasAllBaselines() ? experiment.replicas() : 1)
                .mapToObj(
                    rotation -> add(schedule, experiment.fixedLeaders(rotation), SeerSettings.OFF))
                .toList());
    List<String> names = experiment.strategies();
    CompletableFuture<List<Run>> strategies =
        all(
            names.stream()
                .map(name -> add(schedule, experiment.firstLeaders(schedule.seed()), name))
                .toList());
    return fixed.thenCombine(
        strategies,
        (fixedRuns, runs) ->
            new Trial(
                schedule, fixedRuns, Maps.toMap(names, name -> runs.get(names.indexOf(name)))));
  }

  /** Returns a future with the results of all futures. */
  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return Async.allOf(futures)
        .thenApply(finished -> futures.stream().map(CompletableFuture::join).toList());
  }

  private void showProgress(int finished) {
    double secondsLeft =
        (System.nanoTime() - startNanos) / 1e9 * (added.get() - finished) / finished;
    progress.show(
        "%d of %d runs, about %.0f s left"
            .formatted(finished, added.get(), Math.ceil(secondsLeft)));
  }

  @Override
  public void close() {
    workers.shutdownNow();
    progress.clear();
  }
}
