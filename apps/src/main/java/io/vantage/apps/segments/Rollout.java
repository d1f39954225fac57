package io.vantage.apps.segments;

import com.google.common.collect.Streams;
import io.vantage.apps.facts.SegmentVlan;
import io.vantage.apps.facts.VlanChange;
import io.vantage.apps.segments.DesiredMembership.Trunk;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.layout.Stage;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plans a change of the {@linkplain Segment segments} (virtual layer-2 networks) in phases. Two
 * hosts that share a segment both before and after the change can always reach each other during
 * it. Two hosts that are isolated both before and after the change stay isolated during it. A phase
 * begins when all switches have confirmed the previous phase, and the frames sent in that phase
 * have left the network.
 *
 * <p>A port or host moves to its new VLAN as in a two-phase update (Reitblatt et al., SIGCOMM
 * 2012). First it also receives its new VLAN, then it sends in the new VLAN, and finally it stops
 * receiving the old one. This is unsafe if a VLAN gains and loses members at once, for example when
 * two segments swap their IDs. So members that would join such a VLAN first move to a spare VLAN,
 * and wait there until the others have left.
 *
 * @param via the intermediate membership, in which those members are in their spare VLANs
 */
record Rollout(DesiredMembership from, DesiredMembership via, DesiredMembership to) {
  private record Move(int from, int to) {}

  /** Plans a change, based on the current locations of the hosts. */
  static Rollout plan(DesiredMembership last, DesiredMembership to, Topology topology) {
    DesiredMembership from = last.withRefsOf(to, topology);
    Membership before = from.resolve(topology);
    Membership after = to.resolve(topology);
    Map<PortRef, Move> ports = new TreeMap<>();
    Stream.of(from, to)
        .flatMap(members -> members.ports().keySet().stream())
        .forEach(port -> ports.put(port, new Move(from.vlanOf(port), to.vlanOf(port))));
    Map<MacAddress, ConnectPoint> locations = new HashMap<>();
    topology.hosts().forEach(host -> locations.put(host.mac(), host.location()));
    Function<MacAddress, ConnectPoint> locationOf =
        host -> locations.getOrDefault(host, ConnectPoint.NOWHERE);
    Map<MacAddress, Move> hosts = new TreeMap<>();
    Stream.of(from, to)
        .flatMap(members -> members.hosts().keySet().stream())
        .forEach(host -> {
          ConnectPoint location = locationOf.apply(host);
          hosts.put(host, new Move(before.vlanOf(host, location), after.vlanOf(host, location)));
        });

    Set<Integer> vlansLosingMembers = new HashSet<>();
    Stream.concat(ports.values().stream(), hosts.values().stream())
        .filter(move -> move.from != move.to)
        .forEach(move -> vlansLosingMembers.add(move.from));
    from.trunks().stream()
        .filter(trunk -> !to.trunks().contains(trunk))
        .forEach(trunk -> vlansLosingMembers.add(trunk.vlan()));

    Set<Integer> used = new HashSet<>(from.vlans());
    used.addAll(to.vlans());
    topology.hosts().forEach(host -> used.add(host.vlan()));
    Iterator<Integer> spareVlans =
        IntStream.iterate(Segment.MAX_VLAN, vlan -> vlan > 0, vlan -> vlan - 1)
            .filter(vlan -> !used.contains(vlan))
            .iterator();
    Map<Move, Integer> viaVlans = new HashMap<>();
    Function<Move, Integer> viaVlan =
        move ->
            move.from != move.to && vlansLosingMembers.contains(move.to) && spareVlans.hasNext()
                ? spareVlans.next()
                : move.to;

    DesiredMembership via = DesiredMembership.empty();
    ports.forEach((port, move) -> via.ports().put(port, viaVlans.computeIfAbsent(move, viaVlan)));
    hosts.forEach((host, move) -> via.hosts().put(host, viaVlans.computeIfAbsent(move, viaVlan)));
    via.ports().values().removeIf(vlan -> vlan == 0);
    Membership between = via.resolve(topology);
    // A host that is no longer listed by its MAC address gets the VLAN of its port.
    via.hosts()
        .entrySet()
        .removeIf(host ->
            !to.hosts().containsKey(host.getKey())
                && host.getValue() == between.vlanOf(locationOf.apply(host.getKey())));
    to.trunks().stream()
        .filter(
            trunk -> from.trunks().contains(trunk) || !vlansLosingMembers.contains(trunk.vlan()))
        .forEach(via.trunks()::add);
    return new Rollout(from, via, to);
  }

  /**
   * Returns the phases, in order, including the unchanged state at the start and the final state.
   */
  List<DesiredPhase> phases() {
    SortedSet<Integer> reserved = from.vlans();
    reserved.addAll(via.vlans());
    reserved.addAll(to.vlans());
    // Ports outside segments carry all VLANs that no segment has, as trunks do.
    DesiredMembership first = from.withTrunks(implicitTrunks(to, from));
    DesiredMembership middle = via.withTrunks(implicitTrunks(from, to));
    DesiredMembership last = to.withTrunks(implicitTrunks(from, to));
    List<DesiredPhase> phases = new ArrayList<>(List.of(DesiredPhase.steady(from)));
    Consumer<DesiredPhase> add =
        phase -> {
          if (!phase.equals(phases.getLast())) {
            phases.add(phase);
          }
        };
    add.accept(new DesiredPhase(first, first, reserved));
    add.accept(new DesiredPhase(first, middle, reserved));
    add.accept(new DesiredPhase(middle, first, reserved));
    add.accept(new DesiredPhase(middle, last, reserved));
    add.accept(new DesiredPhase(last, middle, reserved));
    add.accept(new DesiredPhase(last, last, reserved));
    add.accept(DesiredPhase.steady(to));
    return phases;
  }

  /**
   * Returns the trunks of {@code trunked} that also carry their VLAN in {@code other}, although
   * {@code other} does not list them. That is the case if neither the port nor the VLAN belongs to
   * a segment in {@code other}.
   */
  private static Stream<Trunk> implicitTrunks(DesiredMembership trunked, DesiredMembership other) {
    Set<Integer> owned = other.vlans();
    return trunked.trunks().stream()
        .filter(trunk -> !owned.contains(trunk.vlan()) && other.vlanOf(trunk.port()) == 0);
  }

  String text() {
    return String.join("\n", from.text(), via.text(), to.text());
  }

  /** Reads the result of {@link #text}. */
  static Rollout read(String text) {
    List<DesiredMembership> all =
        Stream.of(text.split("\n", -1)).map(DesiredMembership::read).toList();
    return new Rollout(all.get(0), all.get(1), all.get(2));
  }

  /** Returns the facts that hold during this rollout, or after it. */
  Stream<Record> facts(boolean isDone, Topology topology) {
    Stream<Record> vlans =
        (isDone ? Stream.of(to) : Stream.of(from, via, to))
            .flatMap(members -> members.vlans().stream())
            .map(vlan ->
                new SegmentVlan(
                    vlan,
                    to.trunks().stream()
                        .filter(trunk -> trunk.vlan() == vlan)
                        .flatMap(trunk -> trunk.port().resolve(topology).stream())
                        .collect(Collectors.toSet())));
    Stream<Record> denials =
        to.vlans().isEmpty() && isDone
            ? Stream.empty()
            : Stream.of(new ClosedSwitch.Denials(Stage.SEGMENTS));
    return Streams.concat(isDone ? Stream.empty() : Stream.of(new VlanChange()), vlans, denials);
  }
}
