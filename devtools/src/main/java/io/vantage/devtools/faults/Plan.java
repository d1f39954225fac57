package io.vantage.devtools.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Describes one run of the fault-injection test. Everything in it is derived from a seed.
 *
 * <p>Each seed uses only a random subset of the kinds of faults, and of the situations at which
 * faults are aimed. This is swarm testing (Groce and others, ISSTA 2012). It finds more than using
 * all kinds at once, because some faults undo the effect of others. For example, frequent restarts
 * hide a replica that is stuck.
 *
 * @param seed also determines the settings and the random events during the run
 * @param partitions the number of partitions besides the system partition
 * @param noisy whether the links between replicas lose, duplicate and delay messages throughout the
 *     run
 * @param faults the faults in chronological order
 */
record Plan(
    long seed, Layer layer, int replicas, int partitions, boolean noisy, List<Fault> faults) {
  /** The part of Vantage that a run tests. */
  enum Layer {
    /** Only the Raft layer, with a small state machine. Such a run is short and quick. */
    RAFT(8_000),
    /** Whole replicas with apps and SEER, and switches with hosts. */
    CONTROLLER(20_000);

    /** The time for which the load runs and faults are injected. */
    final long loadMillis;

    Layer(long loadMillis) {
      this.loadMillis = loadMillis;
    }

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final int MAX_FAULTS = 25;

  Plan {
    faults = List.copyOf(faults);
  }

  static Plan of(long seed, Layer layer, List<Integer> sizes) {
    return of(seed, layer, sizes, Fault.Kind.of(layer));
  }

  /** Draws a plan whose faults are some of the given kinds. */
  static Plan of(long seed, Layer layer, List<Integer> sizes, List<Fault.Kind> allowed) {
    SplittableRandom random = new SplittableRandom(seed);
    int replicas = sizes.get(random.nextInt(sizes.size()));
    int partitions = layer == Layer.RAFT ? random.nextInt(6) / 5 : random.nextInt(1, 3);
    boolean noisy = random.nextBoolean();
    List<Fault.Kind> kinds = subset(allowed, Math.min(2, allowed.size()), random);
    List<RareSituation> targets = subset(List.of(RareSituation.values()), 1, random);
    double aimedShare = random.nextInt(4) / 4.0;
    long longestMillis = 1000L << random.nextInt(4);
    List<Fault> faults = new ArrayList<>();
    for (int left = random.nextInt(3, MAX_FAULTS + 1); left > 0; left--) {
      faults.add(
          new Fault(
              random.nextLong(layer.loadMillis),
              Optional.of(oneOf(targets, random)).filter(it -> random.nextDouble() < aimedShare),
              oneOf(kinds, random),
              random.nextInt(1000),
              random.nextInt(1000),
              random.nextLong(longestMillis)));
    }
    faults.sort(Comparator.comparingLong(Fault::atMillis));
    return new Plan(seed, layer, replicas, partitions, noisy, faults);
  }

  /** Returns some of the values. Small subsets are more likely than large ones. */
  private static <T> List<T> subset(List<T> values, int atLeast, SplittableRandom random) {
    List<T> shuffled = new ArrayList<>(values);
    Collections.shuffle(shuffled, new Random(random.nextLong()));
    double size = atLeast * Math.pow((double) values.size() / atLeast, random.nextDouble());
    return shuffled.subList(0, (int) Math.ceil(size));
  }

  static <T> T oneOf(List<T> values, SplittableRandom random) {
    return values.get(random.nextInt(values.size()));
  }

  Plan with(List<Fault> others) {
    return new Plan(seed, layer, replicas, partitions, noisy, others);
  }

  Plan quiet() {
    return new Plan(seed, layer, replicas, partitions, false, faults);
  }

  /** Returns an upper bound of the time for which the faults can hold up a message. */
  Duration longestDelay() {
    return Duration.ofMillis(
        faults.stream()
            .filter(fault -> fault.kind().delaysMessages())
            .mapToLong(fault ->
                fault.kind() == Fault.Kind.RESTART_APP
                    ? AppRestarts.MAX_PAUSE_MILLIS
                    : fault.millis())
            .sum());
  }
}
