package io.vantage.server.admin;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.apps.Composer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the references of flow rules and groups to a port, group, meter or table that the switch
 * does not have. For example, a switch accepts a rule for a missing port, and then drops the
 * packets.
 *
 * <p>An instance caches what it reads, so use it for one request only.
 */
public final class MissingReferences {
  private final NetworkView view;
  private final Topology topology;

  private record Table(DatapathId dpid, int number) {}

  private final Map<Table, Boolean> isJumpedTo = new HashMap<>();

  /** For each switch, its groups and meters, in the form "group 1". */
  private final Map<DatapathId, Set<String>> existingGroupsAndMeters = new HashMap<>();

  MissingReferences(NetworkView view) {
    this.view = view;
    this.topology = view.topology();
  }

  /** Returns why a rule has failed, or why it has no effect although it is on the switch. */
  String reason(FlowEntry entry) {
    if (entry.state() != FlowState.ADDED && entry.state() != FlowState.FAILED) {
      return entry.reason();
    }
    Set<String> missing = missingReferences(entry.rule());
    if (missing.isEmpty()) {
      return entry.reason();
    }
    String error = entry.reason().isEmpty() ? "" : " (" + entry.reason() + ")";
    return "the switch has no " + String.join(" and no ", missing) + error;
  }

  List<String> warnings(Collection<FlowRule> rules) {
    Set<String> warnings = new LinkedHashSet<>();
    for (FlowRule rule : rules) {
      missingReferences(rule).forEach(missing -> warnings.add(warning(rule.dpid(), missing)));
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
   * Returns the ports, groups, meters and tables that a rule needs but its switch does not have.
   */
  private Set<String> missingReferences(FlowRule rule) {
    DatapathId dpid = rule.dpid();
    Set<String> missing = new LinkedHashSet<>();
    rule.match().get(Field.IN_PORT).ifPresent(in -> checkPort(dpid, in.number(), missing));
    checkActions(dpid, rule.allActions().toList(), missing);
    rule.meter().ifPresent(id -> checkGroupOrMeter(dpid, "meter " + id, missing));
    if (!isReachable(dpid, rule.table())) {
      missing.add("rule that leads to table " + rule.table());
    }
    return missing;
  }

  private void checkActions(DatapathId dpid, List<Action> actions, Set<String> missing) {
    for (Action action : actions) {
      if (action instanceof Action.Output output) {
        checkPort(dpid, output.port(), missing);
      } else if (action instanceof Action.ToGroup to) {
        checkGroupOrMeter(dpid, "group " + Integer.toUnsignedString(to.group()), missing);
      }
    }
  }

  /**
   * Adds a port to {@code missing} if the switch does not have it. A switch that has not connected
   * yet is skipped, because its ports are unknown.
   */
  private void checkPort(DatapathId dpid, int port, Set<String> missing) {
    if (PortNumbers.isOrdinary(port)
        && !topology.ports().containsKey(new ConnectPoint(dpid, port))
        && !topology.portsOf(dpid).isEmpty()) {
      missing.add("port " + PortNumbers.text(port));
    }
  }

  private void checkGroupOrMeter(DatapathId dpid, String groupOrMeter, Set<String> missing) {
    if (!existingGroupsAndMeters
        .computeIfAbsent(dpid, this::groupsAndMeters)
        .contains(groupOrMeter)) {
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

  /**
   * Returns whether packets can reach a table. The base rules of every switch already lead to the
   * tables of all pipeline stages.
   */
  private boolean isReachable(DatapathId dpid, int table) {
    return !topology.switches().containsKey(dpid)
        || table <= topology.table(dpid, Stage.DESTINATIONS)
        || isJumpedTo.computeIfAbsent(new Table(dpid, table), this::findJumpTo);
  }

  /** The jumps to the table of an app are among the few rules that connect the apps. */
  private boolean findJumpTo(Table table) {
    RuleIndex rules = view.rules(table.dpid);
    return Streams.stream(
                Iterables.concat(
                    rules.ownedBy(Composer.OWNER),
                    rules.select(part -> part.table() != table.number)))
            .map(FlowEntry::rule)
            .anyMatch(rule ->
                rule.gotoTable().orElse(0) == table.number
                    || rule.allActions().anyMatch(action -> jumpsTo(table, action)))
        || view.groups(table.dpid).stream()
            .flatMap(entry -> entry.group().buckets().stream())
            .flatMap(bucket -> bucket.actions().stream())
            .anyMatch(action -> jumpsTo(table, action));
  }

  private static boolean jumpsTo(Table table, Action action) {
    return (action instanceof Action.Resubmit resubmit && resubmit.table() == table.number)
        || (action instanceof Action.Conntrack conntrack
            && conntrack.table().orElse(0) == table.number);
  }
}
