package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * The statistics of the response time that SEER has saved by transferring leaders. The saving is
 * relative to the <em>baseline</em>, in which each leader stays where an election or a user placed
 * it. Each elector passes the record on to the next.
 *
 * @param ageMillis the time since counting began, or NaN if it has not begun
 * @param moves the number of completed transfers
 * @param failedMoves the number of failed transfers
 * @param baselineMillis the total time that all requests would have taken if no leader had been
 *     transferred
 * @param savedMillis how much less time the requests took than in the baseline, minus the time that
 *     they waited during transfers. It is negative if the requests took longer.
 * @param minutes how much the savings vary from minute to minute, for {@link #savedPercentError}
 * @param baselineLeaders the replica that would lead each partition if no leader had been
 *     transferred
 */
public record TrackRecord(
    double ageMillis,
    long moves,
    long failedMoves,
    double baselineMillis,
    double savedMillis,
    Minutes minutes,
    Map<PartitionId, ReplicaId> baselineLeaders) {
  private static final double NORMAL_95 = 1.96;

  public TrackRecord {
    baselineLeaders = Map.copyOf(baselineLeaders);
  }

  /**
   * Sums over the complete minutes with requests.
   *
   * @param count number of minutes
   * @param baselineSquares squares of the time that the requests of each minute would have taken
   * @param savedSquares squares of the time saved in each minute
   * @param products for each minute, the product of these two times
   */
  public record Minutes(long count, double baselineSquares, double savedSquares, double products) {
    /** The minimum number of minutes for a confidence interval. */
    private static final int MIN_COUNT = 5;

    static final Minutes NONE = new Minutes(0, 0, 0, 0);

    Minutes and(double baseline, double saved) {
      return new Minutes(
          count + 1,
          baselineSquares + baseline * baseline,
          savedSquares + saved * saved,
          products + baseline * saved);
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
