package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * A level of behaviour: which updates exist, what applying them does, and how the state is stored.
 * It is committed in the log, so replicas of different releases act alike at every index. It only
 * rises, and only to a level that all members support.
 *
 * <p>A release that changes any of this adds a level, and keeps the behaviour of at least the two
 * before it.
 */
public record Level(int number) implements Comparable<Level> {
  /** The level of clusters that were formed before release 1.0. */
  public static final Level V0 = new Level(0);

  /** Release 1.0: unreadable updates are skipped; members and partitions can change. */
  public static final Level V1 = new Level(1);

  /** The highest level of this release. */
  public static final Level SUPPORTED = V1;

  public Level {
    checkArgument(number >= 0 && number <= 100, "level must be 0..100, not %s", number);
  }

  public boolean isBelow(Level other) {
    return number < other.number;
  }

  /**
   * Returns this level, which a log or a snapshot asks for.
   *
   * @throws IncompatibleUpdateException if this release is too old for it
   */
  public Level requireSupported() {
    if (SUPPORTED.isBelow(this)) {
      throw new IncompatibleUpdateException(
          "the cluster is at %s, but this release supports only %s; upgrade this replica"
              .formatted(this, SUPPORTED));
    }
    return this;
  }

  @Override
  public int compareTo(Level other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return "level " + number;
  }
}
