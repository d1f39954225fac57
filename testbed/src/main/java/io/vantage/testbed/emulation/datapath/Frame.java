package io.vantage.testbed.emulation.datapath;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * An Ethernet frame in flight. Its bytes never change, so rewriting it creates a new frame.
 *
 * <p>Two limits end forwarding loops. One counts the links that this frame has crossed, and the
 * other those that all its copies together have crossed.
 */
public record Frame(byte[] bytes, int hopsLeft, AtomicInteger crossingsLeft) {
  private static final int MAX_HOPS = 64;
  private static final int MAX_CROSSINGS = 20_000;

  /** Creates a frame, which takes ownership of the array. */
  public static Frame of(byte[] bytes) {
    return new Frame(bytes, MAX_HOPS, new AtomicInteger(MAX_CROSSINGS));
  }

  /** Returns a frame with other bytes and the same limits. */
  Frame withBytes(byte[] changed) {
    return new Frame(changed, hopsLeft, crossingsLeft);
  }

  /** Returns whether a limit is reached, which means that the frame is looping. */
  public boolean exhausted() {
    return hopsLeft <= 0 || crossingsLeft.get() <= 0;
  }

  /** Returns the frame as it is after crossing one more link. */
  public Frame crossed() {
    crossingsLeft.decrementAndGet();
    return new Frame(bytes, hopsLeft - 1, crossingsLeft);
  }
}
