package io.vantage.datapath;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * An Ethernet frame in flight. Its bytes never change, so rewriting it creates a new frame.
 *
 * <p>Two counters stop forwarding loops. Both are decremented whenever the frame crosses a link.
 *
 * @param hopsLeft how many more links this copy of the frame may cross
 * @param sharedHopsLeft how many more links all copies may cross together. This stops a broadcast
 *     storm, in which the copies multiply.
 */
public record Frame(byte[] bytes, int hopsLeft, AtomicInteger sharedHopsLeft) {
  private static final int MAX_HOPS = 255;
  private static final int MAX_SHARED_HOPS = 20_000;

  /** Creates a frame, which takes ownership of the array. */
  public static Frame of(byte[] bytes) {
    return new Frame(bytes, MAX_HOPS, new AtomicInteger(MAX_SHARED_HOPS));
  }

  /** Returns a frame with other bytes and the same limits. */
  Frame withBytes(byte[] changed) {
    return new Frame(changed, hopsLeft, sharedHopsLeft);
  }

  /** Returns whether a limit is reached, which means that the frame is looping. */
  public boolean isLooping() {
    return hopsLeft <= 0 || sharedHopsLeft.get() <= 0;
  }

  /** Returns the frame as it is after crossing one more link. */
  public Frame afterHop() {
    sharedHopsLeft.decrementAndGet();
    return new Frame(bytes, hopsLeft - 1, sharedHopsLeft);
  }
}
