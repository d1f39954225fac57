package io.vantage.apps.segments;

import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.path.Paths;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rules of all segments on one switch. In the segments stage, frames that come in at the edge
 * get the VLAN of their segment, and those with a VLAN that is not theirs are dropped. The {@link
 * Egress} table lets frames out only where their VLAN belongs, and removes the tag there. A switch
 * that cannot have that table only drops: the frames of members, and all with their tags.
 */
final class SegmentRules {
  // Priorities in the segments stage, above a base.
  private static final int UNCLAIMED = 0;
  private static final int FOREIGN_TAG = 1;
  private static final int CLOSED_PORT = 2;
  private static final int MEMBER_PORT = 3;
  private static final int MEMBER_HOST = 4;
  private static final int FROM_LINK = 5;

  // Priorities in the egress table.
  private static final int OUTSIDE = 1;
  private static final int RESERVED = 2;
  private static final int TO_PORT = 3;
  private static final int OTHERS_TO_HOST = 4;
  private static final int TO_HOST = 5;
  private static final int AS_IT_IS = 6;
  private static final int FIRST_TO_HOST = 7;

  private static final int TAG = 0x8100;

  private final SwitchInfo sw;
  private final Phase phase;
  private final Set<FlowRule> rules = new LinkedHashSet<>();

  SegmentRules(SwitchInfo sw, Phase phase) {
    this.sw = sw;
    this.phase = phase;
  }

  /**
   * Returns all desired rules and groups. They come in three steps, each once the switch has
   * confirmed the last: the egress table, the groups that lead there, and the rules that tag. Until
   * then, members are cut off.
   */
  DesiredRules all(NetworkView view, Topology topology, Paths paths) {
    List<ConnectPoint> ports = topology.portsOf(sw.id()).stream().map(Port::connectPoint).toList();
    phase.reserved().forEach(vlan -> add(sorting(FOREIGN_TAG, Field.VLAN_VID.is(vlan))));
    if (Egress.of(view, sw.id()).ports().isEmpty()) {
      cutOff(paths);
    } else {
      ports.stream()
          .filter(port -> !paths.isEdge(port))
          .forEach(link -> goOn(FROM_LINK, List.of(), Field.IN_PORT.is(link.port())));
      sort();
    }
    if (!sw.canResubmit()) {
      return DesiredRules.of(List.copyOf(rules));
    }
    enterEgress();
    for (ConnectPoint port : ports) {
      if (paths.isEdge(port)) {
        deliver(port, topology.hostsAt(port));
      } else {
        add(egress(AS_IT_IS, port).output(port.port()));
      }
    }
    boolean isEntered =
        view.flow(Egress.entry(sw.id()))
            .filter(rule -> rule.state() == FlowState.ADDED)
            .isPresent();
    List<Group> groups =
        ports.stream()
            .filter(any -> isEntered)
            .map(port -> Egress.group(sw.id(), port.port(), Segments.NAME))
            .toList();
    return new DesiredRules(List.copyOf(rules), List.of(), groups);
  }

  private void cutOff(Paths paths) {
    for (MacAddress host : phase.sending().hosts().keySet()) {
      add(sorting(MEMBER_HOST, Field.ETH_SRC.is(host)));
      add(sorting(MEMBER_HOST, Field.ETH_DST.is(host)));
    }
    phase.sending().ports().keySet().stream()
        .filter(port -> isHere(port) && paths.isEdge(port))
        .forEach(port -> add(sorting(CLOSED_PORT, Field.IN_PORT.is(port.port()))));
  }

  private void sort() {
    Membership members = phase.sending();
    members.hosts().forEach((host, vlan) -> tag(MEMBER_HOST, Field.ETH_SRC.is(host), vlan));
    members
        .ports()
        .forEach(
            (port, vlan) -> {
              if (isHere(port)) {
                tag(MEMBER_PORT, Field.IN_PORT.is(port.port()), vlan);
                add(sorting(CLOSED_PORT, Field.IN_PORT.is(port.port())));
              }
            });
    members.trunks().stream()
        .filter(trunk -> isHere(trunk.port()))
        .forEach(
            trunk ->
                goOn(
                    MEMBER_PORT,
                    List.of(),
                    Field.IN_PORT.is(trunk.port().port()),
                    Field.VLAN_VID.is(trunk.vlan())));
  }

  private void tag(int priority, MatchField member, int vlan) {
    Action set = new Action.SetField(Field.VLAN_VID.is(vlan));
    goOn(priority, List.of(new Action.PushVlan(TAG), set), member, MatchField.UNTAGGED);
    goOn(priority, List.of(set), member, MatchField.PRIORITY_TAGGED);
  }

  /**
   * A frame that is to leave passes the segments stage again, since a rule in an early table may
   * have sent it out before. If it has a tag by now, that must be one that its sender may have.
   */
  private void enterEgress() {
    int table = Egress.tableOf(sw);
    int top = Egress.entry(sw.id()).priority();
    add(rule(Stage.ACCESS, top, Egress.LEAVING).gotoTable(sw.table(Stage.SEGMENTS)));
    for (Membership members : List.of(phase.sending(), phase.other())) {
      members.hosts().forEach((host, vlan) -> mayLeave(MEMBER_HOST, Field.ETH_SRC.is(host), vlan));
      members.ports().forEach(this::mayLeave);
      members.trunks().forEach(trunk -> mayLeave(trunk.port(), trunk.vlan()));
    }
    goOn(
        FROM_LINK,
        List.of(),
        Egress.LEAVING,
        Field.IN_PORT.is(PortNumbers.CONTROLLER),
        MatchField.TAGGED);
    goOn(UNCLAIMED, List.of(), Egress.LEAVING);
    add(rule(Stage.SERVICES, top, Egress.LEAVING).gotoTable(table));
    phase
        .reserved()
        .forEach(vlan -> add(rule(Stage.ACCESS, RESERVED, Field.VLAN_VID.is(vlan)).table(table)));
    add(rule(Stage.ACCESS, 0).table(table));
  }

  private void mayLeave(ConnectPoint from, int vlan) {
    if (isHere(from)) {
      mayLeave(MEMBER_PORT, Field.IN_PORT.is(from.port()), vlan);
    }
  }

  private void mayLeave(int priority, MatchField sender, int vlan) {
    goOn(priority, List.of(), Egress.LEAVING, sender, Field.VLAN_VID.is(vlan));
  }

  /** A port gets the VLANs of the hosts that are known there, or else its own. */
  private void deliver(ConnectPoint port, List<Host> known) {
    SortedSet<Integer> vlans = known.isEmpty() ? phase.vlansOf(port) : new TreeSet<>();
    for (MacAddress host : known.stream().map(Host::mac).distinct().toList()) {
      vlans.addAll(phase.vlansOf(host, port));
      if (phase.isMember(host)) {
        phase.vlansOf(host, port).forEach(vlan -> add(toHost(TO_HOST, host, port, vlan)));
        add(egress(OTHERS_TO_HOST, port, Field.ETH_DST.is(host)));
      }
    }
    for (int vlan : vlans) {
      add(
          (vlan == 0 ? egress(OUTSIDE, port) : egress(TO_PORT, port, Field.VLAN_VID.is(vlan)))
              .actions(untagged(port, vlan)));
    }
    phase.reserved().stream()
        .filter(vlan -> phase.isTrunk(port, vlan))
        .forEach(vlan -> add(egress(AS_IT_IS, port, Field.VLAN_VID.is(vlan)).output(port.port())));
  }

  /** Returns a rule that lets frames out to a host until the others cover it. */
  FlowRule.Builder firstTo(Host host) {
    return toHost(FIRST_TO_HOST, host.mac(), host.location(), host.vlan());
  }

  private FlowRule.Builder toHost(int priority, MacAddress host, ConnectPoint port, int vlan) {
    return egress(priority, port, Field.ETH_DST.is(host), Field.VLAN_VID.is(vlan))
        .actions(untagged(port, vlan));
  }

  private static List<Action> untagged(ConnectPoint port, int vlan) {
    Action output = new Action.Output(port.port());
    return vlan == 0 ? List.of(output) : List.of(new Action.PopVlan(), output);
  }

  private boolean isHere(ConnectPoint place) {
    return place.dpid().equals(sw.id());
  }

  private void goOn(int priority, List<Action> actions, MatchField... match) {
    add(sorting(priority, match).actions(actions).gotoTable(sw.tableAfter(Stage.SEGMENTS)));
  }

  private FlowRule.Builder sorting(int priority, MatchField... match) {
    return rule(
        Stage.SEGMENTS,
        (sw.hasStages() ? TableLayout.SEGMENT_PRIORITY : TableLayout.SINGLE_TABLE_SEGMENT_PRIORITY)
            + priority,
        match);
  }

  private FlowRule.Builder egress(int priority, ConnectPoint port, MatchField... more) {
    return FlowRule.on(sw.id())
        .table(Egress.tableOf(sw))
        .priority(priority)
        .match(Match.of(Egress.leavingBy(port.port())).and(more))
        .owner(Segments.NAME);
  }

  private FlowRule.Builder rule(Stage stage, int priority, MatchField... match) {
    return DesiredRules.rule(sw, stage, priority, Match.of(match), Segments.NAME);
  }

  private void add(FlowRule.Builder rule) {
    rules.add(rule.build());
  }
}
