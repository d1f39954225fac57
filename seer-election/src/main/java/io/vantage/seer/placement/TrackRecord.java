package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * The time saved by moving leaders, compared with leaving each where an election or a person placed
 * it. Each elector passes it on to the next.
 *
 * @param ageMillis time since counting began; NaN if it has not
 * @param moves number of completed moves
 * @param failedMoves number of failed moves
 * @param stayedMillis total time that all requests would have taken if no leader had been moved
 * @param savedMillis how much less they took, minus the pauses of the moves; negative if more
 * @param restMillis how much longer SEER rests; 0 if it does not
 * @param minutes variation between minutes
 * @param stayed replica that would lead each partition if no leader had been moved
 */
public record TrackRecord(
    double ageMillis,
    long moves,
    long failedMoves,
    double stayedMillis,
    double savedMillis,
    double restMillis,
    Minutes minutes,
    Map<PartitionId, ReplicaId> stayed) {
  private static final double NORMAL_95 = 1.96;

  public TrackRecord {
    stayed = Map.copyOf(stayed);
  }

  /**
   * Sums over the complete minutes with requests.
   *
   * @param count number of minutes
   * @param stayedSquares squares of the time that the requests of each minute would have taken
   * @param savedSquares squares of the time saved in each minute
   * @param products products of both
   */
  public record Minutes(long count, double stayedSquares, double savedSquares, double products) {
    /** Fewer minutes say nothing about the variation. */
    private static final int MIN_COUNT = 5;

    static final Minutes NONE = new Minutes(0, 0, 0, 0);

    Minutes and(double stayed, double saved) {
      return new Minutes(
          count + 1,
          stayedSquares + stayed * stayed,
          savedSquares + saved * saved,
          products + stayed * saved);
    }
  }

  /**
   * Returns the share of the response time saved, in percent; NaN while there are no requests.
   * Means little while {@link #savedPercentError} is NaN.
   */
  public double savedPercent() {
    return stayedMillis > 0 ? 100 * savedMillis / stayedMillis : Double.NaN;
  }

  /**
   * Returns half the width of the 95 % confidence interval of {@link #savedPercent}, a ratio of
   * sums over minutes; NaN for fewer than five minutes.
   */
  public double savedPercentError() {
    if (minutes.count < Minutes.MIN_COUNT || !(stayedMillis > 0)) {
      return Double.NaN;
    }
    double ratio = savedMillis / stayedMillis;
    double squares =
        minutes.savedSquares - 2 * ratio * minutes.products + ratio * ratio * minutes.stayedSquares;
    double variance = Math.max(0, squares) * minutes.count / (minutes.count - 1);
    return 100 * NORMAL_95 * Math.sqrt(variance) / stayedMillis;
  }
}
