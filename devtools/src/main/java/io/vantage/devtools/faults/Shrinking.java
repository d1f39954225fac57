package io.vantage.devtools.faults;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds a minimal set of faults that still causes a violation. It removes large groups of faults
 * first and then smaller ones, until no single fault can be removed.
 */
final class Shrinking {
  /** Runs a plan. */
  @FunctionalInterface
  interface Trial {
    FaultRun.Outcome run(Plan plan) throws Exception;
  }

  private Shrinking() {}

  static FaultRun.Outcome shrink(FaultRun.Outcome found, Trial trial) throws Exception {
    FaultRun.Outcome smallest = found;
    FaultRun.Outcome before;
    // Removing later faults may have made an earlier one unnecessary.
    do {
      before = smallest;
      smallest = shrinkOnce(before, trial);
    } while (!smallest.plan().equals(before.plan()));
    return smallest;
  }

  private static FaultRun.Outcome shrinkOnce(FaultRun.Outcome found, Trial trial) throws Exception {
    FaultRun.Outcome smallest = found;
    if (found.plan().noisy()) {
      FaultRun.Outcome quiet = trial.run(found.plan().quiet());
      smallest = quiet.isClean() ? found : quiet;
    }
    for (int groupSize = smallest.plan().faults().size(); groupSize >= 1; groupSize /= 2) {
      int from = 0;
      while (from < smallest.plan().faults().size()) {
        List<Fault> remaining = new ArrayList<>(smallest.plan().faults());
        remaining.subList(from, Math.min(from + groupSize, remaining.size())).clear();
        FaultRun.Outcome tried = trial.run(smallest.plan().with(remaining));
        if (tried.isClean()) {
          from += groupSize;
        } else {
          smallest = tried;
        }
      }
    }
    return smallest;
  }
}
