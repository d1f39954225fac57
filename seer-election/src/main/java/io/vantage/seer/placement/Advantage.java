package io.vantage.seer.placement;

import io.vantage.cluster.ReplicaId;

/**
 * Follows which of two replicas would be the better leader of a partition, while one of them leads.
 * From the earlier advantages, it judges whether the current one will last.
 *
 * <p>The worst reaction to a short disturbance is to move just before its end. So an advantage is
 * believed either at once, or only when it has clearly outlived the short ones.
 */
final class Advantage {
  /** The factor by which evidence for a transfer must exceed the evidence against it. */
  static final double SAFETY_FACTOR = 2;

  /** An advantage that ends within this time was not worth a transfer. */
  private static final double SHORT_LIVED_MILLIS = 3_500;

  /** An advantage of this age is no longer taken for a burst. */
  private static final double LASTING_MILLIS = 5_000;

  /** The time constant with which the past is forgotten. */
  private static final double MEMORY_MILLIS = 60_000;

  /** Larger differences are remembered as this, so that one overload does not hide the next. */
  private static final double MAX_REMEMBERED_MILLIS = 100;

  /** If all replicas become overloaded at once, their reports show it within this time. */
  private static final double REPORTING_MILLIS = 250;

  /** A change of the gain has happened at most this long before it is reported. */
  private static final double NEWS_MILLIS = 100;

  /** Two noises are alike if the smaller one exceeds this share of the larger one. */
  private static final double ALIKE_SHARE = 1 / 3.0;

  private ReplicaId better;
  private double updatedAt;
  private double since = Double.NEGATIVE_INFINITY;
  private double transferredAt = Double.NEGATIVE_INFINITY;

  /**
   * By how much the better replica is better now, at most during this advantage, and on average.
   */
  private double currentMillis;

  private double peakMillis;
  private double meanMillis;
  private double meanSpanMillis = LASTING_MILLIS;

  /** The share of the time in which the better replica has been the better one. */
  private double timeShare;

  /** The highest peak of the short-lived advantages of the better replica, and of its rival. */
  private double ownNoiseMillis;

  private double rivalNoiseMillis;

  /** The age at which an advantage has caused a transfer, only to end soon after it. */
  private double misleadingAgeMillis;

  private double loss;

  /** The gain that was last added to the loss. */
  private double lastCounted;

  /** Starts with the first gain of the other replica, which stands for the unknown past. */
  Advantage(ReplicaId leader, double gainMillis, double nowMillis) {
    better = leader;
    timeShare = gainMillis > 0 ? 0 : 1;
    meanMillis = Math.copySign(Math.min(Math.abs(gainMillis), MAX_REMEMBERED_MILLIS), -gainMillis);
    updatedAt = nowMillis;
  }

  /**
   * Records how much sooner the other replica would answer than the leader, which may be negative.
   */
  void add(ReplicaId leader, ReplicaId other, double gainMillis, double nowMillis) {
    double stepMillis = Math.min(ClusterMetrics.SILENT_MILLIS, nowMillis - updatedAt);
    double decay = Math.exp((updatedAt - nowMillis) / MEMORY_MILLIS);
    ownNoiseMillis *= decay;
    rivalNoiseMillis *= decay;
    misleadingAgeMillis *= decay;
    updatedAt = nowMillis;

    ReplicaId betterNow = gainMillis > 0 ? other : leader;
    if (!betterNow.equals(better)) {
      passTo(betterNow);
    }
    currentMillis = Math.abs(gainMillis);
    double remembered = Math.min(currentMillis, MAX_REMEMBERED_MILLIS);
    peakMillis = Math.max(peakMillis, remembered);
    // After a surprise, the conditions are new, and the mean of the old ones says little.
    meanSpanMillis =
        isSurprising() ? LASTING_MILLIS : Math.min(MEMORY_MILLIS, meanSpanMillis + stepMillis);
    meanMillis += (remembered - meanMillis) * stepMillis / meanSpanMillis;
    timeShare += (1 - timeShare) * stepMillis / MEMORY_MILLIS;
    // Replicas report a change at once, so the earlier gain has held for most of a long step.
    double newMillis = Math.min(stepMillis, NEWS_MILLIS);
    double counted = Math.max(gainMillis, -remembered);
    loss =
        Math.max(0, loss + (counted * newMillis + lastCounted * (stepMillis - newMillis)) / 1_000);
    lastCounted = counted;
  }

  private void passTo(ReplicaId replica) {
    boolean hasMisled =
        updatedAt - transferredAt < SHORT_LIVED_MILLIS && transferredAt - since < MEMORY_MILLIS;
    if (hasMisled) {
      misleadingAgeMillis = Math.max(misleadingAgeMillis, transferredAt - since);
    }
    if (hasMisled || updatedAt - since < SHORT_LIVED_MILLIS) {
      ownNoiseMillis = Math.max(ownNoiseMillis, peakMillis);
    }
    better = replica;
    since = updatedAt;
    peakMillis = 0;
    meanMillis = -meanMillis;
    timeShare = 1 - timeShare;
    double formerNoise = ownNoiseMillis;
    ownNoiseMillis = rivalNoiseMillis;
    rivalNoiseMillis = formerNoise;
  }

  /** Records that the partition has a new leader. */
  void moved(ReplicaId to) {
    if (to.equals(better) && loss > 0) {
      transferredAt = updatedAt;
    }
    loss = 0;
    lastCounted = 0;
  }

  /**
   * Returns what requests have lost because the other replica does not lead, in milliseconds times
   * seconds. It shrinks while the leader is better.
   */
  double loss() {
    return loss;
  }

  /**
   * Returns whether the current advantage is much larger than the short-lived ones, is much older,
   * or belongs to the replica that is usually better.
   */
  boolean isLikelyToLast() {
    if (currentMillis > SAFETY_FACTOR * MAX_REMEMBERED_MILLIS) {
      return updatedAt - since >= REPORTING_MILLIS;
    }
    double minAge =
        Math.max(SAFETY_FACTOR * misleadingAgeMillis, isUsuallyBetter() ? 0 : LASTING_MILLIS);
    return isSurprising() || updatedAt - since >= minAge;
  }

  private boolean isSurprising() {
    return currentMillis > SAFETY_FACTOR * noiseMillis();
  }

  /**
   * If only one replica has bursts of trouble, the mean decides, once it outweighs a single burst.
   * If both have them, the mean mostly shows which was lucky, so the median decides.
   */
  private boolean isUsuallyBetter() {
    boolean areBothDisturbed =
        Math.min(Math.max(ownNoiseMillis, peakMillis), rivalNoiseMillis)
            > ALIKE_SHARE * noiseMillis();
    return areBothDisturbed
        ? timeShare > 0.5
        : meanMillis * meanSpanMillis > noiseMillis() * SHORT_LIVED_MILLIS / 3;
  }

  private double noiseMillis() {
    return Math.max(ownNoiseMillis, rivalNoiseMillis);
  }
}
