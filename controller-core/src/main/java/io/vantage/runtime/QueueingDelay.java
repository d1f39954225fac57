package io.vantage.runtime;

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

  private final Supplier<CompletableFuture<Duration>> echo;
  private final LongSupplier nanoTime;

  /** The round trip without a queue. It starts high enough for any link on Earth. */
  private long shortestEchoNanos = Duration.ofMillis(300).toNanos();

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
  }

  /** Counts a packet, and returns about how long it has waited. */
  synchronized Duration ofNextPacket() {
    long now = nanoTime.getAsLong();
    if (++packetsSinceEcho > MIN_PACKETS && !isEchoInFlight) {
      isEchoInFlight = true;
      echoSentNanos = now;
      packetsSinceEcho = 0;
      var unused = echo.get().whenComplete((rtt, error) -> onEchoEnded(error == null));
    }

    return Duration.ofNanos(Math.max(fadedPeak(now), isEchoInFlight ? delayOfEcho(now) : 0));
  }

  private long fadedPeak(long now) {
    return (long) (peakNanos * Math.max(0, 1 - (now - peakAtNanos) / FADE_NANOS));
  }

  private long delayOfEcho(long now) {
    return packetsSinceEcho < MIN_PACKETS
        ? 0
        : Math.max(0, now - echoSentNanos - shortestEchoNanos);
  }

  private synchronized void onEchoEnded(boolean isAnswered) {
    isEchoInFlight = false;
    long now = nanoTime.getAsLong();
    if (isAnswered) {
      shortestEchoNanos = Math.min(shortestEchoNanos, now - echoSentNanos);
      if (delayOfEcho(now) > fadedPeak(now)) {
        peakNanos = delayOfEcho(now);
        peakAtNanos = now;
      }
    }
  }
}
