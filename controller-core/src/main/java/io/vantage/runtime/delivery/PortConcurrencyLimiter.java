package io.vantage.runtime.delivery;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.model.ConnectPoint;

/**
 * Shares a limited number of permits, such as the slots of a queue, fairly among ports. A port gets
 * a permit only if the number of its permits is smaller than the number of free permits. So one
 * port can take at most half of them, and several ports together always leave some. Thread-safe.
 */
final class PortConcurrencyLimiter {
  private final int capacity;
  private final Multiset<ConnectPoint> held = HashMultiset.create();

  PortConcurrencyLimiter(int capacity) {
    this.capacity = capacity;
  }

  /** Acquires a permit for a port. Returns false if the port already has its share. */
  synchronized boolean tryAcquire(ConnectPoint port) {
    return held.count(port) < capacity - held.size() && held.add(port);
  }

  synchronized void release(ConnectPoint port) {
    held.remove(port);
  }
}
