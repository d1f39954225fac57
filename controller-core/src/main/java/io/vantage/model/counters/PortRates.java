package io.vantage.model.counters;

import java.util.Optional;

/** The traffic of a port between two samples of its counters. */
public record PortRates(double receivedBitsPerSecond, double sentBitsPerSecond) {
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * Computes the rates. Returns empty if the switch has reset its counters or no time has passed.
   */
  public static Optional<PortRates> between(PortCounters before, PortCounters after, long nanos) {
    long received = after.receivedBytes() - before.receivedBytes();
    long sent = after.sentBytes() - before.sentBytes();

    if (nanos <= 0 || received < 0 || sent < 0) {
      return Optional.empty();
    }
    double seconds = nanos / NANOS_PER_SECOND;
    return Optional.of(new PortRates(8 * received / seconds, 8 * sent / seconds));
  }
}
