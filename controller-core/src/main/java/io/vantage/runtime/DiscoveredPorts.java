package io.vantage.runtime;

import io.vantage.model.ConnectPoint;

/** What link discovery knows of the ports of switches that this replica leads. Thread-safe. */
@FunctionalInterface
public interface DiscoveredPorts {
  /** Returns whether a link on this port would have been found by now. */
  boolean isSettled(ConnectPoint port);

  /** Returns whether the port's links cross an unmanaged switch, which may have hosts as well. */
  default boolean isShared(ConnectPoint port) {
    return false;
  }

  /** Returns a number that differs after each change of what the other methods return. */
  default long version() {
    return 0;
  }
}
