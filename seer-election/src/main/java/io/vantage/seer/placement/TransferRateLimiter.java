package io.vantage.seer.placement;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the rate of the leader transfers of each partition, with a token bucket. Tokens come back
 * evenly, so earlier transfers never hold up an urgent one for long: at 30 a minute, for two
 * seconds.
 */
final class TransferRateLimiter {
  private static final double MINUTE_MILLIS = 60_000;

  /** The number of transfers that may follow each other quickly. */
  private static final int BURST = 3;

  /**
   * The back-off after a failed transfer. The back-off doubles with each failed transfer to the
   * same replica.
   */
  private static final double FIRST_BACKOFF_MILLIS = 2_000;

  private static final double MAX_BACKOFF_MILLIS = 300_000;

  private final PlacementSettings settings;

  /** When each partition's bucket will be full again. */
  private final Map<PartitionId, Double> refilledAtMillis = new HashMap<>();

  private final double millisPerToken;

  private final Map<PartitionId, Double> leaderSinceMillis = new HashMap<>();
  private final Table<PartitionId, ReplicaId, Backoff> backoffs = HashBasedTable.create();

  private record Backoff(double sinceMillis, double millis) {}

  TransferRateLimiter(PlacementSettings settings) {
    this.settings = settings;
    this.millisPerToken = MINUTE_MILLIS / settings.transfersPerMinute();
  }

  /** Returns whether a transfer may begin now. */
  boolean allows(PartitionId partition, double nowMillis) {
    boolean justFailed =
        backoffs.row(partition).values().stream()
            .anyMatch(backoff -> nowMillis < backoff.sinceMillis + FIRST_BACKOFF_MILLIS);
    double millisAsLeader =
        nowMillis - leaderSinceMillis.getOrDefault(partition, Double.NEGATIVE_INFINITY);
    return !justFailed
        && millisAsLeader >= settings.minTimeAsLeaderMillis()
        && refilledAtMillis.getOrDefault(partition, nowMillis) - nowMillis
            <= (BURST - 1) * millisPerToken;
  }

  /**
   * Returns whether the target has recently failed to take over. Another replica may be tried
   * meanwhile.
   */
  boolean isBackingOff(PartitionId partition, ReplicaId target, double nowMillis) {
    Backoff backoff = backoffs.get(partition, target);
    return backoff != null && nowMillis < backoff.sinceMillis + backoff.millis;
  }

  /** Counts a transfer that begins now, whether or not it succeeds. */
  void acquire(PartitionId partition, double nowMillis) {
    double refilledAt = Math.max(nowMillis, refilledAtMillis.getOrDefault(partition, nowMillis));
    refilledAtMillis.put(
        partition, Math.min(refilledAt + millisPerToken, nowMillis + BURST * millisPerToken));
  }

  /**
   * Starts a back-off after a failed transfer. Every transfer delays new commands, even one that
   * fails, so it must not be retried at once.
   */
  void failed(PartitionId partition, ReplicaId target, double nowMillis) {
    Backoff old = backoffs.get(partition, target);
    boolean again = old != null && nowMillis - old.sinceMillis <= 2 * MAX_BACKOFF_MILLIS;
    double millis = again ? Math.min(MAX_BACKOFF_MILLIS, 2 * old.millis) : FIRST_BACKOFF_MILLIS;
    backoffs.put(partition, target, new Backoff(nowMillis, millis));
  }

  /** Records that a replica has become the leader. */
  void succeeded(PartitionId partition, ReplicaId target, double nowMillis) {
    leaderSinceMillis.put(partition, nowMillis);
    backoffs.remove(partition, target);
  }
}
