package io.vantage.openflow.discovery;

import static io.vantage.openflow.discovery.Probe.Timing.UNKNOWN;

import com.google.common.collect.EvictingQueue;
import com.google.common.math.Quantiles;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * Times the probes that one port exchanges with its neighbour. Not thread-safe.
 *
 * <p>When the switch sends a probe, it also returns a copy to its master. The arrival of that copy
 * counts as the probe's departure, so no waiting on the way to the switch is measured. The next
 * probe reports the departure to the neighbour, like the follow-up message of IEEE 1588.
 *
 * <p>The resulting travel time still contains the offset between the masters' clocks, and the
 * difference between their control channels. Both have the opposite sign in the opposite direction,
 * so the mean of the two directions is the latency.
 */
final class ProbeTimer {
  private static final int RECENT_COPIES = 9;

  /** A probe's time of sending has whole milliseconds, so a smaller difference says nothing. */
  private static final long LATE_MICROS = 1_000;

  /** How long the recent copies took to return, in microseconds. */
  private final Queue<Long> returnTimes = EvictingQueue.create(RECENT_COPIES);

  private Probe.Stamp departure = Probe.Stamp.NONE;
  private Probe.Stamp arrival = Probe.Stamp.NONE;
  private long travelMicros = UNKNOWN;

  /** Returns what the next probe tells the neighbour. */
  Probe.Timing timing() {
    return new Probe.Timing(departure, travelMicros);
  }

  /**
   * Records when the copy of this port's probe has returned. It ignores a copy that is later than
   * usual, because that may have waited after the probe had left, and the link would seem too fast.
   */
  void departed(Probe probe, long nowMicros) {
    long returnTime = nowMicros - 1_000 * probe.sentMillis();
    returnTimes.add(returnTime);
    if (returnTime < Quantiles.median().compute(returnTimes) + LATE_MICROS) {
      departure = new Probe.Stamp(probe.sentMillis(), nowMicros);
    }
  }

  /**
   * Records the arrival of the neighbour's probe, and returns a sample of the latency. There is
   * none if the previous probe was lost, or if its copy was lost or late. Noise can make a sample
   * negative.
   */
  OptionalLong arrived(Probe probe, Probe.Timing timing, long nowMicros) {
    Probe.Stamp previous = timing.previousDeparture();
    boolean isPaired =
        arrival.sentMillis() != UNKNOWN && arrival.sentMillis() == previous.sentMillis();
    travelMicros = isPaired ? arrival.micros() - previous.micros() : travelMicros;
    arrival = new Probe.Stamp(probe.sentMillis(), nowMicros);
    return isPaired && timing.reverseMicros() != UNKNOWN
        ? OptionalLong.of((travelMicros + timing.reverseMicros()) / 2)
        : OptionalLong.empty();
  }
}
