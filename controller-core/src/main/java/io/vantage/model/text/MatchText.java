package io.vantage.model.text;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableMap;
import io.vantage.model.Spelling;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts matches to and from text, such as {@code tcp,in_port=1,ip_dst=10.0.0.0/8}. It reads the
 * names of OpenFlow, Open vSwitch and Ryu, and writes what {@code ovs-ofctl} accepts.
 */
public final class MatchText {

  /** The names of all fields, as in OpenFlow 1.3. */
  public static final List<String> NAMES = Stream.of(Field.values()).map(Field::toString).toList();

  /** The words that select a protocol. The first one that fits a match is used to write it. */
  private static final Map<String, List<MatchField>> PROTOCOLS =
      ImmutableMap.<String, List<MatchField>>builder()
          .put("icmp", List.of(MatchField.IPV4, MatchField.ICMP))
          .put("tcp", List.of(MatchField.IPV4, MatchField.TCP))
          .put("udp", List.of(MatchField.IPV4, MatchField.UDP))
          .put("sctp", List.of(MatchField.IPV4, MatchField.SCTP))
          .put("icmp6", List.of(MatchField.IPV6, MatchField.ICMPV6))
          .put("tcp6", List.of(MatchField.IPV6, MatchField.TCP))
          .put("udp6", List.of(MatchField.IPV6, MatchField.UDP))
          .put("sctp6", List.of(MatchField.IPV6, MatchField.SCTP))
          .put("ip", List.of(MatchField.IPV4))
          .put("ipv4", List.of(MatchField.IPV4))
          .put("ipv6", List.of(MatchField.IPV6))
          .put("arp", List.of(MatchField.ARP))
          .put("rarp", List.of(Field.ETH_TYPE.is(0x8035)))
          .put("mpls", List.of(MatchField.MPLS))
          .put("mplsm", List.of(Field.ETH_TYPE.is(0x8848)))
          .buildOrThrow();

  /** The names that Open vSwitch also uses for the fields of ARP. */
  private static final Map<String, Field> IN_ARP =
      Map.of("nw_src", Field.ARP_SPA, "nw_dst", Field.ARP_TPA, "nw_proto", Field.ARP_OP);

  /** The fields that {@code tp_src} and {@code tp_dst} stand for, by IP protocol. */
  private static final Map<MatchField, List<Field>> TRANSPORT =
      Map.of(
          MatchField.TCP, List.of(Field.TCP_SRC, Field.TCP_DST),
          MatchField.UDP, List.of(Field.UDP_SRC, Field.UDP_DST),
          MatchField.SCTP, List.of(Field.SCTP_SRC, Field.SCTP_DST),
          MatchField.ICMP, List.of(Field.ICMPV4_TYPE, Field.ICMPV4_CODE),
          MatchField.ICMPV6, List.of(Field.ICMPV6_TYPE, Field.ICMPV6_CODE));

  /**
   * Fields of Open vSwitch that Vantage lacks, so that an error does not suggest a similar name.
   */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "pkt_mark|conj_id|ct_(label|nw_.*|tp_.*|ipv6_.*)|x+reg\\d+|tun_(?!id).*|nsh_.*|recirc_id|dp_hash|actset_output|packet_type|skb_priority");

  private MatchText() {}

  /** Parses a match whose ports are given by number. See {@link #parse(String, TargetSwitch)}. */
  public static Match parse(String text) {
    return parse(text, TargetSwitch.ANY);
  }

  /**
   * Parses a match. An empty text matches all packets.
   *
   * @throws IllegalArgumentException if a field is unknown or invalid, has two values, or lacks a
   *     prerequisite. In the last two cases, {@code ovs-ofctl} would drop a condition instead.
   */
  public static Match parse(String text, TargetSwitch target) {
    return of(Clause.split(text), target);
  }

  /**
   * Returns the match with these values, by field name, as in Ryu's REST API.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  public static Match of(Map<String, String> values, TargetSwitch target) {
    List<Clause> clauses = new ArrayList<>();
    // For Ryu, dl_vlan 0x0000 means untagged. For Open vSwitch, it is a tag with the ID 0.
    values.forEach((name, value) ->
        clauses.add(
            Clause.of(
                name.equals("dl_vlan") && value.equals("0x0000") ? "vlan_vid" : name, value)));
    return of(clauses, target);
  }

  static Match of(List<Clause> clauses, TargetSwitch target) {
    List<MatchField> fields = new ArrayList<>();
    // The protocol comes first, because it decides what some other names mean.
    for (Clause clause :
        clauses.stream().sorted(Comparator.comparingInt(MatchText::layer)).toList()) {
      conditions(clause, fields, target).stream()
          .filter(each -> !fields.contains(each))
          .forEach(fields::add);
    }
    if (fields.stream().anyMatch(it -> it.field() == Field.VLAN_PCP)
        && fields.stream().noneMatch(it -> it.field() == Field.VLAN_VID)) {
      fields.add(MatchField.TAGGED);
    }
    return new Match(fields);
  }

  private static int layer(Clause clause) {
    return switch (clause.name()) {
      case "eth_type", "dl_type" -> 0;
      case "ip_proto", "nw_proto" -> 1;
      default -> PROTOCOLS.containsKey(clause.name()) ? 0 : 2;
    };
  }

  private static List<MatchField> conditions(
      Clause clause, List<MatchField> known, TargetSwitch target) {
    if (PROTOCOLS.containsKey(clause.name())) {
      clause.requireNoValue();
      return PROTOCOLS.get(clause.name());
    }
    checkArgument(
        !clause.value().isEmpty(),
        "'%s' is not a condition. Write FIELD=VALUE, or a protocol such as tcp",
        clause.text());
    if (clause.name().equals("vlan_tci")) {
      return vlanTag(clause.value());
    }
    return clause.value().equals("*") && Field.named(clause.name()).isPresent()
        ? List.of()
        : List.of(condition(clause, known, target));
  }

  /**
   * Parses the value of one field.
   *
   * @param known the conditions that select the protocol
   */
  static MatchField condition(Clause clause, List<MatchField> known, TargetSwitch target) {
    Field field = clause.name().equals("nw_tos") ? Field.IP_DSCP : field(clause.name(), known);
    String value = clause.value();
    try {
      if (clause.name().equals("nw_tos")) {
        int tos = clause.number(0xff);
        checkArgument(
            tos % 4 == 0, "must be a multiple of 4, because the two lowest bits are ip_ecn");
        return field.is(tos >> 2);
      } else if (clause.name().equals("dl_vlan") && value.matches("\\d\\w*")) {
        int vlan = clause.number(0xffff);
        return vlan == 0xffff
            ? MatchField.UNTAGGED
            : vlan == 0 ? MatchField.PRIORITY_TAGGED : field.parse(value);
      }
      return field == Field.IN_PORT
          ? field.is(target.port(value))
          : target.values().apply(field, value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(clause.name() + ": " + e.getMessage(), e);
    }
  }

  /** Returns the field that a name stands for, given the conditions that select the protocol. */
  static Field field(String name, List<MatchField> known) {
    if (IN_ARP.containsKey(name) && Field.Protocol.ARP.missingFrom(known).isEmpty()) {
      return IN_ARP.get(name);
    } else if (name.equals("tp_src") || name.equals("tp_dst")) {
      return known.stream()
          .map(TRANSPORT::get)
          .filter(Objects::nonNull)
          .findFirst()
          .orElseThrow(
              () -> new IllegalArgumentException(name + " needs tcp, udp or sctp in the match"))
          .get(name.equals("tp_src") ? 0 : 1);
    }
    String specific = known.contains(MatchField.ICMPV6) ? name.replace("icmp_", "icmpv6_") : name;
    return Field.named(specific)
        .orElseThrow(() ->
            new IllegalArgumentException(
                UNSUPPORTED.matcher(name).matches()
                    ? "Vantage does not support the field " + name + " of Open vSwitch"
                    : "unknown field " + name + Spelling.hint(name, NAMES)));
  }

  /** Parses {@code vlan_tci}: three bits of priority, the bit {@link Field#TAGGED}, and the ID. */
  private static List<MatchField> vlanTag(String text) {
    String[] parts = text.split("/", 2);
    long mask = parts.length < 2 ? 0xffff : Field.number(parts[1], 0xffff);
    long value = Field.number(parts[0], 0xffff) & mask;
    MatchField id = Field.VLAN_VID.is(value & 0x1fff, mask & 0x1fff);
    if (mask >> 13 == 0 || (value == 0 && (mask & Field.TAGGED) != 0)) {
      return List.of(id);
    }
    checkArgument(
        mask >> 13 == 7, "vlan_tci: OpenFlow can match only all three bits of the priority");
    return List.of(id, Field.VLAN_PCP.is(value >> 13));
  }

  /** Formats a match so that {@link #parse} and {@code ovs-ofctl} can read it. */
  public static String text(Match match) {
    for (Map.Entry<String, List<MatchField>> protocol : PROTOCOLS.entrySet()) {
      if (match.fields().containsAll(protocol.getValue())) {
        Stream<String> others =
            match.fields().stream()
                .filter(each -> !protocol.getValue().contains(each))
                .map(MatchText::text);
        return Stream.concat(Stream.of(protocol.getKey()), others).collect(joining(","));
      }
    }
    return match.fields().stream().map(MatchText::text).collect(joining(","));
  }

  /** Formats one condition. */
  public static String text(MatchField condition) {
    if (condition.field() != Field.VLAN_VID) {
      return condition.field().ovsName() + "=" + condition.text();
    }
    return condition.isExact() && condition.value() != 0
        ? "dl_vlan=" + condition.number()
        : "vlan_tci=0x%04x/0x%04x".formatted(condition.value(), condition.maskWithinWidth());
  }

  /** Returns the values of the fields by name, in the match's order. */
  public static Map<String, String> values(Match match) {
    Map<String, String> values = new LinkedHashMap<>();
    match.fields().forEach(each -> values.put(each.field().toString(), each.text()));
    return values;
  }
}
