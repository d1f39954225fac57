package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.Optional;

/** The header that follows the IP header. */
@PublicApi
public sealed interface TransportHeader {
  /** The source and destination ports of TCP or UDP. */
  record Ports(int src, int dst) implements TransportHeader {}

  /** ICMP, or ICMPv6 other than neighbour discovery. */
  record Icmp(int type, int code) implements TransportHeader {}

  /** A request for the link-layer address of {@code target} (RFC 4861, section 4.3). */
  record NeighbourSolicitation(InetAddress target) implements TransportHeader {}

  /**
   * An announcement of the link-layer address of {@code target} (RFC 4861, section 4.4).
   *
   * @param address the announced address. If it is empty, the frame's source address is meant.
   */
  record NeighbourAdvertisement(InetAddress target, Optional<MacAddress> address)
      implements TransportHeader {}

  /** Any other protocol, a fragment other than the first, or a truncated header. */
  record Other() implements TransportHeader {}
}
