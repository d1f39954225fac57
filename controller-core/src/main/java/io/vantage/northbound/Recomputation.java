package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.network.topology.HostKey;
import java.util.function.BooleanSupplier;

/**
 * Lets an {@link Input} say which results its change affects. Computing everything again is always
 * correct, so it is the fallback. Thread-safe.
 */
public interface Recomputation {
  /** Requests everything. */
  void request();

  /** Requests the rules of one switch. */
  default void request(DatapathId dpid) {
    request();
  }

  /** Requests the rules for a host, and for the hosts that share one of its addresses. */
  default void request(HostKey host) {
    request();
  }

  /** Requests the rules for one host on one switch. */
  default void request(DatapathId dpid, HostKey host) {
    request();
  }

  /**
   * Keeps all rules as they are while an input is incomplete. The input must request everything
   * when that ends. Facts are still published, so that an app can replace its own unreadable ones.
   */
  default void holdWhile(BooleanSupplier isIncomplete) {}
}
