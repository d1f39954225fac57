package io.vantage.apps.forwarding;

import com.google.common.collect.Lists;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Builds the rule with which a switch forwards towards a host.
 *
 * <p>A broken path is replaced at once. A path that still works is replaced only after the switches
 * on the new path have their final rules, as in ordered FIB updates (RFC 6976). Otherwise a switch
 * could send packets to a neighbour that still sends them back.
 */
final class DestinationRules {
  /** The time that packets on an old path get to arrive before the next switch changes. */
  private static final Duration DRAIN_TIME = Duration.ofMillis(250);

  private static final int MAX_DRAINING = 65_536;

  volatile boolean multipath;
  final Guards guards;

  private final AppContext context;
  private final BiConsumer<DatapathId, HostKey> retry;
  private final ExpiringSet<HostKey> draining;
  private volatile long linksChangedNanos;

  /**
   * Creates the builder.
   *
   * @param retry gets a rule that keeps its old path for now, and must be built again soon
   */
  DestinationRules(AppContext context, BiConsumer<DatapathId, HostKey> retry) {
    this.context = context;
    this.retry = retry;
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
            Field.ETH_DST.parse("00:00:00:00:00:00/01:00:00:00:00:00"),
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

  /** Returns the rule that a switch should have now, if there is a path. */
  Optional<FlowRule.Builder> of(SwitchInfo sw, Host host, ForwardingGraph graph) {
    HostKey key = HostKey.of(host);
    List<Integer> ports = ports(sw, host, graph);
    if (ports.isEmpty() || (guards.packets(sw.id(), host).isPresent() && !guards.isInPlace(host))) {
      return Optional.empty();
    }
    List<Integer> old = stored(sw, host).map(DestinationRules::portsOf).orElse(ports);
    if (!old.containsAll(ports)
        && delivers(sw.id(), old, host, graph, any -> true)
        && !(hasDrained(key)
            && delivers(sw.id(), ports, host, graph, next -> isFinal(next, host, graph)))) {
      retry.accept(sw.id(), key);
      ports = old;
    }
    return Optional.of(
        ForwardingLayout.ruleTo(sw, key)
            .purpose(Purpose.internal("path to " + host.mac()))
            .actions(output(sw.id(), ports)));
  }

  private boolean hasDrained(HostKey host) {
    return !draining.contains(host)
        && context.nanoTime() - linksChangedNanos >= DRAIN_TIME.toNanos();
  }

  private boolean isFinal(SwitchInfo sw, Host host, ForwardingGraph graph) {
    return !sw.connected()
        || stored(sw, host)
            .map(entry -> !entry.isPending() && ports(sw, host, graph).containsAll(portsOf(entry)))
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
                .map(graph.topology.switches()::get)
                .filter(condition);
        List<Integer> onward =
            neighbour
                .map(
                    sw ->
                        stored(sw, host)
                            .map(DestinationRules::portsOf)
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

  private static List<Integer> portsOf(FlowEntry entry) {
    List<Integer> ports = new ArrayList<>();
    for (Action action : entry.rule().actions()) {
      if (action instanceof Action.Bundle bundle) {
        ports.addAll(bundle.members());
      } else if (action instanceof Action.Output output) {
        ports.add(output.port());
      }
    }
    return ports;
  }
}
