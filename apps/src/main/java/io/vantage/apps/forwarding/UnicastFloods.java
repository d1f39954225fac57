package io.vantage.apps.forwarding;

import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.OwnRules;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Knows which switches flood the frames for a host, because they have no rule for it.
 *
 * <p>While one does, the other switches must keep these frames on the spanning tree. A shortcut
 * would deliver a second copy, or lead a copy back to a switch that floods it again. So the rules
 * for a new host follow the tree first, and those for a host that is gone stay until no shortcut is
 * left (ADR 63). Thread-safe.
 */
final class UnicastFloods {
  private final AppContext context;
  private final RuleDemand demand;

  /** Whether a switch has its flood rules, but none for unknown hosts. */
  private final Function<DatapathId, Boolean> asksController;

  UnicastFloods(AppContext context, RuleDemand demand) {
    this.context = context;
    this.demand = demand;
    OwnRules rules = context.rules();
    Predicate<FlowRule> floodsUnicast = rule -> rule.priority() == ForwardingLayout.TO_UNKNOWN_HOST;
    asksController =
        rules.cache(
            floodsUnicast.or(FloodPort::isStoredIn),
            dpid ->
                rules.entries(dpid, entry -> floodsUnicast.test(entry.rule())).isEmpty()
                    && rules.on(dpid, FloodPort::isStoredIn).findAny().isPresent());
  }

  /** A switch that gets rules on demand must show the controller what it lacks. */
  boolean areWantedOn(SwitchInfo sw) {
    return sw.hasOvsExtensions() && demand.hasRoomForAll() && !demand.isFull(sw.id());
  }

  /**
   * Returns whether a switch lacks a rule for a host that passes the test, and so floods its
   * frames.
   */
  boolean existFor(Host host, ForwardingGraph graph, Predicate<FlowEntry> counts) {
    return demand.hasRoomForAll()
        && graph.topology.switches().values().stream()
            .anyMatch(
                sw ->
                    sw.connected()
                        && sw.hasOvsExtensions()
                        && !asksController.apply(sw.id())
                        && ForwardingLayout.storedRuleTo(context.rules(), sw, HostKey.of(host))
                            .filter(counts)
                            .isEmpty()
                        && !graph.portsOnTree(sw.id(), host.location()).isEmpty());
  }

  /**
   * Returns whether a switch can start to flood the frames for a host, because no rule in its LAN
   * leads them off the tree.
   */
  boolean areSafeFor(HostKey host, SwitchInfo from, ForwardingGraph graph) {
    return !areWantedOn(from)
        || graph.topology.links().size() == graph.tree.ports.size()
        || graph.topology.switches().values().stream()
            .filter(
                sw ->
                    sw.connected()
                        && graph.topology.areJoined(from.id(), sw.id())
                        && context
                            .network()
                            .topology()
                            .hostSeenFrom(sw.id(), host)
                            .filter(known -> hasPath(sw, known, graph))
                            .isEmpty())
            .flatMap(sw -> ForwardingLayout.storedRuleTo(context.rules(), sw, host).stream())
            .noneMatch(entry -> entry.isPending() || leavesTree(entry, graph));
  }

  private boolean hasPath(SwitchInfo sw, Host host, ForwardingGraph graph) {
    return context.network().topology().isUp(host.location())
        && !graph.ports(sw.id(), host.location()).isEmpty();
  }

  private static boolean leavesTree(FlowEntry entry, ForwardingGraph graph) {
    return ForwardingLayout.portsOf(entry).stream()
        .map(port -> new ConnectPoint(entry.rule().dpid(), port))
        .anyMatch(port -> graph.hasLink(port) && !graph.tree.ports.contains(port));
  }
}
