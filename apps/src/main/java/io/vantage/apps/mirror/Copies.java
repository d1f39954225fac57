package io.vantage.apps.mirror;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.network.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A line of the settings: which packets are copied, and where to.
 *
 * @param to the analyser's port
 * @param port ingress port on the same switch; empty for any
 * @param traffic empty for all frames
 */
record Copies(
    ConnectPoint to, Optional<Integer> port, Optional<TrafficSelector> traffic, long cookie) {
  private static final int MAX_PORT = 0xffff;

  /**
   * Parses a line such as {@code switch=1 port=2 to=5}.
   *
   * @throws IllegalArgumentException naming the invalid part
   */
  static Copies parse(String text) {
    SettingLine line =
        SettingLine.parse(text, TrafficSelector.keysAnd("switch", "port", "to")).noWords();
    Optional<Integer> port = line.number("port", 1, MAX_PORT);
    DatapathId dpid =
        line.value("switch").map(DatapathId::parse).orElseThrow(SettingLine.missing("switch"));
    Optional<TrafficSelector> traffic =
        Optional.of(line).filter(TrafficSelector::isIn).map(TrafficSelector::of);
    int to = line.number("to", 1, MAX_PORT).orElseThrow(SettingLine.missing("to"));
    checkArgument(
        port.isPresent() || traffic.isPresent(),
        "must have port or at least one of %s",
        String.join(", ", TrafficSelector.KEYS));
    checkArgument(!port.equals(Optional.of(to)), "port and to must differ");
    String identity = List.of(dpid, to, port, traffic.map(TrafficSelector::identity)).toString();
    return new Copies(new ConnectPoint(dpid, to), port, traffic, RuleList.cookie(identity));
  }

  /** Returns the hosts at whose switch the packets are copied; the first that is known counts. */
  List<Endpoint> followed() {
    return traffic.filter(any -> port.isEmpty()).stream()
        .flatMap(selected -> Stream.of(selected.src(), selected.dst()))
        .filter(Endpoint::isHost)
        .toList();
  }

  /**
   * Returns whether a host that it follows is at the analyser's port, and would get its own
   * packets.
   */
  boolean isToItself(Topology topology) {
    return followed().stream()
        .flatMap(end -> end.hosts(topology).stream())
        .anyMatch(host -> host.location().equals(to));
  }

  List<Match> matches(NamedHosts hosts) {
    MatchField[] at = port.stream().map(Field.IN_PORT::is).toArray(MatchField[]::new);
    return traffic
        .map(selected -> selected.matches(hosts, false))
        .orElse(List.of(Match.ANY))
        .stream()
        .map(match -> match.and(at))
        .toList();
  }
}
