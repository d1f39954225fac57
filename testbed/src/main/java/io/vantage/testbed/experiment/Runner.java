package io.vantage.testbed.experiment;

import io.vantage.testbed.lab.ProgressLine;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs experiments, either in simulation or on a live cluster. */
interface Runner {
  /**
   * Runs an experiment until all requests are answered.
   *
   * @param rotation selects the initial leaders, see {@link Experiment#leaders}
   * @param strategy the placement strategy, or "off"
   * @throws IllegalStateException if the replicas cannot serve the load
   */
  Run run(Experiment experiment, int rotation, String strategy) throws Exception;

  /**
   * Returns a runner that delegates to this one and shows its progress. It is thread-safe if this
   * one is.
   *
   * @param steps the total number of runs
   */
  default Runner withProgress(ProgressLine progress, int steps) {
    AtomicInteger done = new AtomicInteger();
    long begin = System.nanoTime();
    return (experiment, rotation, strategy) -> {
      Run run = run(experiment, rotation, strategy);
      synchronized (done) {
        int finished = done.incrementAndGet();
        double secondsLeft =
            Math.ceil((System.nanoTime() - begin) / 1e9 * (steps - finished) / finished);
        progress.show("%d of %d runs, about %.0f s left".formatted(finished, steps, secondsLeft));
        if (finished == steps) {
          progress.clear();
        }
      }
      return run;
    };
  }
}
