package io.vantage.runtime.flooding;

import io.vantage.model.ConnectPoint;
import io.vantage.model.LinkMedium;
import io.vantage.network.NetworkView;
import java.util.function.Consumer;

/**
 * Reports what link discovery knows about the ports of the switches that this replica leads.
 * Thread-safe.
 */
@FunctionalInterface
public interface DiscoveredPorts {
  /** Returns whether a link on this port would have been found by now. */
  boolean isSettled(ConnectPoint port);

  /**
   * Registers a listener for ports that have settled. It runs on any thread, and must not block.
   */
  default NetworkView.Subscription onSettled(Consumer<ConnectPoint> listener) {
    return () -> {};
  }

  /** Returns whether the port's links cross an unmanaged switch, which may have hosts as well. */
  default boolean isShared(ConnectPoint port) {
    return false;
  }

  /** Returns a number that changes whenever the result of another method changes. */
  default long version() {
    return 0;
  }

  /**
   * Returns what a port's links cross. Unlike {@link #isShared}, it does not guess before probes
   * have arrived.
   */
  default LinkMedium medium(ConnectPoint port) {
    return isShared(port) ? LinkMedium.UNMANAGED_SWITCH : LinkMedium.CABLE;
  }
}
