package io.vantage.apps.forwarding;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Builds the rule with which a switch forwards towards a host, and reads it back. */
final class DestinationRules {
  private DestinationRules() {}

  /**
   * Returns the rule for a route.
   *
   * @param ports the next hops. Without any, the frames go to the controller, and are not flooded
   * @param output returns the action for a single port
   */
  static FlowRule.Builder of(
      SwitchInfo sw, HostKey host, List<Integer> ports, IntFunction<Action> output) {
    FlowRule.Builder rule = ForwardingLayout.ruleTo(sw, host);
    return ports.isEmpty()
        ? rule.purpose(Purpose.internal("changing path to " + host.mac()))
            .output(PortNumbers.CONTROLLER)
        : rule.purpose(Purpose.internal("path to " + host.mac()))
            .actions(action(sw.id(), ports, output));
  }

  /**
   * Each switch seeds its hash differently, or a connection would make the same choice everywhere.
   */
  static Action action(DatapathId dpid, List<Integer> ports, IntFunction<Action> output) {
    return ports.size() == 1
        ? output.apply(ports.get(0))
        : new Action.Bundle(Long.hashCode(dpid.value()) & 0xffff, ports);
  }

  /** Returns the next hops of a rule that {@link #of} has built. */
  static List<Integer> portsOf(FlowRule rule) {
    List<Integer> ports = new ArrayList<>();
    for (Action action : rule.actions()) {
      switch (action) {
        case Action.Bundle bundle -> ports.addAll(bundle.members());
        case Action.Output out when out.port() != PortNumbers.CONTROLLER -> ports.add(out.port());
        case Action.ToGroup group -> ProtectedPorts.portOf(group.group()).ifPresent(ports::add);
        default -> {}
      }
    }
    return ports;
  }

  /**
   * Returns the rule that keeps the labelled fragments of an IPv6 datagram on one path. A bundle
   * would separate them, because only the first one shows the protocol, and the next switch could
   * not label the others.
   */
  static FlowRule fragmentsToController(SwitchInfo sw) {
    Match labelled =
        Match.of(
            Field.METADATA.is(TableLayout.FRAGMENT_BIT, TableLayout.FRAGMENT_BIT),
            MatchField.UNICAST,
            MatchField.IPV6);
    return DesiredRules.rule(
            sw,
            Stage.DESTINATIONS,
            ForwardingLayout.EXCEPTION,
            labelled,
            Purpose.plumbing("IPv6 fragments that must share a path"))
        .output(PortNumbers.CONTROLLER)
        .build();
  }
}
