package io.vantage.apps.forwarding.plan;

import static io.vantage.kit.Fabric.at;

import com.google.common.collect.Collections2;
import com.google.common.collect.ContiguousSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.protection.Cables;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.network.TestNetwork;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.SwitchState;
import io.vantage.network.topology.Topology;
import io.vantage.network.topology.TopologyDraft;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A network of a few switches with one known host. Each switch has an edge port, and the port for
 * the link with the index i has the number i + 2 at both ends.
 */
record SmallNetwork(int size, List<Link> cables, Host host) {
  static final int EDGE_PORT = 1;

  /** What the controller knows about one cable. */
  enum Knowledge {
    WORKING,
    ONE_PORT_DOWN,
    BOTH_PORTS_DOWN,
    SILENT,
    ONE_WAY
  }

  /** Returns all connected networks with numbered switches, and the host at each of them. */
  static Stream<SmallNetwork> all(int size, int maxDoubledLinks) {
    List<Set<Integer>> pairs =
        List.copyOf(Sets.combinations(ContiguousSet.closed(1, size), /* size= */ 2));
    return Lists.cartesianProduct(Collections.nCopies(pairs.size(), List.of(0, 1, 2))).stream()
        .filter(counts -> Collections.frequency(counts, 2) <= maxDoubledLinks)
        .map(chosen -> cables(pairs, chosen))
        .flatMap(cables ->
            IntStream.rangeClosed(1, size)
                .mapToObj(sw ->
                    new SmallNetwork(
                        size,
                        cables,
                        new Host(new MacAddress(2), 0, Set.of(), at(sw, EDGE_PORT), 0))))
        .filter(SmallNetwork::isConnected);
  }

  private static List<Link> cables(List<Set<Integer>> pairs, List<Integer> counts) {
    List<Link> cables = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i++) {
      for (int copy = 0; copy < counts.get(i); copy++) {
        int port = cables.size() + 2;
        cables.add(
            new Link(
                at(Collections.min(pairs.get(i)), port), at(Collections.max(pairs.get(i)), port)));
      }
    }
    return cables;
  }

  private boolean isConnected() {
    if (cables.isEmpty()) {
      return false;
    }
    Topology whole = topology(cables.get(0), Knowledge.WORKING);
    return whole.switches().keySet().stream()
        .allMatch(dpid -> whole.areJoined(dpid, host.location().dpid()));
  }

  /** Is true for one of the networks that differ only in their numbering, which a hash chooses. */
  boolean standsForItsShape() {
    List<Integer> numbers = ContiguousSet.closed(1, size).asList();
    long own = hash(numbers);
    return Collections2.permutations(numbers).stream().allMatch(other -> hash(other) >= own);
  }

  private long hash(List<Integer> numbers) {
    Function<ConnectPoint, Integer> number = port -> numbers.get((int) port.dpid().value() - 1);
    List<Integer> pairs =
        cables.stream()
            .map(cable -> 1 << number.apply(cable.from()) | 1 << number.apply(cable.to()))
            .sorted()
            .toList();
    return Hashing.murmur3_128()
        .hashUnencodedChars(pairs + " " + number.apply(host.location()))
        .asLong();
  }

  /** Returns the other end of a cable, whether or not that works. */
  ConnectPoint peer(ConnectPoint port) {
    Link cable = cables.get(port.port() - 2);
    return cable.from().equals(port) ? cable.to() : cable.from();
  }

  Topology topology(Link changed, Knowledge knowledge) {
    Set<ConnectPoint> down =
        switch (knowledge) {
          case ONE_PORT_DOWN -> Set.of(changed.from());
          case BOTH_PORTS_DOWN -> Set.of(changed.from(), changed.to());
          default -> Set.of();
        };
    SortedSet<Link> links = new TreeSet<>();
    cables.forEach(cable -> Collections.addAll(links, cable, cable.reversed()));
    List<ConnectPoint> linkPorts = links.stream().map(Link::from).toList();
    if (knowledge != Knowledge.WORKING) {
      links.remove(changed);
    }
    if (knowledge != Knowledge.WORKING && knowledge != Knowledge.ONE_WAY) {
      links.remove(changed.reversed());
    }
    TopologyDraft draft = new TopologyDraft();
    for (int number = 1; number <= size; number++) {
      DatapathId dpid = new DatapathId(number);
      SortedMap<ConnectPoint, Port> ports = new TreeMap<>();
      Stream.concat(Stream.of(at(number, EDGE_PORT)), linkPorts.stream())
          .filter(port -> port.dpid().equals(dpid))
          .forEach(
              port -> ports.put(port, TestNetwork.port(dpid, port.port(), !down.contains(port))));
      SwitchDescription description = new SwitchDescription("", "Open vSwitch", "", "", "");
      draft.set(
          dpid,
          Optional.of(
              new SwitchState(
                  new SwitchInfo(dpid, OpenFlowVersion.OF_1_3, description, 254, true),
                  ImmutableSortedMap.copyOf(ports),
                  ImmutableSortedSet.copyOf(
                      Sets.filter(links, link -> link.from().dpid().equals(dpid))))));
    }
    cables.forEach(cable -> draft.setKnown(cable, true));
    draft.set(HostKey.of(host), List.of(host));
    return draft.build(0);
  }

  /** Returns the best detour around each cable of the intact network. */
  Set<Detour> detours() {
    Topology whole = topology(cables.get(0), Knowledge.WORKING);
    Cables all = new Cables(whole, Set.of());
    return cables.stream()
        .map(cable ->
            new Detour(
                cable.from().port(), cable, all.pathAround(cable, List.copyOf(whole.links()))))
        .filter(detour -> !detour.path().isEmpty())
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return cables.stream()
            .map(cable -> cable.from().dpid().value() + "-" + cable.to().dpid().value())
            .collect(Collectors.joining(" "))
        + ", host at "
        + host.location().dpid().value();
  }
}
