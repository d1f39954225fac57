package io.vantage.server.admin;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.network.names.Names;
import io.vantage.network.names.NetworkNames;
import io.vantage.network.names.PortRef;
import io.vantage.server.api.HostName;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Resolves the names in the settings of a built-in app before they are stored. For example, {@code
 * deny dst=web} becomes {@code deny dst=web@10.0.0.3}. Only the address counts from then on, so
 * renaming a host never changes a firewall. A port that is given by a name is stored as a {@link
 * PortRef} with the name that its switch gives it, as in {@code uplink@0x1/s1-eth2}.
 */
public record SettingNames(HostFinder hosts) {
  private static final Pattern PAIR =
      Pattern.compile("(?<!\\S)(host|src|dst|hosts|ports|trunks|switch|port|to|via)=(\\S+)");
  private static final Pattern SWITCH = Pattern.compile("(?<!\\S)switch=(?:\\S*@)?(\\S+)");

  /**
   * A value without an ID. That of a server may end in a port or weight, as in {@code web:80} or
   * {@code web*2}.
   */
  private static final Pattern UNRESOLVED = Pattern.compile("([^@:*]+)([:*]\\d+)?");

  private static final Pattern IPV6_ADDRESS = Pattern.compile(":\\p{XDigit}*:");
  private static final Set<String> HOST_KEYS = Set.of("host", "src", "dst");

  /**
   * Returns a copy of the settings in which every name is followed by what it stands for.
   *
   * @throws UnknownNameException if a name is unknown or ambiguous
   */
  public ObjectNode resolve(ObjectNode settings) {
    ObjectNode copy = settings.deepCopy();
    List<ArrayNode> lists = Lists.newArrayList(Iterables.filter(copy, ArrayNode.class));
    hosts.search(
        lists.stream()
            .flatMap(JsonNode::valueStream)
            .flatMap(line -> PAIR.matcher(line.asString("")).results())
            .filter(pair -> HOST_KEYS.contains(pair.group(1)) && Names.isName(pair.group(2)))
            .map(pair -> HostName.parse(pair.group(2)))
            .toList());
    Names names = hosts.state().names();
    for (ArrayNode lines : lists) {
      for (int i = 0; i < lines.size(); i++) {
        if (lines.get(i).isString()) {
          lines.set(i, resolveLine(lines.get(i).asString(""), names));
        }
      }
    }
    return copy;
  }

  private String resolveLine(String line, Names names) {
    return PAIR.matcher(line)
        .replaceAll(pair ->
            Matcher.quoteReplacement(
                Stream.of(pair.group(2).split(",", -1))
                    .map(value -> resolveValue(pair.group(1), value, line, names))
                    .collect(Collectors.joining(",", pair.group(1) + "=", ""))));
  }

  private String resolveValue(String key, String value, String line, Names names) {
    Matcher parts = UNRESOLVED.matcher(value);
    if (!parts.matches() || Stream.of(parts.group(1).split("/")).noneMatch(Names::isName)) {
      return value;
    }
    if (parts.group(2) != null && !key.equals("to")) {
      return value; // After an IPv6 address, a port would read as a part of another address.
    }
    String name = parts.group(1);
    return idOf(key, name, line, names)
        .map(id -> name + "@" + id + value.substring(name.length()))
        .orElse(value);
  }

  /**
   * In a line that names a switch, as that of a mirror does, {@code to} is a port. Otherwise, it is
   * a server. A server or next hop gets an address of the IP version that the rest of the line has.
   */
  private Optional<String> idOf(String key, String name, String line, Names names) {
    Optional<String> sw = SWITCH.matcher(line).results().map(found -> found.group(1)).findFirst();
    return switch (key) {
      case "switch" -> Optional.of(shortId(names.switchId(name)));
      case "ports", "trunks" ->
          Optional.of(refOf(name.substring(name.indexOf('/') + 1), names.port(name)).text());
      case "port" -> sw.map(own -> refOf(name, names.port(names.switchId(own), name)).port());
      case "to", "via" ->
          idOf("port", name, line, names)
              .or(() ->
                  Optional.of(
                      hosts.addressOf(name, /* isV4= */ !IPV6_ADDRESS.matcher(line).find())));
      case "hosts" -> Optional.of(hosts.macOf(HostName.parse(name)).toString());
      default -> addressOf(hosts.resolve(HostName.parse(name), names));
    };
  }

  /**
   * Prefers an IP address that the host confirms, because Mininet draws new MAC addresses at each
   * start. It is empty for h5 at 10.0.0.5, which apps know anyway.
   */
  private Optional<String> addressOf(HostName host) {
    List<Host> entries = hosts.entries(host);
    Optional<InetAddress> address =
        HostFinder.addresses(entries).stream()
            .filter(
                own -> hosts.state().topology().hostsWith(own).stream().allMatch(entries::contains))
            .filter(own -> hosts.answers(entries.get(0), own))
            .findFirst();
    return address.isPresent() && address.equals(NetworkNames.mininetAddress(host.text()))
        ? Optional.empty()
        : address.map(InetAddresses::toAddrString).or(() -> host.mac().map(MacAddress::toString));
  }

  private PortRef refOf(String given, ConnectPoint port) {
    return PortRef.isName(given)
        ? PortRef.allOf(port, hosts.state().topology()).getFirst()
        : PortRef.byNumber(port);
  }

  private static String shortId(DatapathId dpid) {
    return "0x" + Long.toHexString(dpid.value());
  }
}
