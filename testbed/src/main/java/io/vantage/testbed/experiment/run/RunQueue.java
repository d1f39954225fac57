package io.vantage.testbed.experiment.run;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.vantage.concurrent.Async;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.cli.strategy.StrategyFailedException;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Executes runs on several threads, in the order in which they were added, and shows the progress.
 */
public final class RunQueue implements AutoCloseable {
  private final Runner runner;
  private final Optional<RunStore> store;
  private final Optional<Scratch> scratch;
  private final AtomicInteger reused = new AtomicInteger();
  private final AtomicReference<StrategyFailedException> strategyFailure = new AtomicReference<>();
  private final ProgressLine progress;
  private final ExecutorService workers;
  private final AtomicInteger added = new AtomicInteger();
  private final AtomicInteger done = new AtomicInteger();
  private final long startNanos = System.nanoTime();

  private RunQueue(
      Runner runner,
      int threads,
      Optional<RunStore> store,
      Optional<Scratch> scratch,
      ProgressLine progress) {
    this.runner = runner;
    this.store = store;
    this.scratch = scratch;
    this.progress = progress;
    this.workers = Executors.newFixedThreadPool(threads, task -> Async.daemon("experiment", task));
  }

  /**
   * Returns a queue that simulates on all cores.
   *
   * @param results the folder that keeps the finished runs, if any
   */
  public static RunQueue simulated(Optional<Path> results, ProgressLine progress)
      throws IOException {
    int threads = Runtime.getRuntime().availableProcessors();
    Scratch scratch = SimulatedCluster.scratch(threads);
    return new RunQueue(
        SimulatedTestbed.runner(scratch.path()),
        threads,
        results.map(folder -> new RunStore(folder, false)),
        Optional.of(scratch),
        progress);
  }

  /** Returns a queue for live runs, which need the whole machine. */
  public static RunQueue live(Path results, ProgressLine progress) {
    return new RunQueue(
        LiveTestbed.runner(),
        1,
        Optional.of(new RunStore(results, true)),
        Optional.empty(),
        progress);
  }

  /** Returns a queue that runs nothing, but copies the runs from other folders of results. */
  public static RunQueue merging(
      List<Path> sources, boolean isLive, Path results, ProgressLine progress) {
    Runner lookUp =
        (schedule, leaders, strategy) ->
            sources.stream()
                .flatMap(folder ->
                    new RunStore(folder, isLive).find(schedule, leaders, strategy).stream())
                .findFirst()
                .orElseThrow(() ->
                    new IllegalStateException(
                        "no folder has this run with these settings and this build. Repeat the command without --merge to run what is missing"));
    return new RunQueue(
        lookUp, 1, Optional.of(new RunStore(results, isLive)), Optional.empty(), progress);
  }

  /** Returns the number of runs that were already in the folder of results. */
  public int reused() {
    return reused.get();
  }

  /**
   * Adds all runs of an experiment. The future fails with an {@link IllegalStateException} that
   * names a failed run. After a {@link StrategyFailedException}, all later runs fail with it at
   * once.
   */
  public CompletableFuture<ExperimentResult> add(Experiment experiment) {
    List<CompletableFuture<Trial>> trials =
        experiment.seeds().stream().map(seed -> trial(Schedule.of(experiment, seed))).toList();
    return all(trials).thenApply(finished -> new ExperimentResult(experiment, finished));
  }

  /** Adds one run, with the arguments of {@link Runner#run}. */
  public CompletableFuture<Run> add(Schedule schedule, List<Integer> leaders, String strategy) {
    added.incrementAndGet();
    String name =
        "%s, seed %d, strategy %s: "
            .formatted(schedule.experiment().title(), schedule.seed(), strategy);
    return CompletableFuture.supplyAsync(
        () -> {
          if (strategyFailure.get() != null) {
            throw strategyFailure.get();
          }
          try {
            return findOrRun(schedule, leaders, strategy);
          } catch (StrategyFailedException e) {
            strategyFailure.compareAndSet(null, new StrategyFailedException(name + e.getMessage()));
            throw strategyFailure.get();
          } catch (Exception e) {
            throw new IllegalStateException(
                Throwables.getCausalChain(e).stream()
                    .map(cause -> Objects.toString(cause.getMessage(), cause.toString()))
                    .collect(Collectors.joining(": ", name, "")),
                e);
          } finally {
            showProgress(done.incrementAndGet());
          }
        },
        workers);
  }

  private Run findOrRun(Schedule schedule, List<Integer> leaders, String strategy)
      throws Exception {
    Optional<Run> saved = store.flatMap(runs -> runs.find(schedule, leaders, strategy));
    if (saved.isPresent()) {
      reused.incrementAndGet();
      return saved.get();
    }
    Run run = runner.run(schedule, leaders, strategy);
    if (store.isPresent()) {
      store.get().save(schedule, leaders, strategy, run);
    }
    return run;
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
        (System.nanoTime() - startNanos)
            / 1e9
            * (added.get() - finished)
            / Math.max(1, finished - reused.get());
    progress.show(
        "%d of %d runs, about %.0f s left"
            .formatted(finished, added.get(), Math.ceil(secondsLeft)));
  }

  @Override
  public void close() {
    workers.shutdownNow();
    progress.clear();
    scratch.ifPresent(Scratch::close);
  }
}
