package io.vantage.openflow.reachability;

import io.vantage.openflow.session.SwitchContext;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Measures round-trip times from this replica to every connected switch, master or not. Echoes are
 * rare, because each one wakes the switch with all its bridges. Only after a reply that took a
 * different time than the one before do the next ones follow quickly, so that a lasting change
 * shows as soon as with frequent echoes. One echo is in flight per switch; failed ones are ignored.
 * Thread-safe.
 */
public final class SwitchRtt {
  /** Limits the echoes of all switches together; near the limit, quick ones come on top. */
  private static final int MAX_PER_SECOND = 1_000;

  /** Number of samples after one that differs, and the part of the interval before each of them. */
  private static final int CONFIRMATIONS = 2;

  private static final double CONFIRMATION_SHARE = 0.1;

  /** A difference below the greater of these is noise. */
  private static final double NOISE_NANOS = 2e6;

  private static final double NOISE_SHARE = 0.2;

  private final Duration interval;
  private final RandomGenerator random;
  private final Reachability reachability;
  private final IntSupplier switches;

  /**
   * @param interval mean time between two echoes to a switch, unless there are too many switches
   * @param random spreads the echoes; used from the event loops, one call at a time
   * @param reachability receives all samples
   * @param switches the number of those that are measured
   */
  public SwitchRtt(
      Duration interval, RandomGenerator random, Reachability reachability, IntSupplier switches) {
    this.interval = interval;
    this.random = random;
    this.reachability = reachability;
    this.switches = switches;
  }

  /** Starts to measure a connected switch, until its loop ends. */
  public void watch(SwitchContext sw) {
    new Path(sw).after(0.5);
  }

  /** The path to one switch; confined to its event loop. */
  private final class Path {
    private final SwitchContext context;
    private double before = Double.NaN;
    private int toConfirm;

    Path(SwitchContext context) {
      this.context = context;
    }

    /** Sends the next echo after this part of the interval. */
    void after(double share) {
      context.after(jittered(share), this::sendEcho);
    }

    private void sendEcho() {
      context.whenDone(context.channel().echo(), this::answered, failed -> after(1));
    }

    private void answered(Duration rtt) {
      reachability.measured(context.dpid(), rtt);
      if (toConfirm > 0) {
        toConfirm--;
      } else if (differs(rtt.toNanos())) {
        toConfirm = CONFIRMATIONS;
      }
      before = rtt.toNanos();
      after(toConfirm > 0 ? CONFIRMATION_SHARE : 1);
    }

    private boolean differs(double nanos) {
      return Math.abs(nanos - before) > Math.max(NOISE_NANOS, NOISE_SHARE * before);
    }
  }

  /**
   * Returns between 0.8 and 1.2 times {@code share} of the interval, or of what the limit allows.
   */
  private Duration jittered(double share) {
    double factor;
    synchronized (random) {
      factor = 0.8 + 0.4 * random.nextDouble();
    }
    long minNanos = switches.getAsInt() * (1_000_000_000L / MAX_PER_SECOND);
    // On a busy machine, every reply differs from the one before.
    double nanos = minNanos > interval.toNanos() ? minNanos : interval.toNanos() * share;
    return Duration.ofNanos((long) (nanos * factor));
  }
}
