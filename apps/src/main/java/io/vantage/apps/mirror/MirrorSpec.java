package io.vantage.apps.mirror;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One {@linkplain MirrorLine mirror}, with the numbers that its ports have now. It says which
 * packets are copied to which port.
 *
 * @param to the port of the analyser that receives the copies
 * @param port the ingress port on the same switch, or empty for any port
 * @param traffic the traffic to copy, or empty for all frames
 */
record MirrorSpec(
    ConnectPoint to, Optional<Integer> port, Optional<TrafficSelector> traffic, long cookie) {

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
