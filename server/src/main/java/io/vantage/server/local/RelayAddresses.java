package io.vantage.server.local;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.DatapathId;

/**
 * Computes the loopback addresses of the emulated wide-area network. A connection to such an
 * address reaches a replica through the WAN emulator. The address tells the emulator both the
 * source and the destination, and the port is the replica's own port. {@code
 * mininet-topologies/cluster.py} uses the same scheme. These addresses are unrelated to the switch
 * connections that one replica relays to another.
 */
public final class RelayAddresses {
  /** Host of the emulator's API. */
  public static final String CONTROL_HOST = "127.0.0.1";

  public static final int CONTROL_PORT = 8190;

  public static final String CONTROL_URL = "http://" + CONTROL_HOST + ":" + CONTROL_PORT;

  private static final int REPLICA_OCTET = 99;
  private static final int SWITCH_OCTET_BASE = 100;
  private static final long MAX_DPID = 0xffff;

  private RelayAddresses() {}

  /** Returns the address at which replica {@code from} (a number from 1) reaches {@code to}. */
  public static String betweenReplicas(int from, int to) {
    return "127." + REPLICA_OCTET + "." + to + "." + from;
  }

  /**
   * Returns the address at which a switch reaches a replica (a number from 1).
   *
   * @throws IllegalArgumentException if the datapath ID does not fit into an address
   */
  public static String fromSwitch(DatapathId dpid, int replica) {
    long id = dpid.value();
    checkArgument(
        id >= 1 && id <= MAX_DPID,
        "a switch in the emulated network needs a datapath ID from 1 to %s, got %s",
        MAX_DPID,
        dpid);
    return "127." + (SWITCH_OCTET_BASE + replica) + "." + (id >> 8) + "." + (id & 255);
  }
}
