package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;

/** The kinds of packet-ins. An app gets only the kinds for which it has registered a handler. */
@PublicApi
public enum PacketKind {
  /** A packet that no rule has matched, or that a rule has sent to the controller. */
  ORDINARY,
  /** A packet whose time to live has expired at {@code dec_ttl}. It must not be forwarded. */
  EXPIRED_TTL,
  /** An LLDP frame that is not one of Vantage's own probes. */
  LLDP,
  /**
   * A copy of a frame that the switch has already forwarded. It only shows who has sent the frame.
   */
  COPY,

  /** A frame whose addresses may be forged. Only the app that checks them should handle it. */
  UNCHECKED;

  /** The cookie of the rules that send an {@link #UNCHECKED} frame. */
  public static final long UNCHECKED_COOKIE = 0x756e_6368L;

  /** The cookie of the rules that send a {@link #COPY}. */
  public static final long COPY_COOKIE = 0x636f_7079L;

  /**
   * The cookie of the rules that capture the packets which apps have asked for. They are {@link
   * #ORDINARY}.
   */
  public static final long REQUEST_COOKIE = 0x7265_7175L;

  /** Returns the kind of a packet-in, which must have a complete Ethernet header. */
  public static PacketKind of(PacketIn packet) {
    if (packet.cookie() == UNCHECKED_COOKIE) {
      return UNCHECKED;
    }
    return packet.reason() == PacketIn.INVALID_TTL
        ? EXPIRED_TTL
        : EthernetHeader.isDiscovery(packet.data())
            ? LLDP
            : packet.cookie() == COPY_COOKIE ? COPY : ORDINARY;
  }
}
