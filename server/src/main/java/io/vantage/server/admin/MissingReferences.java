package io.vantage.server.admin;

import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds references in flow rules and groups to ports, groups, meters and tables that their switch
 * does not have. This is useful because a switch accepts a rule for a missing port, and then drops
 * the packets. It also finds rules that prevent ARP packets from reaching the controller. Create
 * one instance per REST request.
 */
public final class MissingReferences {
  /** Conditions that ARP requests of a host can meet. */
  private static final Set<Field> OF_ANY_FRAME =
      Set.of(Field.IN_PORT, Field.ETH_SRC, Field.VLAN_VID, Field.VLAN_PCP);

  private final NetworkView view;
  private final Topology topology;

  /** Tables of a switch that rules lead to. */
  private final Map<DatapathId, Set<Integer>> reached = new HashMap<>();

  /** Groups and meters of a switch, as warnings name them. */
  private final Map<DatapathId, Set<String>> present = new HashMap<>();

  MissingReferences(NetworkView view) {
    this.view = view;
    this.topology = view.topology();
  }

  /** Returns why a rule has failed, or why it has no effect although it is on the switch. */
  String reason(FlowEntry entry) {
    if (entry.state() != FlowState.ADDED && entry.state() != FlowState.FAILED) {
      return entry.reason();
    }
    Set<String> missing = of(entry.rule());
    if (missing.isEmpty()) {
      return entry.reason();
    }
    String error = entry.reason().isEmpty() ? "" : " (" + entry.reason() + ")";
    return "the switch has no " + String.join(" and no ", missing) + error;
  }

  List<String> warnings(Collection<FlowRule> rules) {
    Set<String> warnings = new LinkedHashSet<>();
    for (FlowRule rule : rules) {
      of(rule).forEach(missing -> warnings.add(warning(rule.dpid(), missing)));
      if (takesArp(rule)) {
        warnings.add(
            "a rule of switch %s also forwards ARP, without which Vantage forgets the hosts there; add ip to its match"
                .formatted(rule.dpid()));
      }
    }
    return List.copyOf(warnings);
  }

  public List<String> warnings(Group group) {
    Set<String> missing = new LinkedHashSet<>();
    for (Group.Bucket bucket : group.buckets()) {
      checkPort(group.dpid(), bucket.watchPort(), missing);
      checkActions(group.dpid(), bucket.actions(), missing);
    }
    return missing.stream().map(each -> warning(group.dpid(), each)).toList();
  }

  private static String warning(DatapathId dpid, String missing) {
    return "switch " + dpid + " has no " + missing;
  }

  /**
   * Returns whether a rule takes ARP packets of hosts that never reach the controller then. Such
   * hosts are soon forgotten.
   */
  private boolean takesArp(FlowRule rule) {
    Match match = rule.match();
    List<Action> actions = rule.actions();
    Optional<ConnectPoint> from =
        match.get(Field.IN_PORT).map(in -> new ConnectPoint(rule.dpid(), in.number()));
    return rule.gotoTable().isEmpty()
        && actions.stream().anyMatch(MissingReferences::isForwarding)
        && !actions.contains(new Action.Output(PortNumbers.CONTROLLER))
        && match.fields().stream().map(MatchField::field).allMatch(OF_ANY_FRAME::contains)
        && topology.links().stream().noneMatch(link -> from.equals(Optional.of(link.from())));
  }

  private static boolean isForwarding(Action action) {
    return action instanceof Action.Output output && PortNumbers.isOrdinary(output.port());
  }

  /** Returns what a rule names but its switch does not have. */
  private Set<String> of(FlowRule rule) {
    DatapathId dpid = rule.dpid();
    Set<String> missing = new LinkedHashSet<>();
    rule.match().get(Field.IN_PORT).ifPresent(in -> checkPort(dpid, in.number(), missing));
    checkActions(dpid, rule.actions(), missing);
    rule.meter().ifPresent(id -> check(dpid, "meter " + id, missing));
    if (!isReached(dpid, rule.table())) {
      missing.add("rule that leads to table " + rule.table());
    }
    return missing;
  }

  private void checkActions(DatapathId dpid, List<Action> actions, Set<String> missing) {
    for (Action action : actions) {
      if (action instanceof Action.Output output) {
        checkPort(dpid, output.port(), missing);
      } else if (action instanceof Action.ToGroup to) {
        check(dpid, "group " + Integer.toUnsignedString(to.group()), missing);
      }
    }
  }

  /** The ports of a switch that has not connected yet are unknown. */
  private void checkPort(DatapathId dpid, int port, Set<String> missing) {
    if (PortNumbers.isOrdinary(port)
        && !topology.ports().containsKey(new ConnectPoint(dpid, port))
        && !topology.portsOf(dpid).isEmpty()) {
      missing.add("port " + PortNumbers.text(port));
    }
  }

  private void check(DatapathId dpid, String groupOrMeter, Set<String> missing) {
    if (!present.computeIfAbsent(dpid, this::groupsAndMeters).contains(groupOrMeter)) {
      missing.add(groupOrMeter);
    }
  }

  private Set<String> groupsAndMeters(DatapathId dpid) {
    Map<String, DesiredEntry> all = new HashMap<>();
    view.groups(dpid)
        .forEach(each -> all.put("group " + Integer.toUnsignedString(each.group().id()), each));
    view.meters(dpid).forEach(each -> all.put("meter " + each.meter().id(), each));
    all.values().removeIf(each -> each.state() == FlowState.FAILED);
    return all.keySet();
  }

  /** Returns whether packets can reach a table: every switch has rules that lead to all stages. */
  private boolean isReached(DatapathId dpid, int table) {
    return !topology.switches().containsKey(dpid)
        || table <= topology.table(dpid, Stage.FORWARDING)
        || reached.computeIfAbsent(dpid, this::tablesReached).contains(table);
  }

  private Set<Integer> tablesReached(DatapathId dpid) {
    Set<Integer> tables = new HashSet<>();
    view.flows(dpid).forEach(entry -> entry.rule().gotoTable().ifPresent(tables::add));
    return tables;
  }
}
