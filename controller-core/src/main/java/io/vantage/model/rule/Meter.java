package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;

/**
 * A meter with one drop band (OpenFlow 1.3, section 5.7). OpenFlow 1.0 does not support meters.
 *
 * @param rate the limit in {@code unit}. Traffic above it is dropped.
 * @param burst the allowed burst in kilobits or packets, or 0 for none
 */
@PublicApi
public record Meter(DatapathId dpid, int id, Unit unit, long rate, long burst, String owner) {
  /** The unit of {@link #rate}. */
  public enum Unit {
    KBPS,
    PACKETS_PER_SECOND
  }

  public Meter withOwner(String other) {
    return new Meter(dpid, id, unit, rate, burst, other);
  }
}
