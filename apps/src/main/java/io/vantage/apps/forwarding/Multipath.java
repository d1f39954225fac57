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
 * Spreads the connections between two hosts over all shortest paths (ECMP), if that is enabled.
 * Where the paths diverge, the flow rule points to a select group instead of a port. The ID of a
 * group is derived from its buckets, so host pairs share groups and all replicas choose the same
 * ID. Thread-safe.
 */
final class Multipath {

  private static final int MAX_NEXT_HOPS = 8;
  private static final int MAX_BUCKETS = 64;

  volatile boolean enabled;

  private final AppContext context;
  private final String owner;
  private final int priority;

  /** The groups that no rule used at the last {@link #sweep}. */
  private Set<Group> unusedAtLastSweep = Set.of();

  Multipath(AppContext context, String owner, int priority) {
    this.context = context;
    this.owner = owner;
    this.priority = priority;
  }

  /** Returns whether a rule sends packets to a multipath group. */
  static boolean usesMultipathGroup(FlowRule rule) {
    return rule.actions().size() == 1
        && rule.actions().get(0) instanceof Action.ToGroup to
        && isMultipathGroup(to.group());
  }

  private static boolean isMultipathGroup(int group) {
    // The top four bits of a group ID say which feature uses the group.
    return (group & 0xf000_0000) == TableLayout.MULTIPATH_GROUPS;
  }

  /**
   * Returns the flow rules of a host pair, and the select groups that must be added for these
   * rules.
   *
   * @param path a shortest path. Only this path is used if any of the paths crosses an unmanaged
   *     switch, because that switch would learn the sender on several ports
   */
  DesiredRules rules(HostPair pair, Path path, Topology topology) {
    boolean spreads =
        enabled && context.paths().isEdge(path.from()) && context.paths().isEdge(path.to());
    return (spreads ? spread(pair, path, topology) : Optional.<DesiredRules>empty())
        .orElseGet(() -> DesiredRules.of(pair.rules(path, topology, owner, priority)));
  }

  private Optional<DesiredRules> spread(HostPair pair, Path path, Topology topology) {
    List<FlowRule> rules = new ArrayList<>();
    Set<Group> missingGroups = new LinkedHashSet<>();
    Set<ConnectPoint> ingressPorts = Set.of(path.from());
    int pathsSoFar = 1;
    for (int hopsLeft = path.links().size() - 1; hopsLeft >= 0; hopsLeft--) {
      Set<ConnectPoint> next = new TreeSet<>();
      int maxFanOut = 1;
      for (ConnectPoint in : ingressPorts) {
        List<Link> nextHops = nextHops(in.dpid(), path.to(), hopsLeft, topology);
        // More than two ports on one LAN means that there is an unmanaged switch.
        if (nextHops.isEmpty()
            || nextHops.stream()
                .anyMatch(hop -> context.paths().portsOnSameLan(hop.from()).size() > 2)) {
          return Optional.empty();
        }
        FlowRule rule = pair.rule(in, nextHops.get(0).from().port(), topology, owner, priority);
        Group group = group(nextHops, pathsSoFar);
        if (nextHops.size() > 1
            && topology.switches().get(in.dpid()).supportsPolicyTables()
            && isUsable(group, missingGroups)) {
          rule = rule.toBuilder().actions(new Action.ToGroup(group.id())).build();
        } else {
          nextHops = nextHops.subList(0, 1);
        }
        rules.add(rule);
        nextHops.forEach(hop -> next.add(hop.to()));
        maxFanOut = Math.max(maxFanOut, nextHops.size());
      }
      ingressPorts = next;
      pathsSoFar = pathsSoFar * maxFanOut * 2 > MAX_BUCKETS ? 1 : pathsSoFar * maxFanOut;
    }
    ingressPorts.forEach(
        in -> rules.add(pair.rule(in, path.to().port(), topology, owner, priority)));
    return Optional.of(new DesiredRules(rules, List.of(), List.copyOf(missingGroups)));
  }

  /**
   * Returns the links from a switch whose far end is exactly {@code hopsLeft} links away from the
   * target.
   */
  private List<Link> nextHops(
      DatapathId dpid, ConnectPoint target, int hopsLeft, Topology topology) {
    return topology.links().tailSet(new Link(new ConnectPoint(dpid, 0), target)).stream()
        .takeWhile(link -> link.from().dpid().equals(dpid))
        .filter(
            link ->
                context
                    .paths()
                    .shortest(link.to(), target)
                    .filter(rest -> rest.links().size() == hopsLeft)
                    .isPresent())
        .limit(MAX_NEXT_HOPS)
        .toList();
  }

  /**
   * Creates the select group for some next hops, and avoids hash polarisation. Every Open vSwitch
   * computes the same hash modulo the number of buckets. If all switches had equal groups, a
   * connection that took the first bucket on one switch would take it on every switch, and half of
   * a fat tree would be idle. So each bucket is repeated {@code pathsSoFar} times, which is the
   * number of paths that the earlier switches choose from. That makes this switch's choice
   * independent of theirs.
   */
  private Group group(List<Link> nextHops, int pathsSoFar) {
    int copies = Math.min(pathsSoFar, MAX_BUCKETS / nextHops.size());
    List<Group.Bucket> buckets = new ArrayList<>();
    // The group ID is a 28-bit hash of the number of copies and the output ports.
    int hash = copies << 16;
    for (Link hop : nextHops) {
      int port = hop.from().port();
      buckets.addAll(
          Collections.nCopies(copies, new Group.Bucket(1, port, List.of(new Action.Output(port)))));
      hash = (hash + port) * 0x9e37_79b1;
    }
    return new Group(
        nextHops.get(0).from().dpid(),
        TableLayout.MULTIPATH_GROUPS | (hash >>> 4),
        Group.Type.SELECT,
        buckets,
        owner);
  }

  /**
   * Returns whether a group can be used, and adds it to {@code missingGroups} if it is new. A group
   * cannot be used if the switch has rejected it, or if a different group has its ID.
   */
  private boolean isUsable(Group group, Set<Group> missingGroups) {
    for (GroupEntry entry : context.network().groups(group.dpid())) {
      if (entry.group().id() == group.id() && entry.state() != FlowState.PENDING_REMOVE) {
        return entry.group().equals(group) && entry.state() != FlowState.FAILED;
      }
    }
    missingGroups.add(group);
    return true;
  }

  /**
   * Deletes the groups that were unused both at this call and at the previous one, on the switches
   * whose master is this replica. Rejected groups are kept, so that they are not tried again. Must
   * be called on the app's thread.
   */
  void sweep() {
    Set<Group> unusedNow = new HashSet<>();
    for (DatapathId dpid : context.network().topology().switches().keySet()) {
      for (GroupEntry entry : context.network().groups(dpid)) {
        Group group = entry.group();
        List<Action> outputToGroup = List.of(new Action.ToGroup(group.id()));
        if (group.owner().equals(owner)
            && isMultipathGroup(group.id())
            && context.leads(dpid)
            && entry.state() != FlowState.PENDING_REMOVE
            && !(enabled && entry.state() == FlowState.FAILED)
            && DesiredRules.rulesOn(context.network(), dpid)
                .noneMatch(rule -> rule.actions().equals(outputToGroup))) {
          unusedNow.add(group);
        }
      }
    }
    unusedNow.stream()
        .filter(unusedAtLastSweep::contains)
        .forEach(group -> context.removeGroup(group.dpid(), group.id()));
    unusedAtLastSweep = unusedNow;
  }
}
