package io.vantage.server.text;

import io.vantage.model.Field;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.Spelling;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts matches to and from text: {@code in_port=1,eth_type=0x0800,ip_dst=10.0.0.0/8}. */
public final class MatchText {
  /** Abbreviations of conditions, as in {@code tcp,ip_dst=10.0.0.1,tcp_dst=80}. */
  private static final Map<String, List<String>> ABBREVIATIONS =
      Map.of(
          "ip", List.of("eth_type=0x0800"),
          "ipv6", List.of("eth_type=0x86dd"),
          "arp", List.of("eth_type=0x0806"),
          "icmp", List.of("eth_type=0x0800", "ip_proto=1"),
          "tcp", List.of("eth_type=0x0800", "ip_proto=6"),
          "udp", List.of("eth_type=0x0800", "ip_proto=17"));

  /**
   * The Open vSwitch names of port fields that do not specify a protocol. The match's {@code
   * ip_proto} decides whether they mean TCP or UDP.
   */
  private static final Map<String, String> PORTS = Map.of("tp_src", "_src", "tp_dst", "_dst");

  /** The names of all fields, as in OpenFlow 1.3. */
  public static final List<String> NAMES = Stream.of(Field.values()).map(Field::toString).toList();

  private MatchText() {}

  /**
   * Parses a match. An empty text matches all packets.
   *
   * @throws IllegalArgumentException if a field is unknown, invalid, repeated, or lacks a
   *     prerequisite
   */
  public static Match parse(String text) {
    if (text.isBlank()) {
      return Match.ANY;
    }
    List<Map.Entry<String, String>> conditions = new ArrayList<>();
    for (String part : text.strip().split(",", -1)) {
      String condition = part.strip();
      for (String each : ABBREVIATIONS.getOrDefault(condition, List.of(condition))) {
        int equals = each.indexOf('=');
        if (equals < 1) {
          throw new IllegalArgumentException(
              "'" + condition + "' is not a condition. Must be FIELD=VALUE, separated by commas");
        }
        conditions.add(Map.entry(each.substring(0, equals), each.substring(equals + 1)));
      }
    }
    return of(conditions);
  }

  /**
   * Returns the match with these fields.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  public static Match of(Collection<Map.Entry<String, String>> conditions) {
    List<MatchField> fields = new ArrayList<>();
    List<Map.Entry<String, String>> ports = new ArrayList<>();
    for (Map.Entry<String, String> each : conditions) {
      String port = PORTS.get(each.getKey().strip().toLowerCase(Locale.ROOT));
      if (port == null) {
        fields.add(field(each.getKey(), each.getValue()));
      } else {
        ports.add(Map.entry(port, each.getValue()));
      }
    }
    String protocol = fields.contains(MatchField.UDP) ? "udp" : "tcp";
    ports.forEach(each -> fields.add(field(protocol + each.getKey(), each.getValue())));
    return new Match(fields);
  }

  /**
   * Parses a field.
   *
   * @throws IllegalArgumentException if the field is unknown or its value is invalid. The message
   *     names both.
   */
  static MatchField field(String name, String value) {
    String key = name.strip().toLowerCase(Locale.ROOT);
    Optional<Field> field = Field.named(key);
    if (field.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown field " + name.strip() + Spelling.hint(key, NAMES));
    }
    try {
      return field.get().parse(value.strip());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  /** Formats a match so that {@link #parse} can read it. */
  public static String text(Match match) {
    return match.fields().stream().map(MatchField::toString).collect(Collectors.joining(","));
  }

  /** Returns the values of the fields by name, in the match's order. */
  public static Map<String, String> values(Match match) {
    Map<String, String> values = new LinkedHashMap<>();
    match.fields().forEach(each -> values.put(each.field().toString(), each.text()));
    return values;
  }
}
