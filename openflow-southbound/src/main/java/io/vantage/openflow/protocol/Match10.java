package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Field.OpenFlow10Layout;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the ofp_match of OpenFlow 1.0 (section 5.2.3). It has 40 bytes, with one
 * wildcard bit per field and six per IP address. Some positions hold different fields, depending on
 * the Ethernet type and the IP protocol.
 */
final class Match10 {
  static final int BYTES = 40;

  /** The wildcards that match everything. A fully wildcarded address is written as 32, not 63. */
  private static final int ALL_WILDCARDS = 0x3820ff;

  private static final int NO_VLAN = 0xffff;
  private static final Field[] FIELDS = Field.values();

  private Match10() {}

  /**
   * Appends a match.
   *
   * @throws UnsupportedOperationException if OpenFlow 1.0 cannot match one of the fields
   */
  static void write(Match match, ByteBuf out) {
    int start = out.writerIndex();
    int wildcards = ALL_WILDCARDS;
    out.writeZero(BYTES);
    for (MatchField field : match.fields()) {
      if (field.equals(MatchField.TAGGED) && match.get(Field.VLAN_PCP).isPresent()) {
        continue; // A priority implies a tag.
      }
      OpenFlow10Layout layout = field.field().openFlow10Layout();
      boolean isIpAddress = layout.bytes() == Integer.BYTES;
      if (layout.bytes() == 0
          || !(field.isExact() || (isIpAddress && field.isPrefix()))
          || isInsideIpv6(field.field(), match.fields())) {
        throw new UnsupportedOperationException("OpenFlow 1.0 cannot match " + field);
      }
      out.writerIndex(start + layout.offset());
      writeValue(field, out);
      int wildcardValue = isIpAddress ? Long.SIZE - Long.bitCount(field.mask()) : 0;
      wildcards =
          wildcards & ~(wildcardMask(layout) << layout.wildcard())
              | wildcardValue << layout.wildcard();
    }
    out.setInt(start, wildcards).writerIndex(start + BYTES);
  }

  /**
   * Returns the mask of a field's wildcard, before it is shifted into position. An IP address has
   * six bits, which count its wildcarded low bits. Any other field has one bit.
   */
  private static int wildcardMask(OpenFlow10Layout layout) {
    return layout.bytes() == Integer.BYTES ? 63 : 1;
  }

  /**
   * Returns whether the field is inside an IPv6 packet. OpenFlow 1.0 can match only the Ethernet
   * type of such packets.
   */
  private static boolean isInsideIpv6(Field field, List<MatchField> fields) {
    return field.protocol().isAboveEthernet() && fields.contains(MatchField.IPV6);
  }

  /**
   * Writes an IPv4 address or an unmasked value.
   *
   * @throws UnsupportedOperationException if it has too many bits
   */
  static void writeValue(MatchField field, ByteBuf out) {
    long value =
        switch (field.field()) {
          case IN_PORT -> PortNumbers10.toWire(field.number());
          case VLAN_VID -> field.value() == 0 ? NO_VLAN : field.number();
          // OpenFlow 1.0 uses the whole ToS byte, whose upper six bits are the DSCP.
          case IP_DSCP -> field.value() << 2;
          default -> field.value();
        };
    int bytes = field.field().openFlow10Layout().bytes();
    if (value >>> 8 * bytes != 0) {
      throw new UnsupportedOperationException("OpenFlow 1.0 has no room for " + field);
    }
    Oxm.write(bytes, 0, value, out);
  }

  /**
   * Reads what {@link #writeValue} has written.
   *
   * @param wildcardedBits number of low bits that are not significant
   */
  static MatchField readValue(Field field, int wildcardedBits, ByteBuf in) {
    long value = Oxm.readLong(in, field.openFlow10Layout().bytes());
    long bits =
        switch (field) {
          case IN_PORT -> Integer.toUnsignedLong(PortNumbers10.fromWire((int) value));
          // 0x1000 is OFPVID_PRESENT, which marks a tagged frame in OpenFlow 1.3.
          case VLAN_VID -> value == NO_VLAN ? 0 : 0x1000 | value;
          case IP_DSCP -> value >>> 2;
          default -> value;
        };
    return field.is(bits & (1L << field.width()) - 1, -1L << wildcardedBits);
  }

  /**
   * Reads 40 bytes.
   *
   * @throws IllegalArgumentException if {@link Match} cannot express them
   */
  static Match read(ByteBuf in) {
    ByteBuf all = in.readSlice(BYTES);
    int wildcards = all.getInt(0);
    List<MatchField> fields = new ArrayList<>();
    for (Field field : FIELDS) {
      OpenFlow10Layout layout = field.openFlow10Layout();
      int wildcardValue = wildcards >>> layout.wildcard() & wildcardMask(layout);
      boolean matched = wildcardValue < (layout.bytes() == Integer.BYTES ? Integer.SIZE : 1);
      if (layout.bytes() == 0 || !matched || isInsideIpv6(field, fields)) {
        continue;
      }
      MatchField read = readValue(field, wildcardValue, all.readerIndex(layout.offset()));
      if (field == Field.VLAN_PCP
          && (wildcards >>> Field.VLAN_VID.openFlow10Layout().wildcard() & 1) == 1) {
        fields.add(MatchField.TAGGED);
      }
      // For example, Open vSwitch reports the priority of untagged packets as 0.
      if (read.missingPrerequisite(fields).isEmpty()) {
        fields.add(read);
      }
    }
    return new Match(fields);
  }
}
