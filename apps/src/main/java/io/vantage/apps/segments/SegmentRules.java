package io.vantage.apps.segments;

import io.vantage.apps.policy.Policy;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.Egress;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import io.vantage.path.Paths;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Computes the flow rules of all {@linkplain Segment segments} (virtual layer-2 networks) on one
 * switch.
 *
 * <p>In the segments table, a frame from an edge port gets the VLAN of its segment, and a frame
 * with the VLAN of another segment is dropped. The {@link Egress} table lets a frame out only at
 * the ports of its VLAN, and removes the tag there. A switch that cannot have an egress table
 * forwards nothing.
 */
final class SegmentRules {
  // Priorities in the segments table, as offsets from the base in TableLayout.
  private static final int DROP_FROM_NEW_PORT = -2;
  private static final int FROM_KNOWN_PORT = -1;
  private static final int NO_SEGMENT = 0;
  private static final int DROP_FOREIGN_TAG = 1;
  private static final int DROP_FROM_PORT = 2;
  private static final int MEMBER_PORT = 3;
  private static final int MEMBER_HOST = 4;
  private static final int FROM_LINK = 5;

  // Priorities in the egress table.
  private static final int TO_PORT_WITHOUT_SEGMENT = 1;
  private static final int DROP_SEGMENT_VLAN = 2;
  private static final int TO_PORT = 3;
  private static final int DROP_OTHER_VLANS_TO_HOST = 4;
  private static final int TO_HOST = 5;
  private static final int KEEP_TAG = 6;
  private static final int TEMPORARY_TO_HOST = 7;

  private static final int VLAN_ETHERTYPE = 0x8100;
  private static final Purpose WAY_IN = Purpose.plumbing("frames that keep their segment");
  private static final Purpose WAY_OUT = Purpose.plumbing("delivery within a segment");
  private static final Purpose WRONG_TAG =
      Purpose.rejection("its VLAN tag does not fit the sender's segment");
  private static final Purpose WRONG_RECEIVER =
      Purpose.rejection("the receiver is in another segment");
  private static final Purpose NOT_READY =
      Purpose.rejection("the switch is still getting the rules for its segments");

  private static final Purpose NEW_PORT =
      Purpose.rejection("the port is new, and a segment may have it by its name");

  private final SwitchInfo sw;
  private final Phase phase;
  private final Set<FlowRule> rules = new LinkedHashSet<>();

  SegmentRules(SwitchInfo sw, Phase phase) {
    this.sw = sw;
    this.phase = phase;
  }

  /**
   * Returns all desired rules and groups. They are added in three steps, each after the switch has
   * confirmed the previous one: the egress table, the groups that lead to it, and the rules that
   * tag frames. Until then, the ports and hosts of all segments are blocked.
   */
  DesiredRules desiredRules(OwnRules stored, Paths paths) {
    if (!sw.hasOvsExtensions()) {
      return Policy.block(sw, Stage.SEGMENTS, Segments.NAME);
    }
    Topology topology = stored.view().topology();
    List<ConnectPoint> ports = topology.portsOf(sw.id()).stream().map(Port::connectPoint).toList();
    phase
        .reserved()
        .forEach(
            vlan -> add(ingressRule(DROP_FOREIGN_TAG, Field.VLAN_VID.is(vlan)).purpose(WRONG_TAG)));
    if (Egress.of(stored.view(), sw.id()).ports().isEmpty()) {
      blockMembers(paths);
    } else {
      ports.stream()
          .filter(port -> !paths.isEdge(port))
          .forEach(link -> addGoto(FROM_LINK, List.of(), Field.IN_PORT.is(link.port())));
      addIngressRules();
    }
    if (phase.withNamedPorts().contains(sw.id())) {
      closeNewPorts(ports);
    }
    addProbeRules();
    addEgressEntry();
    for (ConnectPoint port : ports) {
      if (paths.isEdge(port)) {
        addEgressRules(port, topology.hostsAt(port));
      } else {
        add(egressRule(KEEP_TAG, port).output(port.port()));
      }
    }
    boolean hasEgressEntry = stored.isInstalled(Egress.entry(sw.id()));
    List<Group> groups =
        ports.stream()
            .filter(any -> hasEgressEntry)
            .map(port -> Egress.group(sw.id(), port.port(), Segments.NAME))
            .toList();
    return new DesiredRules(List.copyOf(rules), List.of(), groups);
  }

  /**
   * Drops the frames of ports that these rules do not know. A member that returns with another
   * number would otherwise be outside its segment until the controller has seen it.
   */
  private void closeNewPorts(List<ConnectPoint> known) {
    known.stream()
        .filter(port -> phase.vlansOf(port).contains(0))
        .forEach(port -> addGoto(FROM_KNOWN_PORT, List.of(), Field.IN_PORT.is(port.port())));
    addGoto(FROM_KNOWN_PORT, List.of(), Field.IN_PORT.is(PortNumbers.CONTROLLER));
    add(ingressRule(DROP_FROM_NEW_PORT).purpose(NEW_PORT));
  }

  private void blockMembers(Paths paths) {
    for (MacAddress host : phase.sending().hosts().keySet()) {
      add(ingressRule(MEMBER_HOST, Field.ETH_SRC.is(host)).purpose(NOT_READY));
      add(ingressRule(MEMBER_HOST, Field.ETH_DST.is(host)).purpose(NOT_READY));
    }
    phase.sending().ports().keySet().stream()
        .filter(port -> isOnThisSwitch(port) && paths.isEdge(port))
        .forEach(port ->
            add(ingressRule(DROP_FROM_PORT, Field.IN_PORT.is(port.port())).purpose(NOT_READY)));
  }

  private void addIngressRules() {
    Membership members = phase.sending();
    members
        .hosts()
        .forEach((host, vlan) -> addTaggingRules(MEMBER_HOST, Field.ETH_SRC.is(host), vlan));
    members
        .ports()
        .forEach((port, vlan) -> {
          if (isOnThisSwitch(port)) {
            addTaggingRules(MEMBER_PORT, Field.IN_PORT.is(port.port()), vlan);
            add(ingressRule(DROP_FROM_PORT, Field.IN_PORT.is(port.port())).purpose(WRONG_TAG));
          }
        });
    members.trunks().stream()
        .filter(trunk -> isOnThisSwitch(trunk.port()))
        .forEach(trunk ->
            addGoto(
                MEMBER_PORT,
                List.of(),
                Field.IN_PORT.is(trunk.port().port()),
                Field.VLAN_VID.is(trunk.vlan())));
  }

  private void addTaggingRules(int priority, MatchField member, int vlan) {
    Action set = new Action.SetField(Field.VLAN_VID.is(vlan));
    addGoto(
        priority, List.of(new Action.PushVlan(VLAN_ETHERTYPE), set), member, MatchField.UNTAGGED);
    addGoto(priority, List.of(set), member, MatchField.PRIORITY_TAGGED);
  }

  /**
   * Adds the rules that let a host's reply to a probe get its tag before it goes to the controller.
   * Otherwise the host would be learned outside its segment.
   */
  private void addProbeRules() {
    int priority = TableLayout.SEGMENT_PROBE_PRIORITY;
    add(
        rule(Stage.ACCESS, priority)
            .match(Frames.TO_CONTROLLER)
            .gotoTable(sw.table(Stage.SEGMENTS)));
    add(rule(Stage.SERVICES, priority).match(Frames.TO_CONTROLLER).output(PortNumbers.CONTROLLER));
  }

  /**
   * Adds the rules that lead outgoing frames to the egress table. An outgoing frame passes the
   * segments table again, because a rule in an earlier table may have output the frame before it
   * was checked. If the frame already has a tag, the tag must be a VLAN that the sender may use.
   */
  private void addEgressEntry() {
    int table = Egress.tableOf(sw);
    int top = Egress.entry(sw.id()).priority();
    add(rule(Stage.ACCESS, top, Egress.LEAVING).gotoTable(sw.table(Stage.SEGMENTS)));
    for (Membership members : List.of(phase.sending(), phase.alsoReceiving())) {
      members
          .hosts()
          .forEach((host, vlan) -> allowEgress(MEMBER_HOST, Field.ETH_SRC.is(host), vlan));
      members.ports().forEach(this::allowEgress);
      members.trunks().forEach(trunk -> allowEgress(trunk.port(), trunk.vlan()));
    }
    addGoto(
        FROM_LINK,
        List.of(),
        Egress.LEAVING,
        Field.IN_PORT.is(PortNumbers.CONTROLLER),
        MatchField.TAGGED);
    addGoto(NO_SEGMENT, List.of(), Egress.LEAVING);
    add(rule(Stage.SERVICES, top, Egress.LEAVING).gotoTable(table));
    phase
        .reserved()
        .forEach(vlan ->
            add(
                rule(Stage.ACCESS, DROP_SEGMENT_VLAN, Field.VLAN_VID.is(vlan))
                    .table(table)
                    .purpose(WRONG_RECEIVER)));
    add(rule(Stage.ACCESS, 0).table(table).purpose(WRONG_RECEIVER));
  }

  private void allowEgress(ConnectPoint from, int vlan) {
    if (isOnThisSwitch(from)) {
      allowEgress(MEMBER_PORT, Field.IN_PORT.is(from.port()), vlan);
    }
  }

  private void allowEgress(int priority, MatchField sender, int vlan) {
    addGoto(priority, List.of(), Egress.LEAVING, sender, Field.VLAN_VID.is(vlan));
  }

  /**
   * Adds the egress rules of an edge port. The port gets the frames of the VLANs of its known
   * hosts. If no host is known there, it gets the frames of its own VLAN.
   */
  private void addEgressRules(ConnectPoint port, List<Host> known) {
    SortedSet<Integer> vlans = known.isEmpty() ? phase.vlansOf(port) : new TreeSet<>();
    for (MacAddress host : known.stream().map(Host::mac).distinct().toList()) {
      vlans.addAll(phase.vlansOf(host, port));
      if (phase.isMember(host)) {
        phase.vlansOf(host, port).forEach(vlan -> add(ruleToHost(TO_HOST, host, port, vlan)));
        add(
            egressRule(DROP_OTHER_VLANS_TO_HOST, port, Field.ETH_DST.is(host))
                .purpose(WRONG_RECEIVER));
      }
    }
    for (int vlan : vlans) {
      add(
          (vlan == 0
                  ? egressRule(TO_PORT_WITHOUT_SEGMENT, port)
                  : egressRule(TO_PORT, port, Field.VLAN_VID.is(vlan)))
              .actions(untagAndOutput(port, vlan)));
    }
    phase.reserved().stream()
        .filter(vlan -> phase.isTrunk(port, vlan))
        .forEach(
            vlan -> add(egressRule(KEEP_TAG, port, Field.VLAN_VID.is(vlan)).output(port.port())));
  }

  /** Returns a rule that delivers frames to a new host until its permanent rules are installed. */
  FlowRule.Builder temporaryRuleTo(Host host) {
    return ruleToHost(TEMPORARY_TO_HOST, host.mac(), host.location(), host.vlan());
  }

  private FlowRule.Builder ruleToHost(int priority, MacAddress host, ConnectPoint port, int vlan) {
    return egressRule(priority, port, Field.ETH_DST.is(host), Field.VLAN_VID.is(vlan))
        .actions(untagAndOutput(port, vlan));
  }

  private static List<Action> untagAndOutput(ConnectPoint port, int vlan) {
    Action output = new Action.Output(port.port());
    return vlan == 0 ? List.of(output) : List.of(new Action.PopVlan(), output);
  }

  private boolean isOnThisSwitch(ConnectPoint port) {
    return port.dpid().equals(sw.id());
  }

  private void addGoto(int priority, List<Action> actions, MatchField... match) {
    add(
        ingressRule(priority, match)
            .actions(actions)
            .purpose(actions.isEmpty() ? WAY_IN : Purpose.internal("tag of the sender's segment"))
            .gotoTable(sw.tableAfter(Stage.SEGMENTS)));
  }

  private FlowRule.Builder ingressRule(int priority, MatchField... match) {
    return rule(Stage.SEGMENTS, TableLayout.SEGMENT_PRIORITY + priority, match);
  }

  private FlowRule.Builder egressRule(int priority, ConnectPoint port, MatchField... more) {
    return FlowRule.on(sw.id())
        .table(Egress.tableOf(sw))
        .priority(priority)
        .match(Match.of(Egress.leavingBy(port.port())).and(more))
        .purpose(WAY_OUT);
  }

  private FlowRule.Builder rule(Stage stage, int priority, MatchField... match) {
    return DesiredRules.rule(sw, stage, priority, Match.of(match), WAY_IN);
  }

  private void add(FlowRule.Builder rule) {
    rules.add(rule.build());
  }
}
