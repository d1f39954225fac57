package io.vantage.cluster.raft;

import com.google.common.collect.EvictingQueue;
import io.vantage.cluster.RoundTrips;
import io.vantage.cluster.raft.Heartbeat.Echo;
import io.vantage.cluster.raft.Heartbeat.Stamp;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * Measures the round trips to one other replica from heartbeats, which get no responses. Each
 * heartbeat echoes the last time stamp from the other side, and says how long it has held it, as
 * the reports of RTCP do (RFC 3550, section 6.4.1).
 *
 * <pre>{@code
 * this replica   ---- stamp -.----------------------.---> round trip = a + b
 *                           a \                    / b
 * other replica  --------------'------ held ------'----->
 * }</pre>
 *
 * <p>All times are in nanoseconds. Thread-safe.
 */
final class Echoes {
  /** The maximum number of time stamps that wait for an echo, and of samples that are kept. */
  private static final int MAX_KEPT = 20;

  /** A heartbeat that has had no echo for this long counts as lost, and gives no sample. */
  private static final long LOST_NANOS = 2_000_000_000;

  private final long incarnation;
  private final long intervalNanos;

  /** Our time stamps since the last one that was echoed, oldest first. */
  private final Deque<Long> unanswered = new ArrayDeque<>();

  private final Queue<RoundTrips.Sample> samples = EvictingQueue.create(MAX_KEPT);

  /** How long the last few time stamps were held. */
  private final Queue<Long> recentHolds = EvictingQueue.create(5);

  /** The newest of our time stamps that has come back. */
  private OptionalLong echoedNanos = OptionalLong.empty();

  /** The last time stamp of the other replica, and its arrival. */
  private Optional<Stamp> received = Optional.empty();

  private long receivedNanos;

  /** The arrival of the first time stamp since the last echo. */
  private OptionalLong firstReceivedNanos = OptionalLong.empty();

  /**
   * Creates the state for a replica that has not been heard from.
   *
   * @param incarnation that of this process
   */
  Echoes(long incarnation, Duration interval) {
    this.incarnation = incarnation;
    this.intervalNanos = interval.toNanos();
  }

  /** Returns the time stamp for a heartbeat that is sent now, and starts to wait for its echo. */
  synchronized Stamp nextStamp() {
    long now = System.nanoTime();
    if (unanswered.size() < MAX_KEPT) {
      unanswered.addLast(now);
    }
    return new Stamp(incarnation, now);
  }

  /** Keeps the time stamp of a heartbeat that has just arrived, in order to echo it. */
  synchronized void hold(Stamp stamp) {
    received = Optional.of(stamp);
    receivedNanos = System.nanoTime();
    firstReceivedNanos = OptionalLong.of(firstReceivedNanos.orElse(receivedNanos));
  }

  /**
   * Returns the echo for the next heartbeat.
   *
   * @param latestNanos when the heartbeat should have left at the latest. If this replica is too
   *     busy to be on time, the other one sees the delay as a longer round trip
   */
  synchronized Optional<Echo> nextEcho(long latestNanos) {
    long now = System.nanoTime();
    long heldNanos = Math.min(now - receivedNanos, Math.max(0, latestNanos - receivedNanos));
    long skippedHeldNanos = heldNanos + receivedNanos - firstReceivedNanos.orElse(receivedNanos);
    firstReceivedNanos = OptionalLong.empty();
    return received.map(stamp -> new Echo(stamp, heldNanos, skippedHeldNanos));
  }

  /**
   * Reads an echo, and returns its round trip. Returns empty if it is old, or of another process.
   */
  synchronized OptionalLong onEcho(Echo echo) {
    long now = System.nanoTime();
    long sent = echo.stamp().nanos();
    if (echo.stamp().incarnation() != incarnation
        || now - sent < 0
        || (echoedNanos.isPresent() && sent - echoedNanos.getAsLong() <= 0)) {
      return OptionalLong.empty();
    }
    echoedNanos = OptionalLong.of(sent);
    long roundTrip = Math.max(0, now - sent - echo.heldNanos());
    recentHolds.add(Math.min(echo.heldNanos(), intervalNanos));
    // Of the heartbeats that arrive together after a pause or a loss, only the last is echoed.
    while (!unanswered.isEmpty() && unanswered.getFirst() - sent <= 0) {
      long atLeast = now - unanswered.removeFirst() - echo.skippedHeldNanos();
      if (atLeast > roundTrip + intervalNanos / 2 && atLeast < LOST_NANOS) {
        samples.add(new RoundTrips.Sample(now, atLeast));
      }
    }
    samples.add(new RoundTrips.Sample(now, roundTrip));
    return OptionalLong.of(roundTrip);
  }

  /** Returns whether a heartbeat that was sent within some time has been echoed. */
  synchronized boolean hasEchoWithin(Duration time) {
    return echoedNanos.isPresent() && System.nanoTime() - echoedNanos.getAsLong() < time.toNanos();
  }

  /** Returns the samples since the last call, and the heartbeats that still wait. */
  synchronized RoundTrips take() {
    List<RoundTrips.Sample> measured = List.copyOf(samples);
    samples.clear();
    // Both sides have the same interval, so a time stamp is held no longer than the last ones.
    long heldNanos = recentHolds.isEmpty() ? intervalNanos : Collections.max(recentHolds);
    long now = System.nanoTime();
    List<Long> waiting = new ArrayList<>();
    unanswered.forEach(sent -> waiting.add(Math.max(0, now - sent - heldNanos)));
    return new RoundTrips(measured, waiting);
  }
}
