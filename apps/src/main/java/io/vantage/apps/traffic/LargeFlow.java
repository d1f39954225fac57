package io.vantage.apps.traffic;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.text.RuleText;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One direction of a TCP or UDP connection that sends much.
 *
 * @param ingress the port of its sender
 * @param headers identifies it on every switch
 * @param kbps its measured rate
 */
record LargeFlow(ConnectPoint ingress, Match headers, long kbps) {
  /** Fragments have no ports, so they stay with the app "forwarding". */
  static final MatchField WHOLE = Field.IP_FRAG.parse("no");

  private static final List<Field> SENDER =
      List.of(Field.IP_SRC, Field.IPV6_SRC, Field.TCP_SRC, Field.UDP_SRC);
  private static final List<Field> RECEIVER =
      List.of(Field.IP_DST, Field.IPV6_DST, Field.TCP_DST, Field.UDP_DST);
  private static final List<Field> OTHERS =
      List.of(Field.ETH_SRC, Field.ETH_DST, Field.VLAN_VID, Field.ETH_TYPE, Field.IP_PROTO);

  /** Returns the headers of a packet's flow. */
  static Match headersOf(PacketFields packet) {
    Stream<Field> fields = Stream.of(SENDER, RECEIVER, OTHERS).flatMap(List::stream);
    return new Match(fields.filter(packet::has).map(packet::get).toList()).and(WHOLE);
  }

  /** Returns the headers of the flow for which a rule is. */
  static Match headersOf(FlowRule rule) {
    return new Match(
        rule.match().fields().stream().filter(each -> each.field() != Field.IN_PORT).toList());
  }

  /** Returns the port at which a rule expects its flow. */
  static ConnectPoint entranceOf(FlowRule rule) {
    return new ConnectPoint(rule.dpid(), rule.match().get(Field.IN_PORT).orElseThrow().number());
  }

  /** Begins a rule for the packets with these headers that come in by a port. */
  static FlowRule.Builder ruleAt(ConnectPoint port, Match headers) {
    return FlowRule.on(port.dpid()).match(matchAt(port, headers));
  }

  static Match matchAt(ConnectPoint port, Match headers) {
    return headers.and(Field.IN_PORT.is(port.port()));
  }

  boolean isTcp() {
    return headers.fields().contains(MatchField.TCP);
  }

  /** Returns the port of its receiver, if that is known. */
  Optional<ConnectPoint> egress(Topology topology) {
    int vlan = (int) headers.get(Field.VLAN_VID).orElseThrow().value() & ~Field.TAGGED;
    HostKey receiver = new HostKey(headers.get(Field.ETH_DST).orElseThrow().mac(), vlan);
    return topology.hostSeenFrom(ingress.dpid(), receiver).map(Host::location);
  }

  String sender() {
    return endpoint(SENDER);
  }

  String receiver() {
    return endpoint(RECEIVER);
  }

  private String endpoint(List<Field> fields) {
    List<MatchField> found = fields.stream().flatMap(each -> headers.get(each).stream()).toList();
    return (found.getFirst().isIpv6() ? "[%s]:%s" : "%s:%s")
        .formatted(found.getFirst().text(), found.getLast().text());
  }

  /** Returns a line for each flow: its switch, its rate, and a rule that matches it. */
  static String write(List<LargeFlow> flows) {
    return flows.stream()
        .map(flow ->
            flow.ingress.dpid()
                + " "
                + flow.kbps
                + " "
                + RuleText.text(ruleAt(flow.ingress, flow.headers).build()))
        .collect(Collectors.joining("\n"));
  }

  static List<LargeFlow> read(String text) {
    List<LargeFlow> flows = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] parts = line.split(" ", 3);
      FlowRule rule = RuleText.parse(DatapathId.parse(parts[0]), parts[2]).build();
      flows.add(new LargeFlow(entranceOf(rule), headersOf(rule), Long.parseLong(parts[1])));
    }
    return flows;
  }
}
