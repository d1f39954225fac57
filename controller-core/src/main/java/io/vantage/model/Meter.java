package io.vantage.model;

/**
 * A meter with one drop band (OpenFlow 1.3, section 5.7). Not supported by OpenFlow 1.0.
 *
 * @param rate limit in {@code unit}; the excess is dropped
 * @param burst allowed burst in kilobits or packets, 0 for none
 */
public record Meter(DatapathId dpid, int id, Unit unit, long rate, long burst, String owner) {
  /** The unit of {@link #rate}. */
  public enum Unit {
    KBPS,
    PACKETS_PER_SECOND
  }
}
