package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.net.InetAddress;
import java.util.Set;

/**
 * A port of the router's outside address that leads to an inside server (destination NAT).
 *
 * @param service selects the protocol and the port that outside clients use
 */
record PortForward(Match service, InetAddress server, int serverPort) {
  private static final int MAX_PORT = 0xffff;

  /** Parses a line such as {@code proto=tcp dport=8080 to=10.0.1.1:80}. */
  static PortForward parse(String text) {
    SettingLine line =
        SettingLine.parse(text, Set.of("proto", "dport", "to")).requireOnlyKeyValuePairs();
    int port = line.number("dport", 1, MAX_PORT).orElseThrow(SettingLine.missing("dport"));
    Match service =
        switch (line.value("proto").orElse("")) {
          case "tcp" -> Match.of(MatchField.IPV4, MatchField.TCP, Field.TCP_DST.is(port));
          case "udp" -> Match.of(MatchField.IPV4, MatchField.UDP, Field.UDP_DST.is(port));
          default -> throw new IllegalArgumentException("write proto=tcp or proto=udp");
        };
    String[] to = line.value("to").orElseThrow(SettingLine.missing("to")).split(":", 2);
    String problem = "to must be an IPv4 address and optionally a port, such as 10.0.1.1:80";
    return new PortForward(
        service,
        SettingLine.parse(to[0], IpPrefix::parse, IpPrefix::isHost, problem).address(),
        to.length == 1 ? port : SettingLine.number(to[1], 1, MAX_PORT, problem));
  }

  /** Checks that the router has an outside, and that the server is inside. */
  void requireUsable(RoutingTable table) {
    checkArgument(
        table.subnets().stream().anyMatch(Subnet::isOutside),
        "needs a subnet that is marked with nat");
    checkArgument(
        table
            .nextHop(server, Set.of())
            .flatMap(table::subnetOfNeighbour)
            .filter(subnet -> !subnet.isOutside())
            .isPresent(),
        "%s is not a host in or behind one of the inside subnets",
        IpPrefix.of(server));
  }
}
