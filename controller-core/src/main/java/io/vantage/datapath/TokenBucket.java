package io.vantage.datapath;

import io.vantage.model.rule.Meter;

/**
 * The token bucket of a meter. Without a burst size, it holds the tokens for one second, as in Open
 * vSwitch.
 */
final class TokenBucket {
  final Meter meter;
  private final long capacity;
  private double tokens;
  private long filledNanos;

  TokenBucket(Meter meter, long nowNanos) {
    this.meter = meter;
    this.capacity = meter.burst() > 0 ? meter.burst() : meter.rate();
    this.tokens = (double) capacity;
    this.filledNanos = nowNanos;
  }

  /** Returns whether a frame may pass, and if so, counts it. */
  boolean admits(int bytes, long nowNanos) {
    tokens = Math.min((double) capacity, tokens + (nowNanos - filledNanos) / 1e9 * meter.rate());
    filledNanos = nowNanos;
    double cost = meter.unit() == Meter.Unit.KBPS ? bytes * 8 / 1000.0 : 1;
    boolean passes = cost <= tokens;
    tokens -= passes ? cost : 0;
    return passes;
  }
}
