package io.vantage.runtime;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.model.ConnectPoint;

/**
 * Room that ports share, such as the places of a queue. No port gets more of it than is still free,
 * so one port takes half at most, and several leave some, too. Thread-safe.
 */
final class PortShares {
  private final int capacity;
  private final Multiset<ConnectPoint> held = HashMultiset.create();

  PortShares(int capacity) {
    this.capacity = capacity;
  }

  /** Takes a place for a port; returns false if it has its share. */
  synchronized boolean tryAcquire(ConnectPoint port) {
    return held.count(port) < capacity - held.size() && held.add(port);
  }

  synchronized void release(ConnectPoint port) {
    held.remove(port);
  }
}
