package io.vantage.apps.traffic;

import com.google.common.base.Suppliers;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A snapshot of the rules that steer flows, which tells how to change them without a loop.
 *
 * <p>Each rule sends a flow from one port to the next. A path is installed from its end backwards,
 * and removed from its beginning onwards. So every rule leads along further rules to the receiver,
 * at any moment at which the controller may die. A disconnected switch keeps its rules, so those
 * that they lead to stay until it returns or is forgotten.
 *
 * @param rules by the headers of their flows, and then by the ports where they expect them
 */
record Steering(
    Map<Match, Map<ConnectPoint, FlowEntry>> rules,
    Topology topology,
    Supplier<Set<ConnectPoint>> protectedPorts) {

  /** The path of a flow, and why it has got that path. */
  record Route(Path path, String reason) {
    /** Returns the port by which the flow enters each switch. */
    Stream<ConnectPoint> entrances() {
      return Stream.concat(Stream.of(path.from()), path.links().stream().map(Link::to));
    }

    List<String> switches() {
      return entrances().map(port -> port.dpid().toString()).toList();
    }
  }

  static Steering read(AppContext context) {
    NetworkView view = context.network().image();
    Topology topology = view.topology();
    Map<Match, Map<ConnectPoint, FlowEntry>> rules = new HashMap<>();
    for (DatapathId dpid : topology.switches().keySet()) {
      for (FlowEntry entry : view.rules(dpid).ownedBy(context.name())) {
        rules
            .computeIfAbsent(LargeFlow.headersOf(entry.rule()), _ -> new HashMap<>())
            .put(LargeFlow.entranceOf(entry.rule()), entry);
      }
    }
    return new Steering(rules, topology, Suppliers.memoize(() -> ProtectedPorts.all(view)));
  }

  boolean isEmpty() {
    return rules.isEmpty();
  }

  /** Follows the rules of a flow. The result is empty if they do not lead to an edge port. */
  Optional<Route> routeOf(LargeFlow flow) {
    Map<ConnectPoint, FlowEntry> own = rules.getOrDefault(flow.headers(), Map.of());
    List<Link> links = new ArrayList<>();
    for (FlowEntry hop = own.get(flow.ingress());
        hop != null && hop.state() == FlowState.ADDED && links.size() < own.size(); ) {
      Optional<Link> link = linkOf(hop.rule());
      if (link.isEmpty()) {
        Path path = new Path(flow.ingress(), exitOf(hop.rule()), links);
        return Optional.of(new Route(path, own.get(flow.ingress()).rule().purpose().text()));
      }
      links.add(link.get());
      hop = own.get(link.get().to());
    }
    return Optional.empty();
  }

  /** Returns the rules to add now: for each route, the last one that is not in place. */
  List<FlowRule> next(Map<Match, Route> routes) {
    List<FlowRule> next = new ArrayList<>();
    routes.forEach((headers, route) ->
        rulesFor(headers, route).stream()
            .filter(rule -> stateOf(rule).filter(FlowState.ADDED::equals).isEmpty())
            .reduce((_, later) -> later)
            .filter(rule -> stateOf(rule).isEmpty()) // Otherwise, it waits for its switch.
            .ifPresent(next::add));
    return next;
  }

  /** Returns the rules that belong to no route, and that no other rule leads to. */
  List<FlowKey> unused(Map<Match, Route> routes) {
    List<FlowKey> unused = new ArrayList<>();
    rules.forEach((headers, own) -> {
      Set<ConnectPoint> used = new HashSet<>();
      Optional.ofNullable(routes.get(headers))
          .ifPresent(route -> route.entrances().forEach(used::add));
      own.values().forEach(entry -> linkOf(entry.rule()).ifPresent(link -> used.add(link.to())));
      own.forEach((entrance, entry) -> {
        if (!used.contains(entrance) && entry.state() != FlowState.PENDING_REMOVE) {
          unused.add(entry.rule().key());
        }
      });
    });
    return unused;
  }

  /** The rules use the detours of the app "forwarding". */
  private List<FlowRule> rulesFor(Match headers, Route route) {
    List<ConnectPoint> entrances = route.entrances().toList();
    List<FlowRule> hops = new ArrayList<>();
    for (int i = 0; i < entrances.size(); i++) {
      ConnectPoint exit =
          i < route.path.links().size() ? route.path.links().get(i).from() : route.path.to();
      hops.add(
          LargeFlow.ruleAt(entrances.get(i), headers)
              .actions(
                  protectedPorts.get().contains(exit)
                      ? ProtectedPorts.output(exit.port())
                      : new Action.Output(exit.port()))
              .purpose(i == 0 ? route.reason : "path of a large flow")
              .build());
    }
    return hops;
  }

  /** Returns the state of a rule, if it is stored like this and is not being removed. */
  private Optional<FlowState> stateOf(FlowRule rule) {
    return Optional.ofNullable(rules.get(LargeFlow.headersOf(rule)))
        .map(own -> own.get(LargeFlow.entranceOf(rule)))
        .filter(entry ->
            entry.rule().actions().equals(rule.actions())
                && entry.rule().purpose().equals(rule.purpose()))
        .map(FlowEntry::state)
        .filter(state -> state != FlowState.PENDING_REMOVE);
  }

  private static ConnectPoint exitOf(FlowRule rule) {
    return new ConnectPoint(
        rule.dpid(),
        rule.actions().getFirst() instanceof Action.ToGroup group
            ? ProtectedPorts.portOf(group.group()).orElseThrow()
            : ((Action.Output) rule.actions().getFirst()).port());
  }

  /** A failed link counts too, because its detour may carry the flow. */
  private Optional<Link> linkOf(FlowRule rule) {
    return Stream.concat(
            topology.linksFrom(rule.dpid()).stream(),
            topology.failedLinksFrom(rule.dpid()).stream())
        .filter(link -> link.from().equals(exitOf(rule)))
        .findFirst();
  }
}
