package io.vantage.model.text;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.vantage.model.IpPrefix;
import io.vantage.model.Spelling;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Nat;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the action {@code ct} to and from text, such as {@code
 * ct(commit,table=2,nat(src=10.0.0.1:1000-2000))}.
 */
final class ConntrackText {

  /**
   * Matches a range of addresses with an optional range of ports. IPv6 addresses are in brackets
   * then.
   */
  private static final Pattern WITH_PORTS = Pattern.compile("([^:]+|.+]):(\\d+(?:-\\d+)?)");

  /** An IPv4 address begins with a digit, and an IPv6 address has a colon. */
  private static final Pattern HOST_NAME = Pattern.compile("\\p{Alpha}[^:]*");

  private ConntrackText() {}

  /**
   * Parses the text between the parentheses.
   *
   * @param actionParser parses the actions of {@code exec}
   * @param hosts returns the address for the name of a host
   */
  static Action.Conntrack parse(
      String text,
      Function<String, List<Action>> actionParser,
      Function<String, InetAddress> hosts) {
    Map<String, Clause> options =
        options(text, List.of("commit", "force", "zone", "table", "nat", "exec"));
    Function<String, Optional<Clause>> option = name -> Optional.ofNullable(options.get(name));
    Stream.of("commit", "force")
        .flatMap(name -> option.apply(name).stream())
        .forEach(Clause::requireNoValue);
    return new Action.Conntrack(
        options.containsKey("commit"),
        options.containsKey("force"),
        option.apply("zone").map(zone -> zone.number(0xffff)).orElse(0),
        option.apply("table").stream().mapToInt(table -> table.number(254)).findAny(),
        option.apply("nat").map(nat -> nat(nat.value(), hosts)),
        option.apply("exec").map(Clause::value).map(actionParser).orElse(List.of()));
  }

  private static Map<String, Clause> options(String text, List<String> known) {
    Map<String, Clause> options = new HashMap<>();
    for (Clause clause : Clause.split(text)) {
      checkArgument(
          known.contains(clause.name()),
          "Vantage does not support the option %s%s",
          clause.name(),
          Spelling.hint(clause.name(), known));
      checkArgument(options.put(clause.name(), clause) == null, "%s occurs twice", clause.name());
    }
    return options;
  }

  private static Nat nat(String text, Function<String, InetAddress> hosts) {
    Map<String, Clause> options =
        options(text, List.of("src", "dst", "persistent", "hash", "random"));
    checkArgument(
        !options.containsKey("src") || !options.containsKey("dst"), "nat has either src or dst");
    Nat.Direction direction =
        options.containsKey("src")
            ? Nat.Direction.SOURCE
            : options.containsKey("dst") ? Nat.Direction.DESTINATION : Nat.Direction.EXISTING;
    String range =
        direction == Nat.Direction.EXISTING
            ? ""
            : options.getOrDefault("src", options.get("dst")).value();
    Matcher withPorts = WITH_PORTS.matcher(range);
    boolean hasPorts = withPorts.matches();
    String addresses = hasPorts ? withPorts.group(1) : range;
    return new Nat(
        direction,
        HOST_NAME.matcher(addresses).matches()
            ? List.of(hosts.apply(addresses))
            : ends(addresses).map(ConntrackText::address).toList(),
        ends(hasPorts ? withPorts.group(2) : "")
            .map(port -> (int) Field.number(port, 0xffff))
            .toList(),
        Stream.of(Nat.Option.values())
            .filter(each -> options.containsKey(name(each)))
            .collect(Collectors.toSet()));
  }

  private static Stream<String> ends(String range) {
    return range.isEmpty() ? Stream.empty() : Splitter.on('-').splitToStream(range);
  }

  private static InetAddress address(String text) {
    IpPrefix address = IpPrefix.parse(CharMatcher.anyOf("[]").trimFrom(text));
    checkArgument(address.isHost(), "write a range of addresses as FIRST-LAST");
    return address.address();
  }

  private static String name(Nat.Option option) {
    return option.name().toLowerCase(Locale.ROOT);
  }

  static String text(Action.Conntrack action) {
    StringJoiner text = new StringJoiner(",", "ct(", ")");
    if (action.commit()) {
      text.add(action.force() ? "commit,force" : "commit");
    }
    action.table().ifPresent(table -> text.add("table=" + table));
    if (action.zone() != 0) {
      text.add("zone=" + action.zone());
    }
    action.nat().ifPresent(nat -> text.add(text(nat)));
    if (!action.onCommit().isEmpty()) {
      text.add("exec(" + ActionText.text(action.onCommit()) + ")");
    }
    return text.toString();
  }

  private static String text(Nat nat) {
    if (nat.direction() == Nat.Direction.EXISTING) {
      return "nat";
    }
    String addresses =
        nat.addresses().stream().map(InetAddresses::toUriString).collect(joining("-"));
    String ports = nat.ports().stream().map(String::valueOf).collect(joining("-"));
    return (nat.direction() == Nat.Direction.SOURCE ? "nat(src" : "nat(dst")
        + (addresses.isEmpty() ? "" : "=" + addresses)
        + (ports.isEmpty() ? "" : ":" + ports)
        + nat.options().stream().sorted().map(option -> "," + name(option)).collect(joining())
        + ")";
  }
}
