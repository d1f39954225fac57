package io.vantage.path;

import com.google.common.collect.Sets;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Adds to constraints, one part at a time. */
public final class TestConstraints {
  private TestConstraints() {}

  public static Constraints avoiding(Constraints some, DatapathId dpid) {
    Set<DatapathId> more = Sets.union(some.avoidSwitches(), Set.of(dpid));
    return new Constraints(more, some.avoidLinks(), some.bandwidthMbps(), some.maxLatency());
  }

  public static Constraints avoiding(Constraints some, Link link) {
    Set<Link> more = Sets.union(some.avoidLinks(), Set.of(link));
    return new Constraints(some.avoidSwitches(), more, some.bandwidthMbps(), some.maxLatency());
  }

  public static Constraints withBandwidthMbps(Constraints some, long value) {
    return new Constraints(some.avoidSwitches(), some.avoidLinks(), value, some.maxLatency());
  }

  public static Constraints withMaxLatency(Constraints some, Duration value) {
    return new Constraints(
        some.avoidSwitches(), some.avoidLinks(), some.bandwidthMbps(), Optional.of(value));
  }
}
