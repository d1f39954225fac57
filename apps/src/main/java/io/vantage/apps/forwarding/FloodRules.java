package io.vantage.apps.forwarding;

import io.vantage.apps.forwarding.plan.PortRole;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.PacketKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Builds the rules with which a switch floods broadcasts and multicasts. Each port has a rule that
 * admits or drops them, and one further rule sends them out of all open ports. A switch without a
 * table for that rule repeats its outputs for each port.
 */
final class FloodRules {
  /**
   * Open vSwitch drops a frame after 4,096 lookups, and each output through the policies takes up
   * to 8.
   */
  private static final int MAX_OUTPUTS = 500;

  private static final Action TO_CONTROLLER = new Action.Output(PortNumbers.CONTROLLER);
  static final MatchField MULTICAST = Field.ETH_DST.parse("01:00:00:00:00:00/01:00:00:00:00:00");
  private static final MatchField BROADCAST = Field.ETH_DST.is(MacAddress.BROADCAST);

  private static final MatchField BPDU = Field.ETH_DST.parse("01:80:c2:00:00:00");

  /** See {@link io.vantage.model.packet.EthernetHeader#isLinkLocal}. */
  private static final MatchField LINK_LOCAL =
      Field.ETH_DST.parse("01:80:c2:00:00:00/ff:ff:ff:ff:ff:f0");

  private static final Purpose PURPOSE = Purpose.plumbing("broadcasts and multicasts");

  private FloodRules() {}

  /**
   * Returns the rules of a switch.
   *
   * @param output returns the action for a port
   * @param mayFloodByRule tests an edge port. If one fails, the controller floods for the switch
   */
  static List<FlowRule> of(
      SwitchInfo sw,
      List<FloodPort> ports,
      IntFunction<Action> output,
      IntPredicate mayFloodByRule) {
    if (ports.isEmpty()) {
      return List.of();
    }
    List<FloodPort> open = ports.stream().filter(FloodPort::isOpen).toList();
    boolean isByRule =
        open.size() <= MAX_OUTPUTS
            && open.stream()
                .allMatch(each ->
                    each.role() == PortRole.TREE || mayFloodByRule.test(each.port().port()));
    List<Action> outputs =
        isByRule
            ? open.stream().map(each -> output.apply(each.port().port())).toList()
            : List.of(TO_CONTROLLER);
    boolean hasMasks = sw.version() != OpenFlowVersion.OF_1_0;
    List<FlowRule> rules = new ArrayList<>();

    if (hasMasks) {
      rules.add(notFlooded(sw, "frames that must stay on their link", LINK_LOCAL).build());
      rules.add(
          DesiredRules.rule(
                  sw,
                  Stage.FLOOD,
                  ForwardingLayout.BPDUS,
                  Match.of(BPDU),
                  Purpose.plumbing("the spanning tree protocol of other switches"))
              .actions(sw.hasAllTables() ? outputs : List.of(TO_CONTROLLER))
              .build());
    }
    if (sw.hasAllTables()) {
      // Its priority makes it the first of a change, so a port's confirmed rule implies this one.
      rules.add(
          exception(sw)
              .table(sw.table(Stage.FLOOD))
              .purpose(Purpose.internal("broadcasts, multicasts and unknown hosts"))
              .actions(outputs)
              .build());
    }
    for (FloodPort port : ports) {
      MatchField from = Field.IN_PORT.is(port.port().port());
      FlowRule.Builder rule =
          DesiredRules.rule(
                  sw,
                  Stage.DESTINATIONS,
                  ForwardingLayout.FLOOD_FROM_PORT,
                  Match.of(from, hasMasks ? MULTICAST : BROADCAST),
                  PURPOSE)
              .cookie(port.cookie());
      if (!port.isOpen()) {
        rule.purpose(Purpose.plumbing("floods from outside the spanning tree"));
      }
      if (!port.isOpen() && !sw.hasAllTables()) {
        rules.add(copyArp(sw, from, List.of()));
      } else if (port.isOpen() && sw.hasAllTables()) {
        rule.gotoTable(sw.table(Stage.FLOOD));
      } else if (port.isOpen()) {
        rule.actions(outputs);
        if (isByRule && port.role() == PortRole.EDGE) {
          rules.add(copyArp(sw, from, outputs));
        }
        if (isByRule && !hasMasks) {
          rules.add(
              exception(sw, from, MatchField.IPV4, Field.IP_DST.parse("224.0.0.0/4"))
                  .actions(outputs)
                  .build());
        }
      }
      rules.add(rule.build());
    }
    return rules;
  }

  /**
   * Returns the rules that also flood the frames for unknown hosts. The frames of apps still go to
   * the controller, because a routed one, for example, may have yet to pass NAT.
   */
  static List<FlowRule> forUnknownReceivers(SwitchInfo sw, List<FloodPort> ports) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(
        notFlooded(sw, "frames to apps", Frames.isOwn(Field.ETH_DST))
            .actions(TO_CONTROLLER)
            .build());
    rules.add(
        notFlooded(sw, "frames of apps", Frames.isOwn(Field.ETH_SRC), MatchField.UNICAST)
            .actions(TO_CONTROLLER)
            .build());
    ports.stream()
        .filter(FloodPort::isOpen)
        .map(port -> Match.of(Field.IN_PORT.is(port.port().port())))
        .forEach(from ->
            rules.add(
                DesiredRules.rule(
                        sw,
                        Stage.DESTINATIONS,
                        ForwardingLayout.TO_UNKNOWN_HOST,
                        from,
                        Purpose.plumbing("frames for unknown hosts"))
                    .gotoTable(sw.table(Stage.FLOOD))
                    .build()));
    return rules;
  }

  private static FlowRule.Builder notFlooded(SwitchInfo sw, String purpose, MatchField... match) {
    return DesiredRules.rule(
        sw, Stage.FLOOD, ForwardingLayout.NOT_FLOODED, Match.of(match), Purpose.plumbing(purpose));
  }

  /** A switch without a table of sources shows its hosts by a copy of each ARP request. */
  private static FlowRule copyArp(SwitchInfo sw, MatchField from, List<Action> outputs) {
    return exception(sw, from, BROADCAST, MatchField.ARP)
        .cookie(PacketKind.COPY_COOKIE)
        .actions(Stream.concat(Stream.of(TO_CONTROLLER), outputs.stream()).toList())
        .build();
  }

  private static FlowRule.Builder exception(SwitchInfo sw, MatchField... match) {
    return DesiredRules.rule(
        sw, Stage.DESTINATIONS, ForwardingLayout.EXCEPTION, Match.of(match), PURPOSE);
  }
}
