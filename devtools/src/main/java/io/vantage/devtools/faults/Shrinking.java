package io.vantage.devtools.faults;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the fewest faults that still show a violation, by removing halves first, then smaller
 * parts, until none can be removed alone.
 */
final class Shrinking {
  /** Runs a plan. */
  @FunctionalInterface
  interface Trial {
    FaultRun.Outcome run(Plan plan) throws Exception;
  }

  private Shrinking() {}

  static FaultRun.Outcome shrink(FaultRun.Outcome found, Trial trial) throws Exception {
    FaultRun.Outcome least = found;
    FaultRun.Outcome before;
    do { // what was needed at first may not be without the faults that were removed later
      before = least;
      least = shrinkOnce(before, trial);
    } while (!least.plan().equals(before.plan()));
    return least;
  }

  private static FaultRun.Outcome shrinkOnce(FaultRun.Outcome found, Trial trial) throws Exception {
    FaultRun.Outcome least = found;
    if (found.plan().noisy()) {
      FaultRun.Outcome quiet = trial.run(found.plan().quiet());
      least = quiet.isClean() ? found : quiet;
    }
    for (int part = least.plan().faults().size(); part >= 1; part /= 2) {
      int from = 0;
      while (from < least.plan().faults().size()) {
        List<Fault> rest = new ArrayList<>(least.plan().faults());
        rest.subList(from, Math.min(from + part, rest.size())).clear();
        FaultRun.Outcome tried = trial.run(least.plan().with(rest));
        if (tried.isClean()) {
          from += part;
        } else {
          least = tried;
        }
      }
    }
    return least;
  }
}
