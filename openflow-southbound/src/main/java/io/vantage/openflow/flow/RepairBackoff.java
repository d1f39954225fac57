package io.vantage.openflow.flow;

import io.vantage.model.rule.DesiredKey;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Slows down repeated repairs of the same rule, group or meter. The first two repairs are made at
 * once. Further ones wait 1, 4, 16 seconds and so on, up to five minutes. Each comparison that
 * finds nothing to repair shortens the wait by one step. Confined to the switch's event loop.
 */
final class RepairBackoff {
  private static final int IMMEDIATE_REPAIRS = 2;
  private static final long MAX_MILLIS = 300_000;
  private static final int MAX_STEPS = 7;

  /** How long an entry must stay correct before its back-off is shortened. */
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
          // One second, multiplied by four with each step.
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

  /** Returns whether a key was repaired so often that further repairs must wait. */
  boolean isBackingOff(DesiredKey key) {
    return repairs.containsKey(key) && repairs.get(key).steps >= IMMEDIATE_REPAIRS;
  }

  /**
   * Records whether the switch keeps losing an entry.
   *
   * @return whether this changes what was recorded
   */
  boolean setLost(DesiredKey key, boolean lost) {
    boolean changed = isLost(key) != lost;
    repairs.computeIfAbsent(key, first -> new Repairs()).lost = lost;
    return changed;
  }

  /**
   * Returns whether the switch keeps losing an entry. Its confirmation is then not trusted until
   * the switch lists the entry.
   */
  boolean isLost(DesiredKey key) {
    return repairs.containsKey(key) && repairs.get(key).lost;
  }

  /**
   * Shortens the back-off of stable keys. Call it after each comparison.
   *
   * @param compared returns whether a key was part of the comparison
   */
  void decay(Predicate<DesiredKey> compared) {
    repairs.forEach((key, history) -> {
      if (!history.lost
          && compared.test(key)
          && millisSince(history.stableSince) >= STABLE_MILLIS) {
        history.stableSince = clock.millis();
        history.steps--;
      }
    });
    repairs.values().removeIf(history -> history.steps <= 0 && !history.lost);
  }

  /** Forgets the repairs of a key. Call it when the desired entry has changed. */
  void forget(DesiredKey key) {
    repairs.remove(key);
  }

  void clear() {
    repairs.clear();
  }

  /** Returns the absolute difference, so that a clock that was set back does not delay repairs. */
  private long millisSince(long startMillis) {
    return Math.abs(clock.millis() - startMillis);
  }
}
