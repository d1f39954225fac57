package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableBiMap;
import com.google.common.net.InetAddresses;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.Spelling;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.ToLongFunction;

/** How the values of a {@link Field} are written as text. */
enum FieldSyntax {
  /** A port number, or the name of a reserved port. */
  PORT,
  NUMBER,
  /** An Ethernet type. */
  HEX,
  /** A number that may have a mask, as in {@code 0x1000/0xf000}. */
  MASKED_NUMBER,
  /** The same, but always written in hexadecimal. */
  BITS,
  /** Names of bits that must be set or clear, as in {@code +syn-ack}. */
  FLAGS,
  FRAGMENT,
  VLAN,
  MAC,
  IP;

  /**
   * The names of the flags, from the lowest bit on. Open vSwitch writes a reserved bit as its
   * value.
   */
  private static final List<String> TCP_FLAGS =
      List.of(
          "fin", "syn", "rst", "psh", "ack", "urg", "ece", "cwr", "ns", "[200]", "[400]", "[800]");

  private static final List<String> CT_STATES =
      List.of("new", "est", "rel", "rpl", "inv", "trk", "snat", "dnat");

  /** The names of the conditions on fragments, with their values and masks. */
  private static final ImmutableBiMap<String, String> FRAGMENTS =
      ImmutableBiMap.of(
          "no", "0x0", "yes", "0x1/0x1", "first", "0x1", "later", "0x3", "not_later", "0x0/0x2");

  MatchField parse(Field field, String text) {
    return switch (this) {
      case PORT -> field.is(PortNumbers.parse(text));
      case NUMBER, HEX -> {
        checkArgument(!text.contains("/"), "this field cannot have a mask");
        yield field.is(number(field, text));
      }
      case MASKED_NUMBER, BITS -> maskedNumber(field, text);
      case FLAGS -> text.matches("\\d.*") ? maskedNumber(field, text) : flags(field, text);
      case FRAGMENT -> {
        checkArgument(
            FRAGMENTS.containsKey(text) || text.startsWith("0x"),
            "must be one of %s",
            String.join(", ", FRAGMENTS.keySet()));
        yield maskedNumber(field, FRAGMENTS.getOrDefault(text, text));
      }
      case VLAN -> vlan(text);
      case MAC -> masked(field, text, address -> MacAddress.parse(address).value());
      case IP -> ip(field, text);
    };
  }

  private static long number(Field field, String text) {
    return field.width() == Long.SIZE
        ? Field.unsigned(text)
        : Field.number(text, (1L << field.width()) - 1);
  }

  private static MatchField maskedNumber(Field field, String text) {
    return masked(field, text, part -> number(field, part));
  }

  private static MatchField masked(Field field, String text, ToLongFunction<String> parser) {
    String[] parts = text.split("/", 2);
    return field.is(
        parser.applyAsLong(parts[0]), parts.length < 2 ? -1 : parser.applyAsLong(parts[1]));
  }

  private static List<String> flagNames(Field field) {
    return field == Field.TCP_FLAGS ? TCP_FLAGS : CT_STATES;
  }

  /** Parses {@code +syn-ack}, which ignores other flags, or {@code syn|ack}, which forbids them. */
  private static MatchField flags(Field field, String text) {
    boolean hasSigns = text.startsWith("+") || text.startsWith("-");
    List<String> names = flagNames(field);
    long value = 0;
    long mask = 0;
    for (String flag : text.toLowerCase(Locale.ROOT).split(hasSigns ? "(?=[+-])" : "\\|", -1)) {
      String name = hasSigns ? flag.substring(1) : flag;
      checkArgument(names.contains(name), "unknown flag '%s'%s", name, Spelling.hint(name, names));
      long bit = 1L << names.indexOf(name);
      checkArgument((mask & bit) == 0, "the flag %s occurs twice", name);
      mask |= bit;
      value |= flag.startsWith("-") ? 0 : bit;
    }
    return field.is(value, hasSigns ? mask : -1);
  }

  /** Parses a VLAN ID. With a mask or above 4095, the number includes {@link Field#TAGGED}. */
  private static MatchField vlan(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none" -> MatchField.UNTAGGED;
      case "any" -> MatchField.TAGGED;
      case "priority" -> MatchField.PRIORITY_TAGGED;
      default ->
          text.contains("/") || number(Field.VLAN_VID, text) >= Field.TAGGED
              ? maskedNumber(Field.VLAN_VID, text)
              : Field.VLAN_VID.is(number(Field.VLAN_VID, text));
    };
  }

  private static MatchField ip(Field field, String text) {
    String[] parts = text.split("/", 2);
    return parts.length == 2 && InetAddresses.isInetAddress(parts[1])
        ? field.is(IpPrefix.parse(parts[0]).address(), IpPrefix.parse(parts[1]).address())
        : field.is(IpPrefix.parse(text));
  }

  String format(MatchField it) {
    return switch (this) {
      case PORT -> PortNumbers.text(it.number());
      case NUMBER, MASKED_NUMBER -> it.isExact() ? Long.toUnsignedString(it.value()) : hex(it);
      case HEX -> "0x" + HexFormat.of().toHexDigits((short) it.value());
      case BITS -> hex(it);
      case FLAGS -> flags(it);
      case FRAGMENT -> FRAGMENTS.inverse().getOrDefault(hex(it), hex(it));
      case VLAN -> vlan(it);
      case MAC -> it.mac() + (it.isExact() ? "" : "/" + new MacAddress(it.maskWithinWidth()));
      case IP ->
          it.isPrefix()
              ? it.prefix().toString()
              : IpPrefix.of(it.address()) + "/" + IpPrefix.of(it.addressMask());
    };
  }

  private static String hex(MatchField it) {
    String value = "0x" + Long.toHexString(it.value());
    return it.isExact() ? value : value + "/0x" + Long.toHexString(it.maskWithinWidth());
  }

  private static String flags(MatchField it) {
    List<String> names = flagNames(it.field());
    long shown = it.isExact() ? it.value() : it.maskWithinWidth();
    if (shown == 0 || shown >>> names.size() != 0) {
      return hex(it);
    }
    StringJoiner text = new StringJoiner(it.isExact() ? "|" : "");
    for (int bit = 0; bit < names.size(); bit++) {
      if ((shown >> bit & 1) == 1) {
        String sign = (it.value() >> bit & 1) == 1 ? "+" : "-";
        text.add((it.isExact() ? "" : sign) + names.get(bit));
      }
    }
    return text.toString();
  }

  private static String vlan(MatchField it) {
    if (!it.isExact()) {
      return it.equals(MatchField.TAGGED) ? "any" : hex(it);
    }
    return it.value() == 0 ? "none" : it.number() == 0 ? "priority" : Integer.toString(it.number());
  }
}
