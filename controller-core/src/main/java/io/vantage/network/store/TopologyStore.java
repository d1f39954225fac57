package io.vantage.network.store;

import static com.google.common.collect.Sets.difference;
import static com.google.common.collect.Sets.union;
import static io.vantage.network.CommandRejectedException.rejectUnless;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkEvent.PortChanged;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.SwitchState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Stores the switches, ports, links and hosts of one partition. Only the apply thread writes, and
 * any thread may read. An invalid command is rejected before anything is changed.
 */
final class TopologyStore {
  private static final long NO_GENERATION = -1;

  final Map<DatapathId, SwitchState> switches = new ConcurrentHashMap<>();

  /** The offset that is added to the Raft term to form each switch's OpenFlow generation ID. */
  final Map<DatapathId, Long> generationOffsets = new ConcurrentHashMap<>();

  /** The entries of each host, the latest first. A switch has at most one of them. */
  private final ConcurrentSkipListMap<HostKey, List<Host>> hosts = new ConcurrentSkipListMap<>();

  private final Map<DatapathId, Set<HostKey>> hostsBySwitch = new ConcurrentHashMap<>();
  private final SwitchCopies changes;
  private final Consumer<NetworkEvent> events;

  TopologyStore(SwitchCopies changes, Consumer<NetworkEvent> events) {
    this.changes = changes;
    this.events = events;
  }

  /** Returns the hosts by MAC address, then VLAN. */
  Collection<Host> hosts() {
    return hosts.values().stream().flatMap(List::stream).toList();
  }

  /** Returns the hosts at a switch, by MAC address, then VLAN. */
  List<Host> hostsAt(DatapathId dpid) {
    return hostsBySwitch.getOrDefault(dpid, Set.of()).stream()
        .sorted()
        .flatMap(key -> hostAt(dpid, key).stream())
        .toList();
  }

  /** Returns the entries of a host, the latest first. */
  List<Host> host(HostKey key) {
    return hosts.getOrDefault(key, List.of());
  }

  private Optional<Host> hostAt(DatapathId dpid, HostKey key) {
    return host(key).stream().filter(host -> host.location().dpid().equals(dpid)).findFirst();
  }

  /** Returns a collection with the switch, or an empty one. */
  Collection<SwitchState> switchStates(DatapathId id) {
    SwitchState state = switches.get(id);
    return state == null ? List.of() : List.of(state);
  }

  boolean knows(DatapathId dpid) {
    return switches.containsKey(dpid);
  }

  /** Returns whether this partition stores anything about the switch. */
  boolean hasStateOf(DatapathId dpid) {
    return switches.containsKey(dpid) || generationOffsets.containsKey(dpid);
  }

  void connect(SwitchInfo described, Collection<Port> reported) {
    TreeMap<ConnectPoint, Port> ports = new TreeMap<>();
    for (Port port : reported) {
      ConnectPoint location = port.connectPoint();
      boolean belongsToSwitch = port.dpid().equals(described.id());
      rejectUnless(
          belongsToSwitch, "port %s does not belong to switch %s", location, described.id());
      ports.put(location, port);
    }
    SwitchState emptyState =
        new SwitchState(
            described.withConnected(false), ImmutableSortedMap.of(), ImmutableSortedSet.of());
    SwitchState old = switches.getOrDefault(described.id(), emptyState);
    if (reported.isEmpty()) {
      ports.putAll(old.ports());
    }
    Set<ConnectPoint> locations = union(old.ports().keySet(), ports.keySet());
    replace(old, described.withConnected(true), ports, old.links(), locations);
  }

  void declare(SwitchInfo described) {
    if (!knows(described.id())) {
      SwitchInfo sw = described.withConnected(false);
      restore(new SwitchState(sw, ImmutableSortedMap.of(), ImmutableSortedSet.of()));
      changes.changed(sw.id());
      events.accept(new NetworkEvent.SwitchChanged(Change.PUT, sw));
    }
  }

  /** Returns a switch, or rejects the command with the given reason if the switch is unknown. */
  private SwitchState requireSwitch(DatapathId id, String reason, Object... arguments) {
    SwitchState known = switches.get(id);
    rejectUnless(known != null, reason, arguments);
    return known;
  }

  void disconnect(DatapathId id) {
    SwitchState old = requireSwitch(id, "disconnection of unknown switch %s", id);
    replace(old, old.sw().withConnected(false), old.ports(), old.links(), Set.of());
  }

  void remove(DatapathId id) {
    SwitchState old = switches.get(id);
    if (old == null) {
      return;
    }
    rejectUnless(!old.sw().connected(), "switch %s is connected and cannot be removed", id);
    switches.remove(id);
    changes.changed(id);
    old.links().forEach(link -> events.accept(new NetworkEvent.LinkChanged(Change.REMOVED, link)));
    hostsAt(id).forEach(this::forget);
    old.ports().values().forEach(p -> events.accept(new PortChanged(Change.REMOVED, p)));
    events.accept(new NetworkEvent.SwitchChanged(Change.REMOVED, old.sw()));
  }

  void updatePorts(NetworkCommand.UpdatePorts update) {
    DatapathId id = update.dpid();
    SwitchState old = requireSwitch(id, "ports of unknown switch %s", id);
    TreeMap<ConnectPoint, Port> ports = new TreeMap<>(old.ports());
    Set<ConnectPoint> locations = new TreeSet<>();
    update.removed().forEach(number -> locations.add(new ConnectPoint(id, number)));
    locations.forEach(ports::remove);
    for (Port port : update.changed()) {
      ConnectPoint location = port.connectPoint();
      rejectUnless(port.dpid().equals(id), "port %s does not belong to switch %s", location, id);
      ports.put(location, port);
      locations.add(location);
    }
    replace(old, old.sw(), ports, old.links(), locations);
  }

  void updateLink(Link link) {
    ConnectPoint from = link.from();
    SwitchState old = requireSwitch(from.dpid(), "link from unknown switch %s", from.dpid());
    rejectUnless(old.isPortUp(from), "link from port %s, which is down or unknown", from);
    replace(old, old.sw(), old.ports(), union(old.links(), Set.of(link)), Set.of());
    if (old.links().stream().noneMatch(other -> other.from().equals(from))) {
      hostsAt(from.dpid()).stream()
          .filter(host -> host.location().equals(from))
          .forEach(this::forget);
    }
  }

  void removeLink(Link link) {
    SwitchState old = switches.get(link.from().dpid());
    if (old != null) {
      replace(old, old.sw(), old.ports(), difference(old.links(), Set.of(link)), Set.of());
    }
  }

  /**
   * Adds or updates a host. If the host was seen at two ports, the later sighting wins. Addresses
   * are merged, because replicas may have seen different ones.
   */
  void updateHost(Host reported) {
    HostKey key = HostKey.of(reported);
    update(
        hostAt(reported.location().dpid(), key).or(() -> host(key).stream().findFirst()), reported);
  }

  /** Does the same, but leaves the host's entries at other switches alone. */
  void updateHostAtSwitch(Host reported) {
    update(hostAt(reported.location().dpid(), HostKey.of(reported)), reported);
  }

  private void update(Optional<Host> entry, Host reported) {
    ConnectPoint location = reported.location();
    DatapathId id = location.dpid();
    SwitchState at = requireSwitch(id, "host %s at unknown switch %s", reported.mac(), id);
    Host old = entry.orElse(null);
    boolean known = old != null && old.location().equals(location);
    boolean portExists = known || at.ports().containsKey(location);
    rejectUnless(portExists, "host %s at unknown port %s", reported.mac(), location);
    Host host = old == null ? reported : reported.withAddedAddresses(old.addresses());
    if (known) {
      host = host.withSinceMillis(Math.max(old.sinceMillis(), reported.sinceMillis()));
    }
    if (old == null || HostKey.BY_SIGHTING.compare(host, old) >= 0) {
      put(entry, host);
    }
  }

  void removeAddresses(NetworkCommand.RemoveAddresses remove) {
    hostAt(remove.dpid(), new HostKey(remove.mac(), remove.vlan()))
        .filter(old -> old.location().equals(remove.location()))
        .ifPresent(old ->
            put(
                Optional.of(old),
                old.withAddresses(difference(old.addresses(), remove.addresses()))));
  }

  private void put(Optional<Host> old, Host host) {
    if (!old.equals(Optional.of(host))) {
      store(old, host);
      changes.changed(HostKey.of(host));
      events.accept(new NetworkEvent.HostChanged(Change.PUT, host, old.orElse(host)));
    }
  }

  /** Adds or replaces an entry in one step, without an event. */
  private void store(Optional<Host> old, Host host) {
    HostKey key = HostKey.of(host);
    DatapathId dpid = host.location().dpid();
    List<Host> entries = new ArrayList<>(host(key));
    old.ifPresent(entries::remove);
    entries.add(host);
    entries.sort(HostKey.BY_SIGHTING.reversed());
    hosts.put(key, List.copyOf(entries));
    hostsBySwitch.computeIfAbsent(dpid, first -> ConcurrentHashMap.newKeySet()).add(key);
    old.filter(before -> !before.location().dpid().equals(dpid)).ifPresent(this::removeFromIndex);
  }

  private void delete(Host host) {
    hosts.compute(
        HostKey.of(host),
        (key, entries) ->
            entries.size() == 1
                ? null
                : entries.stream().filter(other -> !other.equals(host)).toList());
    removeFromIndex(host);
  }

  private void removeFromIndex(Host host) {
    Set<HostKey> keys = hostsBySwitch.get(host.location().dpid());
    keys.remove(HostKey.of(host));
    if (keys.isEmpty()) {
      hostsBySwitch.remove(host.location().dpid());
    }
  }

  void removeHost(NetworkCommand.RemoveHost remove) {
    hostAt(remove.dpid(), new HostKey(remove.mac(), remove.vlan()))
        .filter(old -> old.sinceMillis() <= remove.sinceMillis())
        .ifPresent(this::forget);
  }

  void raiseGeneration(DatapathId dpid, long observed, long term) {
    // Compare by subtraction, because generation IDs wrap around.
    boolean mustRaise = observed != NO_GENERATION && generation(dpid, term) - observed <= 0;
    if (mustRaise) {
      generationOffsets.put(dpid, observed + 1 - term);
    }
  }

  /**
   * Returns the highest OpenFlow generation ID that a role request may have carried up to {@code
   * term}.
   */
  long generation(DatapathId dpid, long term) {
    return generationOffsets.getOrDefault(dpid, 0L) + term;
  }

  /** Removes a switch without events, because it has moved to another partition. */
  void drop(DatapathId dpid) {
    switches.remove(dpid);
    generationOffsets.remove(dpid);
    hostsAt(dpid).forEach(this::delete);
  }

  /** Restores a value of a snapshot or of a copied switch, without checks or events. */
  void restore(SwitchState state) {
    switches.put(state.sw().id(), state);
  }

  void restore(Host host) {
    store(hostAt(host.location().dpid(), HostKey.of(host)), host);
  }

  void restore(Snapshots.Generation generation) {
    generationOffsets.put(generation.dpid(), generation.base());
  }

  /**
   * Replaces the state of a switch, and drops the links that have lost their port. Hosts are kept,
   * because their port may return in a moment. They expire separately.
   *
   * @param locations the ports that may have changed. Only these are compared, because a switch may
   *     have 10,000 ports.
   */
  private void replace(
      SwitchState old,
      SwitchInfo sw,
      Map<ConnectPoint, Port> ports,
      Set<Link> links,
      Set<ConnectPoint> locations) {
    SwitchState updated =
        new SwitchState(
            sw,
            ImmutableSortedMap.copyOf(ports),
            links.stream()
                .filter(link -> keepsLinks(old.ports().get(link.from()), ports.get(link.from())))
                .collect(ImmutableSortedSet.toImmutableSortedSet(Link::compareTo)));
    if (updated.equals(old)) {
      return;
    }
    switches.put(sw.id(), updated);
    changes.changed(sw.id());
    if (!old.sw().equals(sw)) {
      events.accept(new NetworkEvent.SwitchChanged(Change.PUT, sw));
    }
    difference(old.links(), updated.links())
        .forEach(link -> events.accept(new NetworkEvent.LinkChanged(Change.REMOVED, link)));
    publishPortChanges(old.ports(), updated.ports(), locations);
    difference(updated.links(), old.links())
        .forEach(link -> events.accept(new NetworkEvent.LinkChanged(Change.PUT, link)));
  }

  /**
   * Returns whether a port keeps its links. The port must be up and have the same MAC address as
   * before. The address changes, for example, when an emulated network is restarted.
   */
  private static boolean keepsLinks(Port before, Port updated) {
    return updated != null
        && updated.up()
        && (before == null || before.mac().equals(updated.mac()));
  }

  private void publishPortChanges(
      Map<ConnectPoint, Port> old, Map<ConnectPoint, Port> updated, Set<ConnectPoint> locations) {
    for (ConnectPoint location : locations) {
      Port before = old.get(location);
      Port port = updated.get(location);
      if (port == null && before != null) {
        events.accept(new PortChanged(Change.REMOVED, before));
      } else if (port != null && !port.equals(before)) {
        events.accept(new PortChanged(Change.PUT, port));
      }
    }
  }

  private void forget(Host host) {
    delete(host);
    changes.changed(HostKey.of(host));
    events.accept(new NetworkEvent.HostChanged(Change.REMOVED, host, host));
  }
}
