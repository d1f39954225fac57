package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.UnsupportedFeatureException.FAIL_IF_UNSUPPORTED;
import static io.vantage.openflow.protocol.UnsupportedFeatureException.skipIfUnsupported;

import io.netty.buffer.ByteBuf;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Encodes and decodes the match of OpenFlow 1.3, which is a list of OXM TLVs (section A.2.3). Bits
 * outside a mask are written as zero, as the specification requires.
 */
final class Oxm {
  private static final int BASIC_CLASS = 0x8000;

  private static final int EXPERIMENTER_CLASS = 0xffff;

  /** The experimenter ID under which OpenFlow 1.3 has the fields of later versions. */
  private static final int ONF = 0x4f4e4600;

  private static final int LAST_BASIC_FIELD = 39;

  /** The fields by the top 23 bits of their header, which are the class and the field's code. */
  private static final Map<Integer, Field> BY_CODE = new HashMap<>();

  static {
    for (Field field : Field.values()) {
      BY_CODE.put(code(field), field);
      if (field.nxm() >= 0) {
        BY_CODE.put(field.nxm(), field);
      }
    }
  }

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

  private static int code(Field field) {
    int oxmClass = field.oxm() > LAST_BASIC_FIELD ? EXPERIMENTER_CLASS : BASIC_CLASS;
    return field.oxm() < 0 ? field.nxm() : oxmClass << 7 | field.oxm();
  }

  static void write(MatchField field, ByteBuf out) {
    int bytes = bytes(field.field());
    boolean exact = field.isExact();
    boolean isExperimenter = field.field().oxm() > LAST_BASIC_FIELD;
    // A header has the class (16 bits), the field (7), a "has mask" flag (1) and the length (8).
    int maskFlagAndLength = (exact ? bytes : 1 << 8 | 2 * bytes) + (isExperimenter ? 4 : 0);
    out.writeInt(code(field.field()) << 9 | maskFlagAndLength);
    if (isExperimenter) {
      out.writeInt(ONF);
    }
    write(bytes, field.high(), field.value(), out);
    if (!exact) {
      write(bytes, field.highMask(), field.maskWithinWidth(), out);
    }
  }

  /** Returns the header by which the actions load and move name a field. */
  static int header(Field field) {
    return (field.nxm() >= 0 ? field.nxm() : code(field)) << 9 | bytes(field);
  }

  /**
   * Returns the field that a header names.
   *
   * @throws UnsupportedFeatureException if {@link Field} lacks it
   */
  static Field field(int header) {
    Field field = BY_CODE.get(header >>> 9);
    if (field == null) {
      throw new UnsupportedFeatureException(
          "field " + (header >>> 9 & 0x7f) + " of OXM class " + (header >>> 16));
    }
    return field;
  }

  private static int bytes(Field field) {
    return switch (field) {
      case IPV6_FLABEL, MPLS_LABEL, CT_STATE -> 4; // more than their bits need
      default -> (field.width() + 7) / 8;
    };
  }

  /** Writes the last {@code bytes} bytes of a value. */
  static void write(int bytes, long high, long low, ByteBuf out) {
    switch (bytes) {
      case 1 -> out.writeByte((int) low);
      case 2 -> out.writeShort((int) low);
      case 3 -> out.writeMedium((int) low);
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

  /**
   * Returns the fields for {@link PacketIn#context} from the OXMs between two indices. Unknown ones
   * are skipped.
   */
  static Match readPipelineFields(ByteBuf in, int from, int end) {
    if (end - from <= 8) {
      return Match.ANY; // There is only the ingress port.
    }
    Map<Field, MatchField> context = new EnumMap<>(Field.class);
    for (int at = from, length; at + 4 <= end; at += length) {
      length = 4 + in.getUnsignedByte(at + 3);
      Field field = BY_CODE.get(in.getInt(at) >>> 9);
      if (field != null && field.protocol() == Field.Protocol.NONE && field != Field.IN_PORT) {
        ByteBuf oxm = in.slice(at, length);
        skipIfUnsupported(_ -> {}, () -> context.put(field, field.is(read(oxm).value())));
      }
    }
    return new Match(context.values().stream().filter(each -> each.value() != 0).toList());
  }

  /** Appends some OXMs, with the registers of a context instead of their own. */
  static void writeWithRegisters(ByteBuf oxms, Match context, ByteBuf out) {
    while (oxms.isReadable()) {
      int header = oxms.getInt(oxms.readerIndex());
      ByteBuf oxm = oxms.readSlice(4 + (header & 0xff));
      Field field = BY_CODE.get(header >>> 9);
      if (field == null || !isRegister(field)) {
        out.writeBytes(oxm);
      }
    }
    for (MatchField each : context.fields()) {
      if (isRegister(each.field())) {
        write(each, out);
      }
    }
  }

  private static boolean isRegister(Field field) {
    return field.compareTo(Field.REG0) >= 0 && field.compareTo(Field.REG15) <= 0;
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
    return readMatch(in, FAIL_IF_UNSUPPORTED);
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
    int header = in.readInt();
    ByteBuf value = in.readSlice(header & 0xff);
    Field field = field(header);
    if (header >>> 16 == EXPERIMENTER_CLASS && value.readInt() != ONF) {
      throw new UnsupportedFeatureException("experimenter field");
    }
    boolean masked = (header >> 8 & 1) == 1;
    int bytes = bytes(field);
    if (value.readableBytes() != (masked ? 2 : 1) * bytes) {
      throw new MalformedMessageException(
          "OXM field " + field + " of " + (header & 0xff) + " bytes");
    }
    boolean ipv6 = bytes > Long.BYTES;
    long high = ipv6 ? value.readLong() : 0;
    long low = readLong(value, bytes);
    long highMask = !ipv6 ? 0 : masked ? value.readLong() : -1;
    return new MatchField(field, high, low, highMask, masked ? readLong(value, bytes) : -1);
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
