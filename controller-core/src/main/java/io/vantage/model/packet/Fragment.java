package io.vantage.model.packet;

import io.vantage.model.packet.HeaderReader.IpHeader;
import java.util.Optional;

/**
 * Identifies a fragment of an IP datagram (RFC 791, section 3.2, and RFC 8200, section 4.5).
 *
 * @param id the ID that all fragments of a datagram share. It is unique among the datagrams between
 *     two addresses.
 * @param first whether this is the first fragment, which has the transport header
 */
public record Fragment(int id, boolean first) {
  /** Protocol number of the IPv6 fragment header. */
  public static final int HEADER = 44;

  /**
   * Parses a fragment. Returns empty if the frame does not carry one.
   *
   * @param header the result of {@link EthernetFrame#parse} for {@code bytes}
   */
  public static Optional<Fragment> of(EthernetFrame header, byte[] bytes) {
    return IpHeader.of(bytes, header.payloadOffset(), header.ethType()).flatMap(IpHeader::fragment);
  }

  /**
   * Returns the fragment with these header values, or empty if the datagram is not fragmented.
   *
   * @param offsetAndMore the fragment offset in bytes, with the "more fragments" flag in the lowest
   *     bit, as in the IPv6 header
   */
  static Optional<Fragment> of(int id, int offsetAndMore) {
    return offsetAndMore == 0 ? Optional.empty() : Optional.of(new Fragment(id, offsetAndMore < 8));
  }
}
