package io.vantage.apps.verification;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.facts.Gateway;
import io.vantage.apps.facts.SegmentVlan;
import io.vantage.apps.facts.ServiceAddress;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Port;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Egress;
import io.vantage.network.FactStore;
import io.vantage.network.NetworkView;
import io.vantage.network.UserTables;
import io.vantage.network.topology.Topology;
import io.vantage.path.Paths;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Traces frames through the rules and groups of the switches, without sending any. If no rule
 * forwards a frame, it takes the shortest path to its receiver, as it would with a forwarding app.
 * Meters and mirrors are ignored. All that it knows about apps comes from their facts, and from the
 * purposes of their rules. An instance works on one snapshot of the topology, and is not
 * thread-safe.
 */
public final class PacketTracer {

  private static final int MAX_TRACES = 512;

  final Topology topology;
  final NetworkView view;
  final Set<Gateway> gateways;
  final Set<ServiceAddress> services;
  private final Set<SegmentVlan> segments;
  final Paths paths;
  final boolean hasForwardingApp;
  private final BiFunction<DatapathId, Egress, Stream<FlowRule>> rules;
  private final Map<DatapathId, RuleTables> switches = new HashMap<>();

  /** The apps that have crashed, so that the packets for their handlers are dropped. */
  Set<String> crashed = Set.of();

  private PacketTracer(
      NetworkView view,
      Topology topology,
      boolean hasForwardingApp,
      BiFunction<DatapathId, Egress, Stream<FlowRule>> rules) {
    this.view = view;
    this.topology = topology;
    this.paths = new Paths(() -> topology);
    this.hasForwardingApp = hasForwardingApp;
    this.rules = rules;
    this.gateways = FactStore.read(view, Gateway.class).keySet();
    this.services = FactStore.read(view, ServiceAddress.class).keySet();
    this.segments = FactStore.read(view, SegmentVlan.class).keySet();
  }

  /**
   * Returns a tracer for all desired rules.
   *
   * @param hasForwardingApp whether an app forwards the packets that reach the controller
   */
  public static PacketTracer ofDesiredRules(NetworkView view, boolean hasForwardingApp) {
    return new PacketTracer(
        view, view.topology(), hasForwardingApp, (dpid, egress) -> desired(view, dpid, egress));
  }

  /** Returns a tracer for the rules that were read from the switches, with the desired groups. */
  public static PacketTracer ofSwitches(
      NetworkView view, boolean hasForwardingApp, Function<DatapathId, Stream<FlowRule>> found) {
    return new PacketTracer(
        view, view.topology(), hasForwardingApp, (dpid, egress) -> found.apply(dpid));
  }

  /**
   * Returns a tracer for the same rules, just after the link at a port has gone down.
   *
   * @throws IllegalArgumentException if the port has no link
   */
  public PacketTracer withLinkDown(ConnectPoint end) {
    checkArgument(
        topology.hasLinkFrom(end),
        "port %s has no link to another switch (see 'vantage link list')",
        end);
    Set<ConnectPoint> ends = topology.portAndNeighbours(end);
    SortedMap<ConnectPoint, Port> ports = new TreeMap<>(topology.ports());
    ends.forEach(each -> ports.put(each, ports.get(each).withUp(false)));
    return new PacketTracer(
            view,
            new Topology(
                    topology.version(),
                    topology.switches(),
                    ports,
                    topology.links(),
                    topology.hosts())
                .filterLinks(link -> !ends.contains(link.from())),
            hasForwardingApp,
            rules)
        .withCrashed(crashed);
  }

  /** Tells this tracer which of the apps that fail closed do not run, and returns it. */
  public PacketTracer withCrashed(Set<String> apps) {
    crashed = Set.copyOf(apps);
    return this;
  }

  private static Stream<FlowRule> desired(NetworkView view, DatapathId dpid, Egress egress) {
    return UserTables.of(view, dpid).all(view).stream()
        .filter(entry -> entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
        .map(entry -> egress.apply(entry.rule()));
  }

  /**
   * Follows a packet through the tables of one switch.
   *
   * @param packet the packet with its ingress port
   */
  public SwitchTrace inSwitch(DatapathId dpid, PacketFields packet) {
    return SwitchTrace.of(this, dpid, tablesOf(dpid), packet);
  }

  RuleTables tablesOf(DatapathId dpid) {
    return switches.computeIfAbsent(
        dpid, id -> new RuleTables(view, id, egress -> rules.apply(id, egress)));
  }

  /**
   * Returns the gateway to which a host sends a packet, if the target is the gateway or lies behind
   * it.
   */
  Optional<Gateway> gatewayBetween(InetAddress source, InetAddress target) {
    return gateways.stream()
        .filter(gateway -> gateway.subnet().contains(source) && !target.isLinkLocalAddress())
        .filter(gateway -> !gateway.subnet().contains(target) || gateway.address().equals(target))
        .findFirst();
  }

  /**
   * Follows an untagged frame from a host, once for each combination of buckets that the select
   * groups on its way can choose.
   *
   * @param sender the host's entries in the topology, one per VLAN. Some may be out of date
   */
  List<Trace> send(List<Host> sender, byte[] untagged, boolean isReply) {
    Host latest = latest(sender);
    if (!topology.isUp(latest.location())) {
      return List.of(Trace.unknown("the sender's port " + latest.location() + " is down"));
    }
    byte[] frame = frameAsSentBy(sender, untagged);
    List<Trace> traces = new ArrayList<>();
    Deque<List<Integer>> untried = new ArrayDeque<>(List.of(List.of()));
    while (!untried.isEmpty() && traces.size() < MAX_TRACES) {
      List<Integer> choices = untried.remove();
      Traversal traversal = new Traversal(this, frame, isReply, choices);
      Trace trace = traversal.from(latest.location());
      if (traversal.hasSkippedFlood && trace.outcome() != Trace.Outcome.ALLOWED) {
        // A rule may still deliver another copy of the flood.
        Traversal flood = new Traversal(this, frame, isReply, choices);
        flood.followsFloods = true;
        Trace ofCopy = flood.from(latest.location());
        trace = ofCopy.outcome() == Trace.Outcome.ALLOWED ? ofCopy : trace;
      }
      traces.add(trace);
      untried.addAll(traversal.alternatives);
    }
    return traces;
  }

  static Host latest(List<Host> entries) {
    return Collections.max(entries, Comparator.comparingLong(Host::sinceMillis));
  }

  /**
   * Returns the frame as the host sends it. It has the host's VLAN tag, unless the host sends
   * untagged frames and its switch adds the tag.
   */
  byte[] frameAsSentBy(List<Host> entries, byte[] untagged) {
    if (entries.stream().anyMatch(entry -> entry.vlan() == 0)) {
      return untagged;
    }
    Host host = latest(entries);
    return segments.stream()
            .anyMatch(segment ->
                segment.vlan() == host.vlan() && !segment.trunks().contains(host.location()))
        ? untagged
        : new PacketFields(0, 0, untagged).with(Field.VLAN_VID.is(host.vlan())).frame();
  }
}
