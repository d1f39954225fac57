package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The parsed headers of a frame.
 *
 * @param vlan ID of the outer VLAN tag, or 0 if there is none
 * @param ethType type of the payload, after VLAN tags
 * @param payloadOffset offset of the payload in the frame
 */
@PublicApi
public record EthernetFrame(
    MacAddress dst, MacAddress src, int vlan, int ethType, int payloadOffset, Payload payload) {
  public static final int ARP = 0x0806;
  public static final int IPV4 = 0x0800;
  public static final int IPV6 = 0x86dd;

  private static final int MAX_TAGS = 2;

  /** Parses a frame. Returns empty if it is too short for an Ethernet header with its tags. */
  public static Optional<EthernetFrame> parse(byte[] bytes) {
    if (!EthernetHeader.isComplete(bytes)) {
      return Optional.empty();
    }
    int type = EthernetHeader.type(bytes);
    int offset = EthernetHeader.LENGTH;
    for (int tag = 0; tag < MAX_TAGS && EthernetHeader.isTag(type); tag++) {
      if (bytes.length < offset + 4) {
        return Optional.empty();
      }
      type = HeaderReader.unsignedShort(bytes, offset + 2);
      offset += 4;
    }
    return Optional.of(
        new EthernetFrame(
            new MacAddress(EthernetHeader.dst(bytes)),
            new MacAddress(EthernetHeader.src(bytes)),
            EthernetHeader.vlan(bytes),
            type,
            offset,
            HeaderReader.payload(bytes, offset, type)));
  }

  /**
   * Returns the address in an ARP probe, which the sender will use if no other host has it (RFC
   * 5227).
   */
  public Optional<InetAddress> probedAddress() {
    return payload instanceof Payload.Arp arp
            && arp.operation() == Payload.Arp.REQUEST
            && arp.senderAddress().isAnyLocalAddress()
        ? Optional.of(arp.targetAddress())
        : Optional.empty();
  }

  /** Returns the address that an ARP request or a neighbour solicitation asks for. */
  public Optional<InetAddress> requestedAddress() {
    if (payload instanceof Payload.Arp arp && arp.operation() == Payload.Arp.REQUEST) {
      return Optional.of(arp.targetAddress());
    }
    return payload instanceof Payload.Ip ip
            && ip.transport() instanceof NeighbourSolicitation solicitation
        ? Optional.of(solicitation.target())
        : Optional.empty();
  }

  /** Returns the unicast source address of an IP packet, or that which ARP claims. */
  public Optional<InetAddress> sourceAddress() {
    return (payload instanceof Payload.Ip ip ? Optional.of(ip.src()) : claimedAddress())
        .filter(address -> !address.isAnyLocalAddress() && !address.isMulticastAddress());
  }

  /** Returns the address that the sender claims as its own, in ARP (RFC 826) or NDP (RFC 4861). */
  public Optional<InetAddress> claimedAddress() {
    Optional<InetAddress> claimed = Optional.empty();
    if (payload instanceof Payload.Arp arp && arp.senderMac().equals(src)) {
      claimed = Optional.of(arp.senderAddress());
    } else if (payload instanceof Payload.Ip ip) {
      if (ip.transport() instanceof NeighbourSolicitation) {
        claimed = Optional.of(ip.src());
      } else if (ip.transport() instanceof NeighbourAdvertisement advertisement
          && advertisement.address().map(src::equals).orElse(true)) {
        claimed = Optional.of(advertisement.target());
      }
    }
    return claimed.filter(address -> !address.isAnyLocalAddress());
  }
}
