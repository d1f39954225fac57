package io.vantage.openflow.session;

import java.time.Duration;

/** Computes an exponential back-off between attempts. Confined to one thread. */
public final class Backoff {
  private final Duration first;
  private final Duration longest;
  private int failures;

  public Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  /** Counts a failure, and returns how long to wait. The time doubles with each failure. */
  public Duration next() {
    Duration pause = first.multipliedBy(1L << Math.min(failures, 20));
    failures++;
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
