package io.vantage.testbed.lab;

/** Measures the longest time between two responses, as a client sees it. Thread-safe. */
public final class LongestGap {
  private long lastNanos = System.nanoTime();
  private long longestNanos;

  /** Records that a response has arrived now. */
  public synchronized void answered() {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos);
    lastNanos = now;
  }

  /** Returns the longest gap in milliseconds since the last call, including the current one. */
  public synchronized double takeMillis() {
    long longest = Math.max(longestNanos, System.nanoTime() - lastNanos);
    longestNanos = 0;
    return longest / 1e6;
  }
}
