package io.vantage.cluster;

import java.util.List;

/**
 * What the heartbeats have shown about the path to another replica. The time for which that replica
 * has kept an echo until its next heartbeat was due is not included. All times are in nanoseconds.
 *
 * @param measured the new round trips, oldest first
 * @param waitingNanos for each heartbeat that has no echo yet, the least that its round trip can
 *     have taken, oldest first
 */
public record RoundTrips(List<Sample> measured, List<Long> waitingNanos) {
  /**
   * One round trip.
   *
   * @param endNanos when its echo arrived, by {@link System#nanoTime}
   */
  public record Sample(long endNanos, long nanos) {}
}
