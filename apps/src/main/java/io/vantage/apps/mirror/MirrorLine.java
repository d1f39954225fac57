package io.vantage.apps.mirror;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Optional;

/** One line of the app's settings. Its components are those of a {@link MirrorSpec}. */
record MirrorLine(
    PortRef to, Optional<PortRef> port, Optional<TrafficSelector> traffic, long cookie) {
  private static final int MAX_PORT = 0xffff;

  /**
   * Parses a line such as {@code switch=1 port=2 to=5}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  static MirrorLine parse(String text) {
    SettingLine line =
        SettingLine.parse(text, TrafficSelector.selectorKeysAnd("switch", "port", "to"))
            .requireOnlyKeyValuePairs();
    Optional<String> port = portOf(line, "port");
    DatapathId dpid =
        line.value("switch").map(DatapathId::parse).orElseThrow(SettingLine.missing("switch"));
    Optional<TrafficSelector> traffic =
        Optional.of(line).filter(TrafficSelector::hasSelectorKey).map(TrafficSelector::of);
    String to = portOf(line, "to").orElseThrow(SettingLine.missing("to"));
    checkArgument(
        port.isPresent() || traffic.isPresent(),
        "must have port or at least one of %s",
        String.join(", ", TrafficSelector.KEYS));
    checkArgument(!port.equals(Optional.of(to)), "'port=' and 'to=' must differ");
    String identity = List.of(dpid, to, port, traffic.map(TrafficSelector::identity)).toString();
    return new MirrorLine(
        new PortRef(dpid, to),
        port.map(from -> new PortRef(dpid, from)),
        traffic,
        RuleList.cookie(identity));
  }

  private static Optional<String> portOf(SettingLine line, String key) {
    return line.value(key)
        .filter(PortRef::isName)
        .or(() -> line.number(key, 1, MAX_PORT).map(String::valueOf));
  }

  /** Returns the mirror, unless one of its ports is away, or both are the same one now. */
  Optional<MirrorSpec> resolve(Topology topology) {
    Optional<ConnectPoint> from = port.flatMap(each -> each.resolve(topology));
    return to.resolve(topology)
        .filter(
            analyser -> from.isPresent() == port.isPresent() && !from.equals(Optional.of(analyser)))
        .map(analyser -> new MirrorSpec(analyser, from.map(ConnectPoint::port), traffic, cookie));
  }

  static List<MirrorSpec> resolveAll(List<MirrorLine> lines, Topology topology) {
    return lines.stream().flatMap(line -> line.resolve(topology).stream()).toList();
  }
}
