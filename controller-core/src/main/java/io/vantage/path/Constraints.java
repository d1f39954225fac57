package io.vantage.path;

import com.google.common.collect.ImmutableSortedSet;
import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The constraints on a path. Immutable.
 *
 * @param avoidSwitches the switches that the path must not use, even as an endpoint
 * @param avoidLinks the links that it must not use, in either direction
 * @param bandwidthMbps the capacity in Mbit/s that each of its links must have left, or 0 for any
 * @param maxLatency the upper bound on the sum of its links' latencies
 * @param metric chooses among the paths that meet the constraints
 */
@PublicApi
public record Constraints(
    Set<DatapathId> avoidSwitches,
    Set<Link> avoidLinks,
    long bandwidthMbps,
    Optional<Duration> maxLatency,
    Metric metric) {
  public static final long MAX_BANDWIDTH_MBPS = 1_000_000_000;

  public static final Constraints NONE = new Constraints(Set.of(), Set.of(), 0, Optional.empty());

  public Constraints {
    if (bandwidthMbps < 0 || bandwidthMbps > MAX_BANDWIDTH_MBPS) {
      throw new IllegalArgumentException(
          "bandwidth " + bandwidthMbps + " Mbit/s not in 0.." + MAX_BANDWIDTH_MBPS);
    }
    if (maxLatency.filter(Duration::isNegative).isPresent()) {
      throw new IllegalArgumentException("maximum latency " + maxLatency.get() + " is negative");
    }
    avoidSwitches = ImmutableSortedSet.copyOf(avoidSwitches);
    avoidLinks = ImmutableSortedSet.copyOf(avoidLinks);
  }

  /** Creates constraints that prefer the path with the fewest links. */
  public Constraints(
      Set<DatapathId> avoidSwitches,
      Set<Link> avoidLinks,
      long bandwidthMbps,
      Optional<Duration> maxLatency) {
    this(avoidSwitches, avoidLinks, bandwidthMbps, maxLatency, Metric.HOPS);
  }

  /**
   * Returns the metric for the search. With a bound on the latency it is the latency, because only
   * the fastest path is sure to meet the bound if any does.
   */
  public Metric effectiveMetric() {
    return maxLatency.isPresent() ? Metric.LATENCY : metric;
  }

  /** Returns whether any path is forbidden. The metric only chooses among the allowed ones. */
  public boolean forbidsPaths() {
    return !avoidSwitches.isEmpty()
        || !avoidLinks.isEmpty()
        || bandwidthMbps > 0
        || maxLatency.isPresent();
  }

  boolean admits(Link link) {
    return !avoidLinks.contains(link) && !avoidLinks.contains(link.reversed());
  }

  boolean admits(DatapathId dpid) {
    return !avoidSwitches.contains(dpid);
  }
}
