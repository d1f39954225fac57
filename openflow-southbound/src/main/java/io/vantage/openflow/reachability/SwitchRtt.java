package io.vantage.openflow.reachability;

import io.vantage.openflow.session.SwitchContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Measures the round-trip time from this replica to every connected switch, whether or not it is
 * the master. Thread-safe.
 *
 * <p>Echo requests are sent rarely, because each one wakes up the switch process with all its
 * bridges. If a measurement differs from the previous one, the next two follow quickly, so that a
 * lasting change is confirmed soon. Each switch has one echo request in flight, and failed requests
 * are ignored.
 */
public final class SwitchRtt {
  /** The maximum rate of regular echo requests to all switches together. */
  private static final int MAX_PER_SECOND = 100;

  /**
   * The rate limit never extends the interval beyond this, because SEER forgets older measurements.
   */
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(20);

  /** The number of quick measurements after the round-trip time has changed. */
  private static final int CONFIRMATIONS = 2;

  private static final double CONFIRMATION_FRACTION = 0.1;

  /** A change of the round-trip time is ignored as noise if it is below 2 ms or below 20 %. */
  private static final double NOISE_NANOS = 2e6;

  private static final double NOISE_FRACTION = 0.2;

  private final Duration interval;
  private final RandomGenerator random;
  private final Reachability reachability;
  private final IndirectEcho indirect;
  private final IntSupplier switches;

  /**
   * Creates the measurement for all switches.
   *
   * @param interval the mean time between two echo requests to a switch. It is extended if there
   *     are many switches.
   * @param random adds jitter. It is used from the event loops, one call at a time.
   * @param reachability receives all measurements
   * @param switches returns the number of connected switches
   */
  public SwitchRtt(
      Duration interval,
      RandomGenerator random,
      Reachability reachability,
      IndirectEcho indirect,
      IntSupplier switches) {
    this.interval = interval;
    this.random = random;
    this.reachability = reachability;
    this.indirect = indirect;
    this.switches = switches;
  }

  /** Starts to measure a connected switch, until its loop ends. */
  public void watch(SwitchContext sw) {
    new Measurement(sw).after(0.5);
  }

  /** The measurements of one switch. Confined to its event loop. */
  private final class Measurement {
    private final SwitchContext context;
    private double previousNanos = Double.NaN;
    private int confirmationsLeft;

    Measurement(SwitchContext context) {
      this.context = context;
    }

    /** Sends the next echo request after this fraction of the interval. */
    void after(double fraction) {
      context.after(jittered(fraction), this::sendEcho);
    }

    private void sendEcho() {
      CompletableFuture<Duration> echo = context.channel().echo();
      indirect.watch(context, echo);
      context.whenDone(echo, this::answered, failed -> after(1));
    }

    private void answered(Duration rtt) {
      reachability.measured(context.dpid(), rtt);
      if (confirmationsLeft > 0) {
        confirmationsLeft--;
      } else if (differs(rtt.toNanos())) {
        confirmationsLeft = CONFIRMATIONS;
      }
      previousNanos = rtt.toNanos();
      after(confirmationsLeft > 0 ? CONFIRMATION_FRACTION : 1);
    }

    private boolean differs(double nanos) {
      return Math.abs(nanos - previousNanos)
          > Math.max(NOISE_NANOS, NOISE_FRACTION * previousNanos);
    }
  }

  /**
   * Returns {@code fraction} of the interval with 20 % of jitter, or a longer time if the rate
   * limit requires it.
   */
  private Duration jittered(double fraction) {
    double factor;
    synchronized (random) {
      factor = 0.8 + 0.4 * random.nextDouble();
    }
    long minNanos =
        Math.min(MAX_INTERVAL.toNanos(), switches.getAsInt() * (1_000_000_000L / MAX_PER_SECOND));
    // Make no quick measurements once the rate limit is reached. On a busy machine every round-trip
    // time differs from the previous one, so they would never end.
    double nanos = minNanos > interval.toNanos() ? minNanos : interval.toNanos() * fraction;
    return Duration.ofNanos((long) (nanos * factor));
  }
}
