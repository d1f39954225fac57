package io.vantage.runtime.delivery;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how long packets wait between a switch and this replica. Most of that queue is in the
 * switch and in the sockets, where only an echo request can see it. A slow echo counts only if many
 * packet-ins were ahead of its reply, because a pause of an idle switch or replica is no overload.
 * Thread-safe.
 */
final class QueueingDelay {
  /**
   * The number of packets that make a queue. An echo request is sent at most once for this many.
   */
  private static final int MIN_PACKETS = 16;

  private static final double FADE_NANOS = 1e9;
  private static final long LATE_NANOS = 10_000_000;

  private final Supplier<CompletableFuture<Duration>> echo;
  private final LongSupplier nanoTime;

  /**
   * A longer round trip that lasts for twice this time counts as a longer path, and not as a queue.
   */
  private static final long PERIOD_NANOS = 5_000_000_000L;

  /** The shortest round trips of this period and of the one before. */
  private long shortestEchoNanos = Long.MAX_VALUE;

  private long earlierShortestEchoNanos = Long.MAX_VALUE;
  private long periodEndNanos;

  /** A single late echo shows a pause, and only the next one shows a standing queue. */
  private boolean wasLastEchoLate;

  private boolean isEchoInFlight;
  private long echoSentNanos;
  private long packetsSinceEcho = MIN_PACKETS;

  /**
   * The highest delay so far. It fades slowly, so that the packets of one exchange see about the
   * same value.
   */
  private long peakNanos;

  private long peakAtNanos;

  QueueingDelay(Supplier<CompletableFuture<Duration>> echo, LongSupplier nanoTime) {
    this.echo = echo;
    this.nanoTime = nanoTime;
    this.periodEndNanos = nanoTime.getAsLong();
  }

  /** Counts a packet, and returns about how long it has waited. */
  synchronized Duration ofNextPacket() {
    long now = nanoTime.getAsLong();
    if (++packetsSinceEcho > MIN_PACKETS && !isEchoInFlight) {
      isEchoInFlight = true;
      echoSentNanos = now;
      packetsSinceEcho = 0;
      var _ = echo.get().whenComplete((rtt, error) -> onEchoEnded(error == null));
    }

    return Duration.ofNanos(
        Math.max(fadedPeak(now), isEchoInFlight && wasLastEchoLate ? delayOfEcho(now) : 0));
  }

  private long fadedPeak(long now) {
    return (long) (peakNanos * Math.max(0, 1 - (now - peakAtNanos) / FADE_NANOS));
  }

  private long delayOfEcho(long now) {
    return packetsSinceEcho < MIN_PACKETS
        ? 0
        : Math.max(0, now - echoSentNanos - Math.min(shortestEchoNanos, earlierShortestEchoNanos));
  }

  private synchronized void onEchoEnded(boolean isAnswered) {
    isEchoInFlight = false;
    long now = nanoTime.getAsLong();
    if (!isAnswered) {
      return;
    }
    if (now - periodEndNanos >= 0) {
      periodEndNanos = now + PERIOD_NANOS;
      earlierShortestEchoNanos = shortestEchoNanos;
      shortestEchoNanos = Long.MAX_VALUE;
    }
    shortestEchoNanos = Math.min(shortestEchoNanos, now - echoSentNanos);
    if (wasLastEchoLate && delayOfEcho(now) > fadedPeak(now)) {
      peakNanos = delayOfEcho(now);
      peakAtNanos = now;
    }
    wasLastEchoLate = delayOfEcho(now) > LATE_NANOS;
  }
}
