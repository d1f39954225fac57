package io.vantage.northbound;

import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetHeader;

/** The kinds of packet-ins. An app gets only the kinds for which it has registered a handler. */
public enum PacketKind {
  /** A packet that no rule has matched, or that a rule has sent to the controller. */
  ORDINARY,
  /** A packet whose time to live has expired at {@code dec_ttl}. It must not be forwarded. */
  EXPIRED_TTL,
  /** An LLDP frame that is not one of Vantage's own probes. */
  LLDP;

  /** Returns the kind of a packet-in, which must have a complete Ethernet header. */
  public static PacketKind of(PacketIn packet) {
    return packet.reason() == PacketIn.INVALID_TTL
        ? EXPIRED_TTL
        : EthernetHeader.isDiscovery(packet.data()) ? LLDP : ORDINARY;
  }
}
