package io.vantage.server.local;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.DatapathId;

/**
 * Loopback addresses of the emulated wide-area network. A connection to one of them reaches a
 * replica through the relay, which identifies both ends by the address. Ports are those of the
 * replica. {@code mininet-topologies/cluster.py} uses the same scheme.
 */
public final class RelayAddresses {
  /** Host of the emulator's API. */
  public static final String CONTROL_HOST = "127.0.0.1";

  public static final int CONTROL_PORT = 8190;

  public static final String CONTROL_URL = "http://" + CONTROL_HOST + ":" + CONTROL_PORT;

  private static final int REPLICAS = 99;
  private static final int SWITCHES = 100;
  private static final long LAST_SWITCH = 0xffff;

  private RelayAddresses() {}

  /** Returns the address at which replica {@code from} (a number from 1) reaches {@code to}. */
  public static String replica(int from, int to) {
    return "127." + REPLICAS + "." + to + "." + from;
  }

  /**
   * Returns the address at which a switch reaches a replica (a number from 1).
   *
   * @throws IllegalArgumentException if the datapath ID does not fit into an address
   */
  public static String dpid(DatapathId dpid, int replica) {
    long id = dpid.value();
    checkArgument(
        id >= 1 && id <= LAST_SWITCH,
        "a switch in the emulated network needs a datapath ID from 1 to %s, got %s",
        LAST_SWITCH,
        dpid);
    return "127." + (SWITCHES + replica) + "." + (id >> 8) + "." + (id & 255);
  }
}
