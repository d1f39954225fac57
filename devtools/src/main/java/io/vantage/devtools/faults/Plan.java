package io.vantage.devtools.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Describes one run of the fault-injection test: the shape of the cluster and the faults, which are
 * all derived from a seed.
 *
 * @param seed also determines the random events during the run
 * @param partitions the number of partitions besides the system partition
 * @param noisy whether the links between replicas lose, duplicate and delay messages throughout the
 *     run
 * @param strategy the placement strategy of SEER
 * @param faults the faults in chronological order
 */
record Plan(
    long seed, int replicas, int partitions, boolean noisy, String strategy, List<Fault> faults) {
  /** The time for which the load runs and faults are injected. */
  static final long LOAD_MILLIS = 20_000;

  private static final int MAX_FAULTS = 25;
  private static final List<String> STRATEGIES = List.of("off", "vantage");

  Plan {
    faults = List.copyOf(faults);
  }

  static Plan of(long seed, List<Integer> sizes) {
    SplittableRandom random = new SplittableRandom(seed);
    int replicas = sizes.get(random.nextInt(sizes.size()));
    int partitions = random.nextInt(1, 3);
    boolean noisy = random.nextBoolean();
    String strategy = STRATEGIES.get(random.nextInt(STRATEGIES.size()));
    List<Fault> faults = new ArrayList<>();
    for (int left = random.nextInt(1, MAX_FAULTS + 1); left > 0; left--) {
      faults.add(Fault.draw(random, LOAD_MILLIS));
    }
    faults.sort(Comparator.comparingLong(Fault::atMillis));
    return new Plan(seed, replicas, partitions, noisy, strategy, faults);
  }

  Plan with(List<Fault> others) {
    return new Plan(seed, replicas, partitions, noisy, strategy, others);
  }

  Plan quiet() {
    return new Plan(seed, replicas, partitions, false, strategy, faults);
  }

  /** Returns the longest planned freeze of a process. */
  Duration longestFreeze() {
    return Duration.ofMillis(
        faults.stream()
            .filter(fault -> fault.kind() == Fault.Kind.FREEZE)
            .mapToLong(Fault::millis)
            .max()
            .orElse(0));
  }
}
