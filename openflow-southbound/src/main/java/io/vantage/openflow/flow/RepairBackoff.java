package io.vantage.openflow.flow;

import io.vantage.model.DesiredKey;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Paces the repairs of each rule, group and meter of a switch, whatever has asked for them. The
 * first two are made at once; further ones wait 1, 4, 16 s and so on, up to five minutes. Each
 * comparison that finds nothing to repair takes one step back. Confined to the switch's event loop.
 */
final class RepairBackoff {
  private static final int AT_ONCE = 2;
  private static final long LONGEST_MILLIS = 300_000;
  private static final int MOST_STEPS = 7;

  /** A comparison so soon after a fault does not show that the repair has lasted. */
  private static final long CALM_MILLIS = 4_000;

  private final Clock clock;
  private final Map<DesiredKey, Repairs> repairs = new HashMap<>();

  private static final class Repairs {
    int steps;
    long repairedAt;
    long calmSince;
    boolean lost;

    long pauseMillis() {
      return steps < AT_ONCE ? 0 : Math.min(1000L << 2 * (steps - AT_ONCE), LONGEST_MILLIS);
    }
  }

  RepairBackoff(Clock clock) {
    this.clock = clock;
  }

  /** Records that a key needs a repair, and returns whether to make it now. */
  boolean allows(DesiredKey key) {
    Repairs past = repairs.computeIfAbsent(key, first -> new Repairs());
    past.calmSince = clock.millis();
    if (millisSince(past.repairedAt) < past.pauseMillis()) {
      return false;
    }
    past.repairedAt = past.calmSince;
    past.steps = Math.min(past.steps + 1, MOST_STEPS);
    return true;
  }

  /** Returns whether the repairs that are made at once have been in vain. */
  boolean isEngaged(DesiredKey key) {
    return repairs.containsKey(key) && repairs.get(key).steps >= AT_ONCE;
  }

  /**
   * Records that the switch does not keep a key, or does so again.
   *
   * @return whether that is news
   */
  boolean setLost(DesiredKey key, boolean lost) {
    boolean news = isLost(key) != lost;
    repairs.computeIfAbsent(key, first -> new Repairs()).lost = lost;
    return news;
  }

  /** Returns whether the switch has to list the key before its confirmation is believed. */
  boolean isLost(DesiredKey key) {
    return repairs.containsKey(key) && repairs.get(key).lost;
  }

  /**
   * Ends a comparison.
   *
   * @param compared whether a key was compared in it
   */
  void relax(Predicate<DesiredKey> compared) {
    repairs.forEach(
        (key, past) -> {
          if (!past.lost && compared.test(key) && millisSince(past.calmSince) >= CALM_MILLIS) {
            past.calmSince = clock.millis();
            past.steps--;
          }
        });
    repairs.values().removeIf(past -> past.steps <= 0 && !past.lost);
  }

  /** Must be called when what is desired for a key has changed. */
  void forget(DesiredKey key) {
    repairs.remove(key);
  }

  void clear() {
    repairs.clear();
  }

  /** A clock that was set back must not hold up repairs. */
  private long millisSince(long then) {
    return Math.abs(clock.millis() - then);
  }
}
