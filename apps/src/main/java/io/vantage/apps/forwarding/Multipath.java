package io.vantage.apps.forwarding;

import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.GroupEntry;
import io.vantage.model.Link;
import io.vantage.model.TableLayout;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Spreads the connections of a pair of hosts over all its shortest paths, if it is on. Where paths
 * part, the pair's rule has a select group in place of an output. The ID of a group follows from
 * its buckets, so pairs share it, replicas agree on it, and it never changes. Thread-safe.
 */
final class Multipath {

  private static final int MAX_WAYS = 8;
  private static final int MAX_BUCKETS = 64;

  volatile boolean on;

  private final AppContext context;
  private final String owner;
  private final int priority;

  /** As of the last {@link #sweep}. */
  private Set<Group> unused = Set.of();

  Multipath(AppContext context, String owner, int priority) {
    this.context = context;
    this.owner = owner;
    this.priority = priority;
  }

  /** Returns whether a rule sends packets to one of these groups. */
  static boolean splits(FlowRule rule) {
    return rule.actions().size() == 1
        && rule.actions().get(0) instanceof Action.ToGroup to
        && isOurs(to.group());
  }

  private static boolean isOurs(int group) {
    return (group & 0xf000_0000) == TableLayout.MULTIPATH_GROUPS;
  }

  /**
   * Returns the rules of a pair, and those of their groups that are not desired yet.
   *
   * @param path a shortest one; the only one if an external switch is on any, since that would
   *     learn the sender at several ports
   */
  DesiredRules rules(Pair pair, Path path, Topology topology) {
    boolean spreads =
        on && context.paths().isEdge(path.from()) && context.paths().isEdge(path.to());
    return (spreads ? spread(pair, path, topology) : Optional.<DesiredRules>empty())
        .orElseGet(() -> DesiredRules.of(pair.rules(path, topology, owner, priority)));
  }

  private Optional<DesiredRules> spread(Pair pair, Path path, Topology topology) {
    List<FlowRule> rules = new ArrayList<>();
    Set<Group> missing = new LinkedHashSet<>();
    Set<ConnectPoint> entries = Set.of(path.from());
    int waysSoFar = 1;
    for (int left = path.links().size() - 1; left >= 0; left--) {
      Set<ConnectPoint> next = new TreeSet<>();
      int widest = 1;
      for (ConnectPoint in : entries) {
        List<Link> ways = ways(in.dpid(), path.to(), left, topology);
        if (ways.isEmpty()
            || ways.stream().anyMatch(way -> context.paths().medium(way.from()).size() > 2)) {
          return Optional.empty();
        }
        FlowRule rule = pair.rule(in, ways.get(0).from().port(), topology, owner, priority);
        Group group = group(ways, waysSoFar);
        if (ways.size() > 1
            && topology.switches().get(in.dpid()).hasStages()
            && isUsable(group, missing)) {
          rule = rule.toBuilder().actions(new Action.ToGroup(group.id())).build();
        } else {
          ways = ways.subList(0, 1);
        }
        rules.add(rule);
        ways.forEach(way -> next.add(way.to()));
        widest = Math.max(widest, ways.size());
      }
      entries = next;
      waysSoFar = waysSoFar * widest * 2 > MAX_BUCKETS ? 1 : waysSoFar * widest;
    }
    entries.forEach(in -> rules.add(pair.rule(in, path.to().port(), topology, owner, priority)));
    return Optional.of(new DesiredRules(rules, List.of(), List.copyOf(missing)));
  }

  /** Returns the links from a switch after which so many are left to the target. */
  private List<Link> ways(DatapathId dpid, ConnectPoint target, int left, Topology topology) {
    return topology.links().tailSet(new Link(new ConnectPoint(dpid, 0), target)).stream()
        .takeWhile(link -> link.from().dpid().equals(dpid))
        .filter(
            link ->
                context
                    .paths()
                    .shortest(link.to(), target)
                    .filter(rest -> rest.links().size() == left)
                    .isPresent())
        .limit(MAX_WAYS)
        .toList();
  }

  /**
   * Every Open vSwitch takes the same hash modulo the number of buckets. With equal groups, who
   * went left once would always go left, and half of a fat tree would be idle. Repeating each
   * bucket by the number of ways so far makes this choice independent of the earlier ones.
   */
  private Group group(List<Link> ways, int waysSoFar) {
    int copies = Math.min(waysSoFar, MAX_BUCKETS / ways.size());
    List<Group.Bucket> buckets = new ArrayList<>();
    int hash = copies << 16;
    for (Link way : ways) {
      int port = way.from().port();
      buckets.addAll(
          Collections.nCopies(copies, new Group.Bucket(1, port, List.of(new Action.Output(port)))));
      hash = (hash + port) * 0x9e37_79b1;
    }
    return new Group(
        ways.get(0).from().dpid(),
        TableLayout.MULTIPATH_GROUPS | (hash >>> 4),
        Group.Type.SELECT,
        buckets,
        owner);
  }

  /** Returns false if the switch has refused the group, or another one has its ID. */
  private boolean isUsable(Group group, Set<Group> missing) {
    for (GroupEntry entry : context.network().groups(group.dpid())) {
      if (entry.group().id() == group.id() && entry.state() != FlowState.PENDING_REMOVE) {
        return entry.group().equals(group) && entry.state() != FlowState.FAILED;
      }
    }
    missing.add(group);
    return true;
  }

  /**
   * Deletes the groups that no rule has used at this call and the last, on the switches that this
   * replica leads. Refused ones stay, or they would be tried again. On the app's thread.
   */
  void sweep() {
    Set<Group> now = new HashSet<>();
    for (DatapathId dpid : context.network().topology().switches().keySet()) {
      for (GroupEntry entry : context.network().groups(dpid)) {
        Group group = entry.group();
        List<Action> use = List.of(new Action.ToGroup(group.id()));
        if (group.owner().equals(owner)
            && isOurs(group.id())
            && context.leads(dpid)
            && entry.state() != FlowState.PENDING_REMOVE
            && !(on && entry.state() == FlowState.FAILED)
            && DesiredRules.rulesOn(context.network(), dpid)
                .noneMatch(rule -> rule.actions().equals(use))) {
          now.add(group);
        }
      }
    }
    now.stream()
        .filter(unused::contains)
        .forEach(group -> context.removeGroup(group.dpid(), group.id()));
    unused = now;
  }
}
