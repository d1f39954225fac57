package io.vantage.apps.support;

import io.vantage.model.counters.PortCounters;
import java.util.Optional;

/** The traffic and error rates of a port between two samples of its counters. */
public record PortRates(
    double receivedBitsPerSecond, double sentBitsPerSecond, double errorsPerMinute) {
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * Computes the rates. Returns empty if the switch has reset its counters or no time has passed.
   */
  public static Optional<PortRates> between(PortCounters before, PortCounters after, long nanos) {
    long received = after.receivedBytes() - before.receivedBytes();
    long sent = after.sentBytes() - before.sentBytes();
    long errors = errors(after) - errors(before);
    if (nanos <= 0 || received < 0 || sent < 0 || errors < 0) {
      return Optional.empty();
    }
    double seconds = nanos / NANOS_PER_SECOND;
    return Optional.of(
        new PortRates(8 * received / seconds, 8 * sent / seconds, 60 * errors / seconds));
  }

  private static long errors(PortCounters counters) {
    return zeroIfUnknown(counters.receivedErrors())
        + zeroIfUnknown(counters.sentErrors())
        + zeroIfUnknown(counters.receivedDropped())
        + zeroIfUnknown(counters.sentDropped());
  }

  private static long zeroIfUnknown(long counter) {
    return Math.max(0, counter);
  }

  /** Returns the utilisation of the busier direction, or 0 if the speed is unknown. */
  public double utilisationPercent(long speedKbps) {
    double busier = Math.max(receivedBitsPerSecond, sentBitsPerSecond);
    return speedKbps <= 0 ? 0 : busier / (10.0 * speedKbps);
  }
}
