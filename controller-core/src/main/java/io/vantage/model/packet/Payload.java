package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;
import io.vantage.model.MacAddress;
import java.net.InetAddress;

/** The payload of an Ethernet frame. */
@PublicApi
public sealed interface Payload {
  /**
   * ARP for IPv4 over Ethernet (RFC 826).
   *
   * @param operation {@link #REQUEST} or {@link #REPLY}
   */
  record Arp(
      int operation,
      MacAddress senderMac,
      InetAddress senderAddress,
      MacAddress targetMac,
      InetAddress targetAddress)
      implements Payload {
    public static final int REQUEST = 1;
    public static final int REPLY = 2;
  }

  /**
   * An IPv4 or IPv6 packet, depending on the family of the addresses.
   *
   * @param protocol the protocol of the payload, after any IPv6 extension headers
   */
  record Ip(InetAddress src, InetAddress dst, int protocol, TransportHeader transport)
      implements Payload {}

  /** Any other type, or a truncated header. */
  record Other() implements Payload {}
}
