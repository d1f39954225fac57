package io.vantage.cluster.raft.atomix;

import com.google.common.collect.Iterables;
import io.vantage.cluster.ReplicaId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Distinguishes distant replicas from near ones, by the fastest recent response to any request. A
 * mean would make a busy replica seem distant, and it would then get many small batches just when
 * it needs few large ones. Thread-safe.
 */
public final class Distances {
  private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** A replica is distant if it has kept answering for this long, but never quickly. */
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A series of slow responses. A fast response or a silence ends it. */
  private record SlowSeries(long firstNanos, long lastNanos) {
    boolean continues() {
      return System.nanoTime() - lastNanos < WINDOW_NANOS;
    }

    boolean showsDistance() {
      return lastNanos - firstNanos >= WINDOW_NANOS && continues();
    }
  }

  private final Map<ReplicaId, SlowSeries> slow = new ConcurrentHashMap<>();

  /** Records that a replica has just answered a request, or echoed a heartbeat. */
  public void record(ReplicaId from, long roundTripNanos) {
    long now = System.nanoTime();
    if (roundTripNanos < NEAR_NANOS) {
      slow.remove(from);
    } else {
      slow.compute(
          from,
          (id, series) ->
              new SlowSeries(series != null && series.continues() ? series.firstNanos : now, now));
    }
  }

  boolean isDistant(ReplicaId replica) {
    SlowSeries series = slow.get(replica);
    return series != null && series.showsDistance();
  }

  public boolean isAnyDistant() {
    return Iterables.any(slow.values(), SlowSeries::showsDistance);
  }
}
