package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * The time that SEER has saved by moving leaders, compared with leaving each leader where an
 * election or a user placed it. Each elector passes the record on to the next.
 *
 * @param ageMillis the time since counting began, or NaN if it has not begun
 * @param moves the number of completed moves
 * @param failedMoves the number of failed moves
 * @param baselineMillis the total time that all requests would have taken if no leader had been
 *     moved
 * @param savedMillis how much less they took, minus the pauses of the moves. It is negative if they
 *     took longer.
 * @param suspendedMillis how much longer SEER is suspended, or 0 if it is not
 * @param minutes the variation between minutes
 * @param stayed the replica that would lead each partition if no leader had been moved
 */
public record TrackRecord(
    double ageMillis,
    long moves,
    long failedMoves,
    double baselineMillis,
    double savedMillis,
    double suspendedMillis,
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
   * @param baselineSquares squares of the time that the requests of each minute would have taken
   * @param savedSquares squares of the time saved in each minute
   * @param products products of both
   */
  public record Minutes(long count, double baselineSquares, double savedSquares, double products) {
    /** The minimum number of minutes for a confidence interval. */
    private static final int MIN_COUNT = 5;

    static final Minutes NONE = new Minutes(0, 0, 0, 0);

    Minutes and(double stayed, double saved) {
      return new Minutes(
          count + 1,
          baselineSquares + stayed * stayed,
          savedSquares + saved * saved,
          products + stayed * saved);
    }
  }

  /**
   * Returns the saved share of the response time in percent, or NaN while there are no requests.
   * The value is unreliable while {@link #savedPercentError} is NaN.
   */
  public double savedPercent() {
    return baselineMillis > 0 ? 100 * savedMillis / baselineMillis : Double.NaN;
  }

  /**
   * Returns half the width of the 95 % confidence interval of {@link #savedPercent}, or NaN if
   * there are fewer than five minutes of data.
   */
  public double savedPercentError() {
    if (minutes.count < Minutes.MIN_COUNT || !(baselineMillis > 0)) {
      return Double.NaN;
    }
    double ratio = savedMillis / baselineMillis;
    double squares =
        minutes.savedSquares
            - 2 * ratio * minutes.products
            + ratio * ratio * minutes.baselineSquares;
    double variance = Math.max(0, squares) * minutes.count / (minutes.count - 1);
    return 100 * NORMAL_95 * Math.sqrt(variance) / baselineMillis;
  }
}
