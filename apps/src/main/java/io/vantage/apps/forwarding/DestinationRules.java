package io.vantage.apps.forwarding;

import com.google.common.collect.Lists;
import io.vantage.apps.forwarding.protection.Protection;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Builds the rule with which a switch forwards towards a host.
 *
 * <p>A broken path is replaced at once. A path that still works, perhaps by a detour, is replaced
 * only after the switches on the new path have their final rules, as in ordered FIB updates (RFC
 * 6976). Otherwise a switch could send packets to a neighbour that still sends them back.
 */
final class DestinationRules {
  /** The time that packets on an old path get to arrive before the next switch changes. */
  private static final Duration DRAIN_TIME = Duration.ofMillis(250);

  private static final int MAX_DRAINING = 65_536;
  private static final Predicate<FlowEntry> IS_CONFIRMED = entry -> !entry.isPending();

  volatile boolean multipath;
  final Guards guards;
  final UnicastFloods floods;

  private final AppContext context;
  private final Protection protection;
  private final BiConsumer<DatapathId, HostKey> retry;
  private final ExpiringSet<HostKey> draining;
  private volatile long linksChangedNanos;

  /**
   * Creates the builder.
   *
   * @param retry gets a rule that keeps its old path for now, and must be built again soon
   */
  DestinationRules(
      AppContext context,
      RuleDemand demand,
      Protection protection,
      BiConsumer<DatapathId, HostKey> retry) {
    this.context = context;
    this.retry = retry;
    this.protection = protection;
    this.floods = new UnicastFloods(context, demand);
    this.draining = new ExpiringSet<>(MAX_DRAINING, DRAIN_TIME, context::nanoTime);
    this.linksChangedNanos = context.nanoTime();
    this.guards = new Guards(context);
    context.onEvent(
        (partition, index, event) ->
            context
                .rules()
                .changedBy(event)
                .flatMap(entry -> ForwardingLayout.destinationOf(entry.rule()))
                .ifPresent(draining::renew));
  }

  /** Notes a change of links, to which the policies need a moment to adapt too. Thread-safe. */
  void linksChanged() {
    linksChangedNanos = context.nanoTime();
  }

  /**
   * Returns the final output ports of a switch towards a host, which are none if there is no path.
   * Thread-safe.
   */
  List<Integer> ports(SwitchInfo sw, Host host, ForwardingGraph graph) {
    if (!context.network().topology().isUp(host.location())) {
      return List.of();
    }
    List<Integer> all = graph.ports(sw.id(), host.location());
    return all.isEmpty() || (multipath && sw.hasOvsExtensions()) ? all : all.subList(0, 1);
  }

  /** Returns the output ports for a switch that has no rule towards a host yet. Thread-safe. */
  List<Integer> firstPorts(SwitchInfo sw, Host host, ForwardingGraph graph) {
    return safePorts(sw, host, graph, IS_CONFIRMED);
  }

  private List<Integer> safePorts(
      SwitchInfo sw, Host host, ForwardingGraph graph, Predicate<FlowEntry> counts) {
    List<Integer> shortest = ports(sw, host, graph);
    List<Integer> onTree =
        !shortest.isEmpty() && floods.existFor(host, graph, counts)
            ? graph.portsOnTree(sw.id(), host.location())
            : List.of();
    return onTree.isEmpty() ? shortest : onTree;
  }

  /**
   * Each switch seeds its hash differently, or a connection would make the same choice everywhere.
   */
  static Action output(DatapathId dpid, List<Integer> ports) {
    return ports.size() == 1
        ? new Action.Output(ports.get(0))
        : new Action.Bundle(Long.hashCode(dpid.value()) & 0xffff, ports);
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

  /** Returns the rule that a switch should have now. */
  Optional<FlowRule.Builder> of(SwitchInfo sw, Host host, ForwardingGraph graph) {
    HostKey key = HostKey.of(host);
    List<Integer> shortest = ports(sw, host, graph);
    if (shortest.isEmpty()) {
      return withoutPath(sw, key, graph);
    }
    if (guards.packets(sw.id(), host).isPresent() && !guards.isInPlace(host)) {
      return Optional.of(placeholder(sw, key));
    }
    List<Integer> ports =
        stored(sw, host)
            .map(ForwardingLayout::portsOf)
            .map(old -> old.containsAll(shortest) ? shortest : nextPorts(sw, host, graph, old))
            .orElseGet(() -> firstPorts(sw, host, graph));
    if (!ports.equals(shortest)) {
      retry.accept(sw.id(), key);
    }
    return Optional.of(
        ForwardingLayout.ruleTo(sw, key)
            .purpose(Purpose.internal("path to " + host.mac()))
            .actions(
                ports.size() == 1
                    ? protection.output(sw.id(), ports.get(0))
                    : output(sw.id(), ports)));
  }

  private List<Integer> nextPorts(
      SwitchInfo sw, Host host, ForwardingGraph graph, List<Integer> old) {
    if (!delivers(sw.id(), old, host, graph, any -> true)) {
      return safePorts(sw, host, graph, any -> true);
    }
    List<Integer> shortest = ports(sw, host, graph);
    boolean isReady =
        hasDrained(HostKey.of(host))
            && delivers(sw.id(), shortest, host, graph, next -> isFinal(next, host, graph))
            && !floods.existFor(host, graph, IS_CONFIRMED);
    return isReady ? shortest : old;
  }

  /**
   * Returns the rule that a switch needs for a moment after a host has gone or become unreachable.
   */
  Optional<FlowRule.Builder> withoutPath(SwitchInfo sw, HostKey host, ForwardingGraph graph) {
    if (ForwardingLayout.storedRuleTo(context.rules(), sw, host).isEmpty()
        || floods.areSafeFor(host, sw, graph)) {
      return Optional.empty();
    }
    retry.accept(sw.id(), host);
    return Optional.of(placeholder(sw, host));
  }

  /** Keeps a switch from flooding the frames for a host. */
  private static FlowRule.Builder placeholder(SwitchInfo sw, HostKey host) {
    return ForwardingLayout.ruleTo(sw, host)
        .purpose(Purpose.internal("changing path to " + host.mac()))
        .output(PortNumbers.CONTROLLER);
  }

  private boolean hasDrained(HostKey host) {
    return !draining.contains(host)
        && context.nanoTime() - linksChangedNanos >= DRAIN_TIME.toNanos();
  }

  private boolean isFinal(SwitchInfo sw, Host host, ForwardingGraph graph) {
    return !sw.connected()
        || stored(sw, host)
            .map(
                entry ->
                    !entry.isPending()
                        && ports(sw, host, graph).containsAll(ForwardingLayout.portsOf(entry)))
            .orElse(true);
  }

  /**
   * Follows the stored rules from some ports, and returns whether all branches reach the host over
   * switches that meet a condition. The controller stands in for a missing rule.
   */
  private boolean delivers(
      DatapathId start,
      List<Integer> ports,
      Host host,
      ForwardingGraph graph,
      Predicate<SwitchInfo> condition) {
    List<ConnectPoint> exits = graph.exits(host.location());
    Set<DatapathId> visited = new HashSet<>();
    Set<ConnectPoint> outputs =
        new HashSet<>(Lists.transform(ports, port -> new ConnectPoint(start, port)));
    // A walk with more steps than switches has found a loop.
    for (int steps = 0; steps <= visited.size(); steps++) {
      exits.forEach(outputs::remove);
      // Beyond an unmanaged switch, the way does not depend on the port that leads there.
      outputs.removeIf(
          port ->
              graph.tree.shared.contains(port)
                  && graph.ports(port.dpid(), host.location()).contains(port.port()));
      if (outputs.isEmpty()) {
        return !ports.isEmpty();
      }
      Set<ConnectPoint> next = new HashSet<>();
      for (ConnectPoint output : outputs) {
        Optional<SwitchInfo> neighbour =
            graph.neighbours(output).stream()
                .findFirst()
                .or(() -> protection.bypass(output, host.vlan()))
                .map(graph.topology.switches()::get)
                .filter(condition);
        List<Integer> onward =
            neighbour
                .map(
                    sw ->
                        stored(sw, host)
                            .map(ForwardingLayout::portsOf)
                            .orElseGet(() -> ports(sw, host, graph)))
                .orElse(List.of());
        if (onward.isEmpty() || neighbour.get().id().equals(start)) {
          return false;
        }
        visited.add(neighbour.get().id());
        onward.forEach(port -> next.add(new ConnectPoint(neighbour.get().id(), port)));
      }
      outputs = next;
    }
    return false;
  }

  private Optional<FlowEntry> stored(SwitchInfo sw, Host host) {
    return ForwardingLayout.storedRuleTo(context.rules(), sw, HostKey.of(host));
  }
}
