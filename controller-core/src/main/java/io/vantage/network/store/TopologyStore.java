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
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Applies commands to the {@link StoredTopology} of one partition. An invalid command is rejected
 * before anything is changed.
 */
final class TopologyStore {
  private static final long NO_GENERATION = -1;

  private final Consumer<NetworkEvent> events;
  private StoredTopology stored = StoredTopology.EMPTY;

  TopologyStore(Consumer<NetworkEvent> events) {
    this.events = events;
  }

  StoredTopology stored() {
    return stored;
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
    SwitchState old = stored.switchState(described.id()).orElse(emptyState);
    if (reported.isEmpty()) {
      ports.putAll(old.ports());
    }
    Set<ConnectPoint> locations = union(old.ports().keySet(), ports.keySet());
    replace(old, described.withConnected(true), ports, old.links(), locations);
  }

  void declare(SwitchInfo described) {
    if (!stored.knows(described.id())) {
      SwitchInfo sw = described.withConnected(false);
      restore(new SwitchState(sw, ImmutableSortedMap.of(), ImmutableSortedSet.of()));
      events.accept(new NetworkEvent.SwitchChanged(Change.PUT, sw));
    }
  }

  /** Returns a switch, or rejects the command with the given reason if the switch is unknown. */
  private SwitchState requireSwitch(DatapathId id, String reason, Object... arguments) {
    SwitchState known = stored.switches().get(id);
    rejectUnless(known != null, reason, arguments);
    return known;
  }

  void disconnect(DatapathId id) {
    SwitchState old = requireSwitch(id, "disconnection of unknown switch %s", id);
    replace(old, old.sw().withConnected(false), old.ports(), old.links(), Set.of());
  }

  void remove(DatapathId id) {
    SwitchState old = stored.switches().get(id);
    if (old == null) {
      return;
    }
    rejectUnless(!old.sw().connected(), "switch %s is connected and cannot be removed", id);
    stored = stored.withSwitches(stored.switches().minus(id));
    old.links().forEach(link -> events.accept(new NetworkEvent.LinkChanged(Change.REMOVED, link)));
    stored.hostsAt(id).values().forEach(this::forget);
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
      stored.hostsAt(from.dpid()).values().stream()
          .filter(host -> host.location().equals(from))
          .forEach(this::forget);
    }
  }

  void removeLink(Link link) {
    SwitchState old = stored.switches().get(link.from().dpid());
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
        stored
            .hostAt(reported.location().dpid(), key)
            .or(() -> stored.host(key).stream().findFirst()),
        reported);
  }

  /** Does the same, but leaves the host's entries at other switches alone. */
  void updateHostAtSwitch(Host reported) {
    update(stored.hostAt(reported.location().dpid(), HostKey.of(reported)), reported);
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
    stored
        .hostAt(remove.dpid(), new HostKey(remove.mac(), remove.vlan()))
        .filter(old -> old.location().equals(remove.location()))
        .ifPresent(old ->
            put(
                Optional.of(old),
                old.withAddresses(difference(old.addresses(), remove.addresses()))));
  }

  private void put(Optional<Host> old, Host host) {
    if (!old.equals(Optional.of(host))) {
      store(old, host);
      events.accept(new NetworkEvent.HostChanged(Change.PUT, host, old.orElse(host)));
    }
  }

  /** Adds or replaces an entry, without an event. */
  private void store(Optional<Host> old, Host host) {
    old.ifPresent(this::delete);
    stored = stored.with(host);
  }

  private void delete(Host host) {
    stored = stored.without(host);
  }

  void removeHost(NetworkCommand.RemoveHost remove) {
    stored
        .hostAt(remove.dpid(), new HostKey(remove.mac(), remove.vlan()))
        .filter(old -> old.sinceMillis() <= remove.sinceMillis())
        .ifPresent(this::forget);
  }

  void raiseGeneration(DatapathId dpid, long observed, long term) {
    // Compare by subtraction, because generation IDs wrap around.
    boolean mustRaise = observed != NO_GENERATION && generation(dpid, term) - observed <= 0;
    if (mustRaise) {
      restore(new Snapshots.Generation(dpid, observed + 1 - term));
    }
  }

  /**
   * Returns the highest OpenFlow generation ID that a role request may have carried up to {@code
   * term}.
   */
  long generation(DatapathId dpid, long term) {
    return stored.generationOffset(dpid) + term;
  }

  /** Removes a switch without events, because it has moved to another partition. */
  void drop(DatapathId dpid) {
    stored =
        stored
            .withSwitches(stored.switches().minus(dpid))
            .withGenerationOffsets(stored.generationOffsets().minus(dpid));
    stored.hostsAt(dpid).values().forEach(this::delete);
  }

  /** Restores a value of a snapshot or of a copied switch, without checks or events. */
  void restore(SwitchState state) {
    stored = stored.withSwitches(stored.switches().plus(state.sw().id(), state));
  }

  void restore(Host host) {
    store(stored.hostAt(host.location().dpid(), HostKey.of(host)), host);
  }

  void restore(Snapshots.Generation generation) {
    stored =
        stored.withGenerationOffsets(
            stored.generationOffsets().plus(generation.dpid(), generation.base()));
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
    restore(updated);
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
    events.accept(new NetworkEvent.HostChanged(Change.REMOVED, host, host));
  }
}
