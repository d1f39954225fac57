package io.vantage.testbed.experiment;

import io.vantage.testbed.experiment.Injection.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates the disturbances that the SEER paper injects (section VI). At regular intervals, one
 * random replica is disturbed, and the previously disturbed one recovers. That recovery is our
 * choice, because the paper does not say whether an injection ends the previous one.
 */
enum Scenario {
  DELAY(Kind.DELAY_MS),
  CPU(Kind.CPU_PERCENT),
  LIMIT(Kind.LIMIT_PERCENT),
  MIXED(Kind.DELAY_MS, Kind.CPU_PERCENT, Kind.LIMIT_PERCENT),
  /** Nothing is injected. This scenario is not in the paper. */
  QUIET,
  /** All replicas are about equally busy all the time. This scenario is not in the paper. */
  BUSY;

  /** The time before the first injection. */
  static final double WARM_UP_SECONDS = 5;

  private final List<Kind> kinds;

  Scenario(Kind... kinds) {
    this.kinds = List.of(kinds);
  }

  /** Generates the injections for a seed. */
  InjectionTrace trace(int replicas, int injections, double intervalSeconds, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Injection> generated = new ArrayList<>();
    for (int i = 0; i < injections; i++) {
      double time = WARM_UP_SECONDS + i * intervalSeconds;
      if (kinds.isEmpty()) {
        for (int replica = 0; replica < replicas; replica++) {
          double load = this == BUSY ? 0.65 + 0.1 * random.nextDouble() : 0;
          generated.add(new Injection(time, Kind.CPU_PERCENT, replica, load));
        }
        continue;
      }
      Kind kind = kinds.get(random.nextInt(kinds.size()));
      int replica = random.nextInt(replicas);
      double value = draw(kind, replicas, random.nextDouble());
      if (i > 0) {
        Injection before = generated.get(generated.size() - 1);
        generated.add(new Injection(time, before.kind(), before.replica(), before.kind().normal));
      }
      generated.add(new Injection(time, kind, replica, value));
    }
    return new InjectionTrace(generated, WARM_UP_SECONDS + injections * intervalSeconds);
  }

  /**
   * Returns the value of an injection. The paper gives ranges for 3, 5 and 7 replicas, and other
   * sizes use the nearest of these.
   */
  private static double draw(Kind kind, int replicas, double uniform) {
    // The paper's CPU disturbances are 5 % milder for 5 replicas, and 10 % milder for 7.
    double reduction = 0.05 * Math.max(0, Math.min(2, (replicas - 3) / 2));
    return switch (kind) {
      case DELAY_MS -> 5 + uniform * 30;
      case CPU_PERCENT -> 0.7 - reduction + 0.2 * uniform;
      case LIMIT_PERCENT -> 0.1 + reduction + 0.4 * uniform;
    };
  }
}
