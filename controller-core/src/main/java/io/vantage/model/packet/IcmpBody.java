package io.vantage.model.packet;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Shorts;
import io.vantage.model.rule.Field;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads and changes the parts of an ICMP or ICMPv6 message that no rule can match, but that
 * connection tracking needs (RFC 792 and RFC 4443). Immutable.
 */
public final class IcmpBody {
  private static final int HEADER_LENGTH = 8;
  private static final int CHECKSUM_OFFSET = 2;
  private static final int IDENTIFIER_OFFSET = 4;

  private final PacketFields packet;
  private final boolean isV4;
  private final int start;
  private final int type;

  private IcmpBody(PacketFields packet, boolean isV4, int start) {
    this.packet = packet;
    this.isV4 = isV4;
    this.start = start;
    this.type = packet.frame()[start] & 0xff;
  }

  /** Returns the body of a packet, or empty if the packet has no complete ICMP header. */
  public static Optional<IcmpBody> of(PacketFields packet) {
    boolean isV4 = packet.has(Field.IP_SRC);
    int bit = packet.bitOffset(isV4 ? Field.ICMPV4_TYPE : Field.ICMPV6_TYPE);
    return bit >= 0 && bit / 8 + HEADER_LENGTH <= packet.frame().length
        ? Optional.of(new IcmpBody(packet, isV4, bit / 8))
        : Optional.empty();
  }

  public boolean isEchoRequest() {
    return type == (isV4 ? 8 : 128);
  }

  public boolean isEchoReply() {
    return type == (isV4 ? 0 : 129);
  }

  /** Returns the number with which a host tells its echo requests and their replies apart. */
  public int identifier() {
    return HeaderReader.unsignedShort(packet.frame(), start + IDENTIFIER_OFFSET);
  }

  /** Returns the packet with another {@link #identifier}. */
  public PacketFields withIdentifier(int identifier) {
    return overwrite(start + IDENTIFIER_OFFSET, Shorts.toByteArray((short) identifier));
  }

  /**
   * Returns the beginning of the packet that has caused an error message, or empty if this is not
   * an error message.
   */
  public Optional<PacketFields> quotedPacket() {
    boolean isError = isV4 ? type == 3 || type == 11 || type == 12 : type >= 1 && type <= 4;
    if (!isError) {
      return Optional.empty();
    }
    byte[] frame = packet.frame();
    byte[] quoted =
        Bytes.concat(
            new byte[EthernetHeader.LENGTH - 2],
            Shorts.toByteArray((short) packet.low(Field.ETH_TYPE)),
            Arrays.copyOfRange(frame, start + HEADER_LENGTH, frame.length));
    return Optional.of(new PacketFields(packet.inPort(), 0, quoted));
  }

  /** Returns the error message with a changed {@link #quotedPacket} of the same length. */
  public PacketFields withQuotedPacket(PacketFields quoted) {
    byte[] frame = quoted.frame();
    return overwrite(
        start + HEADER_LENGTH, Arrays.copyOfRange(frame, EthernetHeader.LENGTH, frame.length));
  }

  private PacketFields overwrite(int at, byte[] bytes) {
    int length = packet.frame().length;
    // The checksum adds up pairs of bytes, so an odd length needs padding.
    byte[] before = Arrays.copyOf(packet.frame(), length + 1);
    byte[] changed = before.clone();
    System.arraycopy(bytes, 0, changed, at, bytes.length);
    FrameBits.updateChecksum(
        before, changed, start + CHECKSUM_OFFSET, at, at + bytes.length + bytes.length % 2);
    return packet.withFrame(Arrays.copyOf(changed, length));
  }
}
