package io.vantage.cluster.raft.atomix.storage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures how long the logs of a replica wait for its disk. Even a good disk stalls now and then,
 * so the result is the shortest of the latest flushes. Thread-safe.
 */
public final class FlushTimer {
  /** A slow period is ignored unless it lasts this long, and for {@link #MIN_FLUSHES} flushes. */
  private static final long WINDOW_NANOS = 200_000_000;

  private static final int MIN_FLUSHES = 3;

  private record Flush(long endNanos, long nanos) {}

  private final Deque<Long> startsInProgress = new ArrayDeque<>();
  private final Deque<Flush> latest = new ArrayDeque<>();

  /** Runs a flush, and records its duration. */
  public void time(Runnable flush) {
    long start = begin();
    try {
      flush.run();
    } finally {
      end(start);
    }
  }

  private synchronized long begin() {
    startsInProgress.addLast(System.nanoTime());
    return startsInProgress.getLast();
  }

  private synchronized void end(long start) {
    long now = System.nanoTime();
    startsInProgress.remove(start);
    latest.addLast(new Flush(now, now - start));
    while (latest.size() > MIN_FLUSHES && now - latest.getFirst().endNanos > WINDOW_NANOS) {
      latest.removeFirst();
    }
  }

  /** Returns the current time of a flush. It keeps growing while the disk hangs. */
  public synchronized Duration current() {
    long shortest = latest.stream().mapToLong(Flush::nanos).min().orElse(0);
    long hanging =
        startsInProgress.isEmpty()
            ? 0
            : System.nanoTime() - startsInProgress.getFirst() - WINDOW_NANOS;
    return Duration.ofNanos(Math.max(shortest, hanging));
  }
}
