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
  private static final int IMMEDIATE_REPAIRS = 2;
  private static final long MAX_MILLIS = 300_000;
  private static final int MAX_STEPS = 7;

  /** A comparison so soon after a fault does not show that the repair has lasted. */
  private static final long STABLE_MILLIS = 4_000;

  private final Clock clock;
  private final Map<DesiredKey, Repairs> repairs = new HashMap<>();

  private static final class Repairs {
    int steps;
    long repairedAt;
    long stableSince;
    boolean lost;

    long pauseMillis() {
      return steps < IMMEDIATE_REPAIRS
          ? 0
          : Math.min(1000L << 2 * (steps - IMMEDIATE_REPAIRS), MAX_MILLIS);
    }
  }

  RepairBackoff(Clock clock) {
    this.clock = clock;
  }

  /** Records that a key needs a repair, and returns whether to make it now. */
  boolean allows(DesiredKey key) {
    Repairs history = repairs.computeIfAbsent(key, first -> new Repairs());
    history.stableSince = clock.millis();
    if (millisSince(history.repairedAt) < history.pauseMillis()) {
      return false;
    }
    history.repairedAt = history.stableSince;
    history.steps = Math.min(history.steps + 1, MAX_STEPS);
    return true;
  }

  /** Returns whether the repairs that are made at once have been in vain. */
  boolean isBackingOff(DesiredKey key) {
    return repairs.containsKey(key) && repairs.get(key).steps >= IMMEDIATE_REPAIRS;
  }

  /**
   * Records that the switch does not keep a key, or does so again.
   *
   * @return whether that is news
   */
  boolean setLost(DesiredKey key, boolean lost) {
    boolean changed = isLost(key) != lost;
    repairs.computeIfAbsent(key, first -> new Repairs()).lost = lost;
    return changed;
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
  void decay(Predicate<DesiredKey> compared) {
    repairs.forEach(
        (key, history) -> {
          if (!history.lost
              && compared.test(key)
              && millisSince(history.stableSince) >= STABLE_MILLIS) {
            history.stableSince = clock.millis();
            history.steps--;
          }
        });
    repairs.values().removeIf(history -> history.steps <= 0 && !history.lost);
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
