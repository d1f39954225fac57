package io.vantage.openflow.flow;

import java.time.Clock;

/**
 * Limits the number of unconfirmed changes for one switch. The limit is the number of rules that
 * the switch installs in about half a second. That is about 25 for hardware, and 1,000 for Open
 * vSwitch. This way, confirmations arrive in time, and other requests do not wait long.
 *
 * <p>Like a TCP congestion window, the limit grows while confirmations are fast, and shrinks when
 * they are slow. Confined to the switch's event loop.
 */
final class FlowWindow {
  private static final int INITIAL_SIZE = 32;
  private static final int MIN_SIZE = 4;
  private static final int MAX_SIZE = 1000;
  private static final int SOFTWARE_BUNDLE = 2000;

  /**
   * The number of batches per window, so that the switch has work while a confirmation is on its
   * way.
   */
  private static final int BATCHES = 4;

  /**
   * Confirmations this close together count as one burst. Some switches process everything that
   * they have read, and then confirm it all at once.
   */
  private static final int BURST_MILLIS = 10;

  private static final int TARGET_MILLIS = 500;

  /** After this idle time, the window starts small again (as in RFC 5681, section 4.1). */
  private static final int IDLE_MILLIS = 1000;

  private final Clock clock;
  private int limit = INITIAL_SIZE;
  private int inFlight;
  private long confirmedAt;

  /** The time at which the switch started to work on the current burst. */
  private long burstSince;

  private int rulesInBurst;

  FlowWindow(Clock clock) {
    this.clock = clock;
  }

  /** Returns the maximum size of the next batch, or 0 if it must wait. */
  int room() {
    if (inFlight == 0 && clock.millis() - confirmedAt > IDLE_MILLIS) {
      limit = Math.min(limit, INITIAL_SIZE);
    }
    int batch = Math.max(1, limit / BATCHES);
    return inFlight + batch <= limit ? batch : 0;
  }

  /**
   * Returns the maximum size of a batch that is sent alone, or 0 if it must wait.
   *
   * @param isSoftware whether the switch is known to be quick, so that it needs no slow start
   */
  int roomForBundle(boolean isSoftware) {
    if (inFlight > 0) {
      return 0;
    }
    return isSoftware ? SOFTWARE_BUNDLE : room() > 0 ? limit : 0;
  }

  /**
   * Records that rules have been sent.
   *
   * @return the time, for {@link #confirmed}
   */
  long sent(int rules) {
    inFlight += rules;
    return clock.millis();
  }

  /** Records that the switch has processed these rules and everything sent before them. */
  void confirmed(int rules, long sentAt) {
    inFlight -= rules;
    long now = clock.millis();
    boolean isSameBurst = now - confirmedAt < BURST_MILLIS;
    burstSince = isSameBurst ? burstSince : Math.max(sentAt, confirmedAt);
    rulesInBurst = isSameBurst ? rulesInBurst + rules : rules;
    confirmedAt = now;
    long sizeForTargetTime = (long) TARGET_MILLIS * rulesInBurst / Math.max(1, now - burstSince);
    if (sizeForTargetTime > limit) {
      limit = (int) Math.min(Math.min(sizeForTargetTime, MAX_SIZE), 2L * limit);
    } else if (rules >= limit / BATCHES) {
      // A smaller batch says nothing about the switch's speed.
      limit = (int) Math.max(MIN_SIZE, (limit + sizeForTargetTime) / 2);
    }
  }

  /** Records that rules were not confirmed. */
  void lost(int rules) {
    inFlight -= rules;
    limit = Math.max(MIN_SIZE, limit / 2);
  }
}
