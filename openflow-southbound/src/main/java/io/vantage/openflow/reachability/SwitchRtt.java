package io.vantage.openflow.reachability;

import com.google.common.collect.Comparators;
import io.vantage.model.DatapathId;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Measures the round-trip time from this replica to every connected switch, whether or not it is
 * the master. Thread-safe.
 *
 * <p>Echo requests are sent rarely, because each one wakes up the switch process with all its
 * bridges. If a measurement differs from the previous one, the next two follow quickly, so that a
 * lasting change is confirmed soon. Each switch has one echo request in flight, and failed requests
 * are ignored.
 *
 * <p>The switches of other masters are asked less often, because these requests would be a tenth of
 * a follower's work. A delay near this replica is still noticed quickly, because it shows in the
 * next few responses, whichever switches they come from. All switches are then asked at once.
 */
public final class SwitchRtt {
  /** The maximum rate of regular echo requests to all switches together. */
  private static final int MAX_PER_SECOND = 100;

  /**
   * The rate limit never extends the interval beyond this, because SEER forgets older measurements.
   */
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(20);

  /** The rate of echo requests that a replica aims at if it is the master of no switch. */
  private static final int STANDBY_PER_SECOND = 20;

  /** The switches of other masters are asked at least once in this many intervals. */
  private static final int MAX_SLOWDOWN = 4;

  /** If this many switches change alike, the cause is probably near this replica. */
  private static final int TREND_SWITCHES = 4;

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
  private final Map<DatapathId, Measurement> measurements = new ConcurrentHashMap<>();

  /** The number of the latest measurements that have all risen, or minus those that have fallen. */
  private int trend;

  private long mayHurryAtMillis;

  /**
   * Creates the measurement for all switches.
   *
   * @param interval the mean time between two echo requests to a switch. It is extended if there
   *     are many switches.
   * @param random adds jitter. It is used from the event loops, one call at a time.
   * @param reachability receives all measurements
   */
  public SwitchRtt(
      Duration interval, RandomGenerator random, Reachability reachability, IndirectEcho indirect) {
    this.interval = interval;
    this.random = random;
    this.reachability = reachability;
    this.indirect = indirect;
  }

  /** Starts to measure a connected switch, until its loop ends. */
  public void watch(SwitchContext sw) {
    Measurement measurement = new Measurement(sw);
    measurements.put(sw.dpid(), measurement);
    measurement.after(scaled(fullInterval(), 0.5));
  }

  /** Forgets a switch that has disconnected. */
  public void forget(SwitchChannel channel) {
    measurements.computeIfPresent(
        channel.dpid(), (dpid, its) -> its.context.channel() == channel ? null : its);
  }

  /** The measurements of one switch. Confined to its event loop. */
  private final class Measurement {
    private final SwitchContext context;
    private double previousNanos = Double.NaN;
    private int confirmationsLeft;

    /** The number of the latest timer. Earlier timers do nothing. */
    private long timer;

    private boolean isSlowedDown;

    Measurement(SwitchContext context) {
      this.context = context;
    }

    void after(Duration delay) {
      long own = ++timer;
      context.after(
          delay,
          () -> {
            if (own == timer) {
              sendEcho();
            }
          });
    }

    /** Sends the next echo request soon, if it has been put off. */
    void hurry() {
      if (isSlowedDown) {
        isSlowedDown = false;
        after(scaled(fullInterval(), isRateLimited() ? 0.5 : CONFIRMATION_FRACTION));
      }
    }

    private void sendEcho() {
      isSlowedDown = false;
      CompletableFuture<Duration> echo = context.channel().echo();
      indirect.watch(context, echo);
      context.whenDone(echo, this::answered, failed -> after(scaled(fullInterval(), 1)));
    }

    private void answered(Duration rtt) {
      reachability.measured(context.dpid(), rtt);
      if (confirmationsLeft > 0) {
        confirmationsLeft--;
      } else {
        int direction = directionOfChange(rtt.toNanos());
        confirmationsLeft = direction == 0 ? 0 : CONFIRMATIONS;
        followTrend(direction, context.pacer().millis());
      }
      previousNanos = rtt.toNanos();
      // Make no quick measurements once the rate limit is reached. On a busy machine every
      // round-trip time differs from the previous one, so they would never end.
      if (confirmationsLeft > 0 && !isRateLimited()) {
        after(scaled(interval, CONFIRMATION_FRACTION));
      } else {
        isSlowedDown = !context.isMaster() && standbyInterval().compareTo(fullInterval()) > 0;
        after(scaled(isSlowedDown ? standbyInterval() : fullInterval(), 1));
      }
    }

    /** Returns 1 if the round-trip time has risen, -1 if it has fallen, and 0 for mere noise. */
    private int directionOfChange(double nanos) {
      double change = nanos - previousNanos;
      return Math.abs(change) > Math.max(NOISE_NANOS, NOISE_FRACTION * previousNanos)
          ? (int) Math.signum(change)
          : 0;
    }
  }

  /** Measures all switches at once if several in a row have changed in the same direction. */
  private synchronized void followTrend(int direction, long nowMillis) {
    trend = trend * direction > 0 ? trend + direction : direction;
    if (Math.abs(trend) >= TREND_SWITCHES && nowMillis >= mayHurryAtMillis) {
      // On a busy machine, trends also come by chance, and must not multiply the requests.
      mayHurryAtMillis = nowMillis + fullInterval().toMillis();
      measurements.values().forEach(each -> each.context.run(each::hurry));
    }
  }

  /** Returns the interval for a switch whose master is this replica. */
  private Duration fullInterval() {
    return Comparators.max(interval, Comparators.min(MAX_INTERVAL, intervalAt(MAX_PER_SECOND)));
  }

  private boolean isRateLimited() {
    return !fullInterval().equals(interval);
  }

  private Duration standbyInterval() {
    return Comparators.min(interval.multipliedBy(MAX_SLOWDOWN), intervalAt(STANDBY_PER_SECOND));
  }

  /** Returns the interval at which all switches together get this many requests a second. */
  private Duration intervalAt(int perSecond) {
    return Duration.ofSeconds(measurements.size()).dividedBy(perSecond);
  }

  /** Returns a fraction of a time, with 20 % of jitter. */
  private synchronized Duration scaled(Duration time, double fraction) {
    return Duration.ofNanos((long) (time.toNanos() * fraction * (0.8 + 0.4 * random.nextDouble())));
  }
}
