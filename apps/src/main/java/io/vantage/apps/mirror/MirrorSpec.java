package io.vantage.apps.mirror;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One mirror, parsed from a line of the app's settings. It says which packets are copied to which
 * port.
 *
 * @param to the port of the analyser that receives the copies
 * @param port the ingress port on the same switch, or empty for any port
 * @param traffic the traffic to copy, or empty for all frames
 */
record MirrorSpec(
    ConnectPoint to, Optional<Integer> port, Optional<TrafficSelector> traffic, long cookie) {
  private static final int MAX_PORT = 0xffff;

  /**
   * Parses a line such as {@code switch=1 port=2 to=5}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  static MirrorSpec parse(String text) {
    SettingLine line =
        SettingLine.parse(text, TrafficSelector.selectorKeysAnd("switch", "port", "to"))
            .requireOnlyKeyValuePairs();
    Optional<Integer> port = line.number("port", 1, MAX_PORT);
    DatapathId dpid =
        line.value("switch").map(DatapathId::parse).orElseThrow(SettingLine.missing("switch"));
    Optional<TrafficSelector> traffic =
        Optional.of(line).filter(TrafficSelector::hasSelectorKey).map(TrafficSelector::of);
    int to = line.number("to", 1, MAX_PORT).orElseThrow(SettingLine.missing("to"));
    checkArgument(
        port.isPresent() || traffic.isPresent(),
        "must have port or at least one of %s",
        String.join(", ", TrafficSelector.KEYS));
    checkArgument(!port.equals(Optional.of(to)), "'port=' and 'to=' must differ");
    String identity = List.of(dpid, to, port, traffic.map(TrafficSelector::identity)).toString();
    return new MirrorSpec(new ConnectPoint(dpid, to), port, traffic, RuleList.cookie(identity));
  }

  /**
   * Returns the hosts whose traffic is mirrored, wherever they are attached. The packets are copied
   * on the switch of the first known host in the list. The list is empty if the mirror names an
   * ingress port.
   */
  List<Endpoint> mirroredHosts() {
    return traffic.filter(any -> port.isEmpty()).stream()
        .flatMap(selected -> Stream.of(selected.src(), selected.dst()))
        .filter(Endpoint::isHost)
        .toList();
  }

  /**
   * Returns whether a mirrored host is at the analyser's port, where it would get copies of its own
   * packets.
   */
  boolean isAnalyserAMirroredHost(Topology topology) {
    return mirroredHosts().stream()
        .flatMap(end -> end.hosts(topology).stream())
        .anyMatch(host -> host.location().equals(to));
  }

  List<Match> matches(NamedHosts hosts) {
    MatchField[] inPort = port.stream().map(Field.IN_PORT::is).toArray(MatchField[]::new);
    return traffic
        .map(selected -> selected.matches(hosts, /* strict= */ false))
        .orElse(List.of(Match.ANY))
        .stream()
        .map(match -> match.and(inPort))
        .toList();
  }
}
