package io.vantage.openflow.flow;

import java.time.Clock;

/**
 * Limits the rules, groups or meters in flight to a switch to about as many as it installs in half
 * a second: some 25 for hardware, a thousand for Open vSwitch. So confirmations arrive in time, and
 * other requests do not wait for long. Like TCP's, the window grows while confirmations are fast
 * and shrinks when they are slow. Confined to the switch's event loop.
 */
final class FlowWindow {
  private static final int INITIAL_SIZE = 32;
  private static final int MIN_SIZE = 4;
  private static final int MAX_SIZE = 1000;

  /** Batches per window, so that the switch has work while a confirmation is on its way. */
  private static final int BATCHES = 4;

  /** Some switches work through all that they have read, and then confirm it at once. */
  private static final int BURST_MILLIS = 10;

  private static final int TARGET_MILLIS = 500;

  /** After such a pause the window starts small again (as in RFC 5681, section 4.1). */
  private static final int IDLE_MILLIS = 1000;

  private final Clock clock;
  private int limit = INITIAL_SIZE;
  private int inFlight;
  private long confirmedAt;

  /** Since when the switch worked on the rules whose confirmations have just arrived together. */
  private long burstSince;

  private int burst;

  FlowWindow(Clock clock) {
    this.clock = clock;
  }

  /** Returns the maximum size of the next batch; 0 if it must wait. */
  int room() {
    if (inFlight == 0 && clock.millis() - confirmedAt > IDLE_MILLIS) {
      limit = Math.min(limit, INITIAL_SIZE);
    }
    int batch = Math.max(1, limit / BATCHES);
    return inFlight + batch <= limit ? batch : 0;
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
    boolean together = now - confirmedAt < BURST_MILLIS;
    burstSince = together ? burstSince : Math.max(sentAt, confirmedAt);
    burst = together ? burst + rules : rules;
    confirmedAt = now;
    long fits = (long) TARGET_MILLIS * burst / Math.max(1, now - burstSince);
    if (fits > limit) {
      limit = (int) Math.min(Math.min(fits, MAX_SIZE), 2L * limit);
    } else if (rules >= limit / BATCHES) { // otherwise it had too little to do
      limit = (int) Math.max(MIN_SIZE, (limit + fits) / 2);
    }
  }

  /** Records that rules were not confirmed. */
  void lost(int rules) {
    inFlight -= rules;
    limit = Math.max(MIN_SIZE, limit / 2);
  }
}
