package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.UnsupportedFeatureException.STRICT;
import static io.vantage.openflow.protocol.UnsupportedFeatureException.skipIfUnsupported;

import io.netty.buffer.ByteBuf;
import io.vantage.model.Field;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes and decodes the match of OpenFlow 1.3, which is a list of OXM TLVs (section A.2.3). Bits
 * outside a mask are written as zero, as the specification requires.
 */
final class Oxm {
  private static final int BASIC_CLASS = 0x8000;

  /** The OXM header of the ingress port: field 0, without a mask. */
  private static final int IN_PORT = BASIC_CLASS << 16 | Integer.BYTES;

  private Oxm() {}

  /** Appends an ofp_match with its padding. */
  static void write(Match match, ByteBuf out) {
    int start = out.writerIndex();
    // The match type 1 (OFPMT_OXM), and a placeholder for the length.
    out.writeInt(1 << 16);
    List<MatchField> fields = match.fields();
    for (int i = 0; i < fields.size(); i++) {
      write(fields.get(i), out);
    }
    int length = out.writerIndex() - start;
    out.setShort(start + 2, length);
    out.writeZero(padding(length));
  }

  /** Returns the number of bytes that pad a length to a multiple of 8. */
  static int padding(int length) {
    return Math.floorMod(-length, 8);
  }

  static void write(MatchField field, ByteBuf out) {
    boolean ipv6 = field.isIpv6();
    int bytes = bytes(field.field(), ipv6);
    boolean exact = field.isExact();
    // An OXM header has the class (16 bits), the field (7), a "has mask" flag (1) and the length
    // (8). With a mask, the flag (bit 8) is set and the length is doubled.
    int maskFlagAndLength = exact ? bytes : 1 << 8 | 2 * bytes;
    out.writeInt(BASIC_CLASS << 16 | field.field().oxm(ipv6) << 9 | maskFlagAndLength);
    write(bytes, field.high(), field.value(), out);
    if (!exact) {
      long bits = ipv6 ? -1 : -1L >>> (Long.SIZE - field.field().width());
      write(bytes, field.highMask(), field.mask() & bits, out);
    }
  }

  private static int bytes(Field field, boolean ipv6) {
    return ipv6 ? 16 : (field.width() + 7) / 8;
  }

  /** Writes the last {@code bytes} bytes of a value. */
  static void write(int bytes, long high, long low, ByteBuf out) {
    switch (bytes) {
      case 1 -> out.writeByte((int) low);
      case 2 -> out.writeShort((int) low);
      case 4 -> out.writeInt((int) low);
      case 6 -> out.writeShort((int) (low >>> 32)).writeInt((int) low);
      case 8 -> out.writeLong(low);
      default -> out.writeLong(high).writeLong(low);
    }
  }

  /**
   * Returns the ingress port from the OXMs between two indices. All other fields are skipped,
   * because they may be unknown. For example, Open vSwitch adds its registers to packet-ins.
   *
   * @return -1 if there is no ingress port
   */
  static int inPort(ByteBuf in, int from, int end) {
    for (int at = from; at + 8 <= end; at += 4 + in.getUnsignedByte(at + 3)) {
      if (in.getInt(at) == IN_PORT) {
        return in.getInt(at + 4);
      }
    }
    return -1;
  }

  /** Returns the length of an ofp_match without its padding to a multiple of 8. */
  static int length(ByteBuf in, int start) {
    int length = in.getUnsignedShort(start + 2);
    if (length < 4) {
      throw new MalformedMessageException("match of " + length + " bytes");
    }
    return length;
  }

  /**
   * Reads an ofp_match with its padding. The reader index moves past the match even if it is not
   * supported.
   *
   * @throws UnsupportedFeatureException if the match has a field that {@link Field} lacks
   * @throws IllegalArgumentException if {@link Match} does not allow the combination of fields
   */
  static Match readMatch(ByteBuf in) {
    return readMatch(in, STRICT);
  }

  /** Reads an ofp_match, but skips unsupported fields and passes the reasons to {@code skipped}. */
  static Match readMatch(ByteBuf in, Consumer<RuntimeException> skipped) {
    int start = in.readerIndex();
    int length = length(in, start);
    ByteBuf fields = in.slice(start + 4, length - 4);
    in.skipBytes(length + padding(length));
    if (in.getUnsignedShort(start) != 1) {
      throw new UnsupportedFeatureException("a match without OXMs");
    }
    List<MatchField> read = new ArrayList<>();
    while (fields.isReadable()) {
      skipIfUnsupported(skipped, () -> read.add(read(fields)));
    }
    return new Match(read);
  }

  /** Reads one OXM. It throws the same exceptions as {@link #readMatch}. */
  static MatchField read(ByteBuf in) {
    int oxmClass = in.readUnsignedShort();
    int codeAndMask = in.readUnsignedByte();
    int length = in.readUnsignedByte();
    ByteBuf value = in.readSlice(length);
    int code = codeAndMask >> 1;
    if (oxmClass != BASIC_CLASS || Field.fromOxmCode(code).isEmpty()) {
      throw new UnsupportedFeatureException("field " + code + " of OXM class " + oxmClass);
    }
    Field field = Field.fromOxmCode(code).get();
    boolean ipv6 = code != field.oxm(false);
    boolean masked = (codeAndMask & 1) == 1;
    int bytes = bytes(field, ipv6);
    if (length != (masked ? 2 : 1) * bytes) {
      throw new MalformedMessageException("OXM field " + code + " of " + length + " bytes");
    }
    long high = ipv6 ? value.readLong() : 0;
    long low = readLong(value, bytes);
    long highMask = !ipv6 ? 0 : masked ? value.readLong() : -1;
    long mask = masked ? readLong(value, bytes) : -1;
    if (ipv6 && highMask == 0 && mask != 0) {
      throw new UnsupportedFeatureException("an IPv6 mask that is not a prefix");
    }
    return new MatchField(field, high, low, highMask, mask);
  }

  /** Reads up to eight bytes. */
  static long readLong(ByteBuf in, int bytes) {
    long value = 0;
    for (int i = 0; i < Math.min(bytes, Long.BYTES); i++) {
      value = value << 8 | in.readUnsignedByte();
    }
    return value;
  }
}
