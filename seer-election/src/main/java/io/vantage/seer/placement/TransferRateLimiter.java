package io.vantage.seer.placement;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Backoff;
import java.time.Duration;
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
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);

  private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  private final PlacementSettings settings;

  /** When each partition's bucket will be full again. */
  private final Map<PartitionId, Double> refilledAtMillis = new HashMap<>();

  private final double millisPerToken;

  private final Map<PartitionId, Double> leaderSinceMillis = new HashMap<>();
  private final Table<PartitionId, ReplicaId, Pause> pauses = HashBasedTable.create();

  private record Pause(double sinceMillis, double millis, Backoff backoff) {}

  TransferRateLimiter(PlacementSettings settings) {
    this.settings = settings;
    this.millisPerToken = MINUTE_MILLIS / settings.transfersPerMinute();
  }

  /** Returns whether a transfer may begin now. */
  boolean allows(PartitionId partition, double nowMillis) {
    boolean justFailed =
        pauses.row(partition).values().stream()
            .anyMatch(pause -> nowMillis < pause.sinceMillis + FIRST_BACKOFF.toMillis());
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
    Pause pause = pauses.get(partition, target);
    return pause != null && nowMillis < pause.sinceMillis + pause.millis;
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
    Pause old = pauses.get(partition, target);
    boolean again = old != null && nowMillis - old.sinceMillis <= 2 * MAX_BACKOFF.toMillis();
    Backoff backoff = again ? old.backoff : new Backoff(FIRST_BACKOFF, MAX_BACKOFF);
    pauses.put(
        partition, target, new Pause(nowMillis, (double) backoff.next().toMillis(), backoff));
  }

  /** Records that a replica has become the leader. */
  void succeeded(PartitionId partition, ReplicaId target, double nowMillis) {
    leaderSinceMillis.put(partition, nowMillis);
    pauses.remove(partition, target);
  }
}
