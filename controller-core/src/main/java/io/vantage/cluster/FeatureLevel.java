package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.cluster.codec.IncompatibleUpdateException;

/**
 * The feature level of a cluster, which makes rolling upgrades possible. It defines which updates
 * exist, what applying them does, and how the state is stored.
 *
 * <p>The level is committed in the log, so replicas of different releases behave the same at every
 * index. The level can only be raised, and only to a level that all members support.
 *
 * <p>A release that changes updates or their storage adds a level. That release must also keep the
 * behaviour of at least the two previous levels.
 */
public record FeatureLevel(int number) implements Comparable<FeatureLevel> {
  /** The level at which every log starts. It is the level of release 1.0. */
  public static final FeatureLevel FIRST = new FeatureLevel(1);

  /** The highest level that this release supports. */
  public static final FeatureLevel SUPPORTED = new FeatureLevel(1);

  public FeatureLevel {
    checkArgument(number >= 1 && number <= 100, "level must be 1..100, not %s", number);
  }

  public boolean isBelow(FeatureLevel other) {
    return number < other.number;
  }

  /**
   * Checks that this release supports this level, and returns the level.
   *
   * @throws IncompatibleUpdateException if this release is too old for the level
   */
  public FeatureLevel requireSupported() {
    if (SUPPORTED.isBelow(this)) {
      throw new IncompatibleUpdateException(
          "the cluster is at %s, but this release supports only %s. Upgrade this replica"
              .formatted(this, SUPPORTED));
    }
    return this;
  }

  @Override
  public int compareTo(FeatureLevel other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return "level " + number;
  }
}
