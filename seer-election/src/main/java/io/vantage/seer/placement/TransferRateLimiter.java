package io.vantage.seer.placement;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.Map;

/** Limits leadership transfers to a maximum number per minute, and enforces a minimum term. */
final class TransferRateLimiter {
  private static final double MINUTE = 60_000;

  /** The back-off after a failed transfer. It doubles with each failure for the same target. */
  private static final double FIRST_PAUSE = 2_000;

  private static final double MAX_PAUSE = 300_000;

  private final PlacementSettings settings;

  /** Times of the latest transfers, as many as a minute may have. */
  private final EvictingQueue<Double> transfers;

  private final Map<PartitionId, Double> ledSince = new HashMap<>();
  private final Table<PartitionId, ReplicaId, Pause> pauses = HashBasedTable.create();

  private record Pause(double sinceMillis, double millis) {}

  TransferRateLimiter(PlacementSettings settings) {
    this.settings = settings;
    this.transfers = EvictingQueue.create(settings.transfersPerMinute());
  }

  /** Returns whether a transfer may begin now. */
  boolean allows(PartitionId partition, double nowMillis) {
    boolean justFailed =
        pauses.row(partition).values().stream()
            .anyMatch(pause -> nowMillis < pause.sinceMillis + FIRST_PAUSE);
    double term = nowMillis - ledSince.getOrDefault(partition, Double.NEGATIVE_INFINITY);
    return !justFailed
        && term >= settings.minimumTermMillis()
        && (transfers.remainingCapacity() > 0 || nowMillis - transfers.element() >= MINUTE);
  }

  /** Returns whether the target has lately failed to take over, so that another may be tried. */
  boolean avoids(PartitionId partition, ReplicaId target, double nowMillis) {
    Pause pause = pauses.get(partition, target);
    return pause != null && nowMillis < pause.sinceMillis + pause.millis;
  }

  /** Counts a transfer that begins now, whether or not it succeeds. */
  void acquire(double nowMillis) {
    transfers.add(nowMillis);
  }

  /** Starts a back-off after a failed transfer, because a failed transfer also holds commands. */
  void failed(PartitionId partition, ReplicaId target, double nowMillis) {
    Pause old = pauses.get(partition, target);
    boolean again = old != null && nowMillis - old.sinceMillis <= 2 * MAX_PAUSE;
    double millis = again ? Math.min(MAX_PAUSE, 2 * old.millis) : FIRST_PAUSE;
    pauses.put(partition, target, new Pause(nowMillis, millis));
  }

  /** Records that a replica has become the leader. */
  void succeeded(PartitionId partition, ReplicaId target, double nowMillis) {
    ledSince.put(partition, nowMillis);
    pauses.remove(partition, target);
  }
}
