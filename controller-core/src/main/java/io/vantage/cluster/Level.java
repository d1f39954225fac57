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
  /** The level at which every log starts. It is the level of release 1.0. */
  public static final Level FIRST = new Level(1);

  /** The highest level that this release supports. */
  public static final Level SUPPORTED = new Level(1);

  public Level {
    checkArgument(number >= 1 && number <= 100, "level must be 1..100, not %s", number);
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
