package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * How long a replica has lately waited for others and for its disk, in milliseconds. Distance does
 * not count. The values come from another machine, so those that are NaN or negative count as 0.
 *
 * @param lateMillis for each other replica, how much longer than the path's round trip most of its
 *     last responses have taken. Responses that are still missing count too.
 * @param jitterMillis the mean of that excess over some seconds, on the steadiest path
 * @param flushMillis the time that the replica's own disk needs to flush a log
 */
public record Waits(Map<ReplicaId, Double> lateMillis, double jitterMillis, double flushMillis) {
  public static final Waits NONE = new Waits(Map.of(), 0, 0);

  /** Shorter waits happen on healthy machines too. */
  public static final double NORMAL_MILLIS = 10;

  public Waits {
    lateMillis = Map.copyOf(Maps.transformValues(lateMillis, Waits::plausible));
    jitterMillis = plausible(jitterMillis);
    flushMillis = plausible(flushMillis);
  }

  public boolean hasSlowDisk() {
    return flushMillis > NORMAL_MILLIS;
  }

  private static double plausible(double millis) {
    return millis > 0 ? Math.min(millis, Observation.MAX_MILLIS) : 0;
  }
}
