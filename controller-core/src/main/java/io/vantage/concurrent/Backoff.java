package io.vantage.concurrent;

import java.time.Duration;

/** Computes an exponential back-off between attempts. Only one thread may use it at a time. */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 20;

  private final Duration first;
  private final Duration longest;
  private int failures;

  public Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  /** Counts a failure, and returns how long to wait. The time doubles with each failure. */
  public Duration next() {
    Duration pause = peek();
    failures++;
    return pause;
  }

  /** Returns what {@link #next} would return, without counting a failure. */
  public Duration peek() {
    Duration pause = first.multipliedBy(1L << Math.min(failures, MAX_DOUBLINGS));
    return pause.compareTo(longest) < 0 ? pause : longest;
  }

  /** Returns the number of failures since the last {@link #reset}. */
  public int failures() {
    return failures;
  }

  public void reset() {
    failures = 0;
  }
}
