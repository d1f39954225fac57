package io.vantage.testbed.experiment.plan;

import com.google.common.collect.Iterables;
import io.vantage.testbed.experiment.plan.Injection.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Generates the disturbances that the SEER paper injects (section IV), and some others. At regular
 * intervals, one random replica is disturbed, and the previously disturbed one recovers. That
 * recovery is our choice, because the paper does not say whether an injection ends the previous
 * one.
 */
public enum Scenario {
  DELAY(Kind.DELAY),
  CPU(Kind.CPU),
  LIMIT(Kind.CPU_LIMIT),
  /** The limit is what {@link #CPU} leaves of the core. This scenario is not in the paper. */
  HARD_LIMIT(Kind.CPU_LIMIT),
  MIXED(Kind.DELAY, Kind.CPU, Kind.CPU_LIMIT),
  /**
   * Most requests come from around a random site, which changes. This scenario is not in the paper.
   */
  HOT_SPOT(Kind.HOT_SPOT),
  /** All replicas are about equally busy all the time. This scenario is not in the paper. */
  BUSY,
  /** Nothing is injected. This scenario is not in the paper. */
  QUIET;

  /** The share of the requests that come from a hot spot. */
  static final double HOT_SHARE = 0.8;

  private final List<Kind> kinds;

  Scenario(Kind... kinds) {
    this.kinds = List.of(kinds);
  }

  /** Returns the name in files and on the command line, such as {@code hot-spot}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Generates the injections of one run, in chronological order. */
  List<Injection> injections(Experiment experiment, SplittableRandom random) {
    List<Injection> all = new ArrayList<>();
    int replicas = experiment.replicas();
    int[] sources = experiment.sites().withHosts();
    for (int i = 0; i * experiment.intervalSeconds() < experiment.seconds(); i++) {
      double time = i * experiment.intervalSeconds();
      if (this == BUSY) {
        IntStream.range(0, replicas)
            .forEach(r -> all.add(new Injection(time, Kind.CPU, r, random.nextDouble(0.65, 0.75))));
      } else if (this == HOT_SPOT) {
        all.add(
            new Injection(time, Kind.HOT_SPOT, sources[random.nextInt(sources.length)], HOT_SHARE));
      } else if (this != QUIET) {
        if (i > 0) {
          Injection before = Iterables.getLast(all);
          all.add(new Injection(time, before.kind(), before.target(), before.kind().normal));
        }
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        all.add(new Injection(time, kind, random.nextInt(replicas), draw(kind, replicas, random)));
      }
    }
    return all;
  }

  /**
   * Returns the value of an injection. The paper gives ranges for 3, 5 and 7 replicas, and other
   * sizes use the nearest of these.
   */
  private double draw(Kind kind, int replicas, SplittableRandom random) {
    // The paper's CPU disturbances are 5 % milder for 5 replicas, and 10 % milder for 7.
    double reduction = 0.05 * Math.max(0, Math.min(2, (replicas - 3) / 2));
    return switch (kind) {
      case CPU -> random.nextDouble(0.7, 0.9) - reduction;
      case CPU_LIMIT ->
          this == HARD_LIMIT
              ? 1 - draw(Kind.CPU, replicas, random)
              : random.nextDouble(0.1, 0.5) + reduction;
      default -> random.nextDouble(5, 35);
    };
  }
}
