package io.vantage.network.topology;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * An immutable snapshot of the switches, ports, links and hosts.
 *
 * @param version a number that grows with every change
 * @param ports all ports by location
 * @param links the directed links between ports that are up. Links of a disconnected switch are
 *     included, because it may still forward, and its neighbours' ports must not be mistaken for
 *     edge ports.
 * @param hosts the hosts, sorted by MAC address and VLAN, each at its latest location. If a MAC
 *     address is used in several {@linkplain #areJoined LANs}, it has an entry in each
 */
@PublicApi
public record Topology(
    long version,
    SortedMap<DatapathId, SwitchInfo> switches,
    SortedMap<ConnectPoint, Port> ports,
    SortedSet<Link> links,
    List<Host> hosts) {
  public Topology {
    links = links instanceof LinkTable ? links : LinkTable.of(links);
    hosts = hosts instanceof HostTable ? hosts : HostTable.of(hosts);
  }

  /** Returns the host with this MAC address on this VLAN (0 for untagged), if known. */
  public Optional<Host> host(MacAddress mac, int vlan) {
    return host(new HostKey(mac, vlan));
  }

  /** Returns the host with this key, if known. */
  public Optional<Host> host(HostKey key) {
    return Optional.ofNullable(Iterables.getFirst(entriesOf(key), null));
  }

  /**
   * Returns the host with this key as a switch sees it: the one in its own LAN, or else the latest
   * one.
   */
  public Optional<Host> hostSeenFrom(DatapathId dpid, HostKey key) {
    List<Host> entries = entriesOf(key);
    return entries.size() < 2
        ? Optional.ofNullable(Iterables.getFirst(entries, null))
        : entries.stream()
            .filter(host -> areJoined(dpid, host.location().dpid()))
            .findFirst()
            .or(() -> host(key));
  }

  /**
   * Returns the stored entry for a host that has been seen, which may have another location and
   * other addresses.
   */
  public Optional<Host> entryOf(Host seen) {
    return hostSeenFrom(seen.location().dpid(), HostKey.of(seen));
  }

  /** Returns the hosts with this key, one for each LAN, the latest first. */
  public List<Host> entriesOf(HostKey key) {
    return ((HostTable) hosts).entriesOf(key);
  }

  /**
   * Returns the hosts that are not listed, because a link has joined their LAN with one where their
   * key was seen later.
   */
  public List<Host> displacedHosts() {
    return ((HostTable) hosts).displaced.values().stream().flatMap(List::stream).toList();
  }

  /**
   * Returns whether links join two switches. Otherwise they are in separate LANs, which may use the
   * same addresses.
   */
  public boolean areJoined(DatapathId one, DatapathId other) {
    return ((LinkTable) links).areJoined(one, other);
  }

  /** Returns a host that has this address, if one is known. A host without a VLAN is preferred. */
  public Optional<Host> hostByAddress(InetAddress address) {
    return hostsWith(address).stream().min(Comparator.comparing(host -> host.vlan() > 0));
  }

  /** Returns the hosts that have this address, in any VLAN. */
  public List<Host> hostsWith(InetAddress address) {
    return ((HostTable) hosts).having(address);
  }

  /** Returns the hosts that have this MAC address, in any VLAN. */
  public List<Host> hostsWith(MacAddress mac) {
    return ((HostTable) hosts).having(mac);
  }

  /** Returns the hosts that are known at this port. */
  public List<Host> hostsAt(ConnectPoint port) {
    return ((HostTable) hosts).at(port);
  }

  /**
   * Returns the number of hosts at each port that has any, without visiting them.
   *
   * @hidden
   */
  public Map<ConnectPoint, Integer> hostCounts() {
    return ((HostTable) hosts).countsByPort();
  }

  /** Returns whether any host sends frames with a VLAN tag, or gets one in its segment. */
  public boolean hasTaggedHosts() {
    return hosts.stream().anyMatch(host -> host.vlan() != 0);
  }

  /** Returns the links that start at a switch. */
  public SortedSet<Link> linksFrom(DatapathId dpid) {
    return ((LinkTable) links).from(dpid);
  }

  /** Returns the links that end at a switch. */
  public List<Link> linksTo(DatapathId dpid) {
    return ((LinkTable) links).to(dpid);
  }

  /** Returns whether a link starts at the port. */
  public boolean hasLinkFrom(ConnectPoint port) {
    return ((LinkTable) links).hasLinkFrom(port);
  }

  /** Returns whether a link ends at the port. */
  public boolean hasLinkTo(ConnectPoint port) {
    return ((LinkTable) links).hasLinkTo(port);
  }

  /** Returns whether a link starts or ends at the port. */
  public boolean hasLink(ConnectPoint port) {
    return hasLinkFrom(port) || hasLinkTo(port);
  }

  /**
   * Returns the directed links that have worked before, and do not work now. A link stays here
   * until it returns or is forgotten. {@link #links} is another instance whenever this set changes.
   */
  public SortedSet<Link> failedLinks() {
    return ((LinkTable) links).failed;
  }

  /** Returns the failed links that start at a switch. */
  public SortedSet<Link> failedLinksFrom(DatapathId dpid) {
    return LinkTable.from(dpid, failedLinks());
  }

  /**
   * Returns the failed link that may return at a port. It is empty if a link or a host is known
   * there. Flooding by such a port could close a loop.
   */
  public Optional<Link> awaitedLink(ConnectPoint port) {
    return ((LinkTable) links)
        .failedFrom(port)
        .filter(any -> !hasLink(port) && hostsAt(port).isEmpty());
  }

  /** Returns whether a port is down and awaits its link, whose frames may arrive over a detour. */
  public boolean isLinkDownAt(ConnectPoint port) {
    return awaitedLink(port).isPresent() && !isUp(port);
  }

  /** Returns the port itself and all ports that it has links with, in either direction. */
  public SortedSet<ConnectPoint> portAndNeighbours(ConnectPoint port) {
    return ((LinkTable) links).portAndNeighbours(port);
  }

  /** Returns the connected switches, in order. */
  public Set<DatapathId> connected() {
    return Maps.filterValues(switches, SwitchInfo::connected).keySet();
  }

  /** Returns whether the port is known and up. */
  public boolean isUp(ConnectPoint location) {
    Port port = ports.get(location);
    return port != null && port.up();
  }

  /** Returns whether the port is up, and its switch is connected. */
  public boolean isInService(ConnectPoint location) {
    return isUp(location) && switches.get(location.dpid()).connected();
  }

  /** Returns the same topology with only some of its links. */
  public Topology filterLinks(Predicate<Link> filter) {
    SortedSet<Link> filtered = ImmutableSortedSet.copyOf(Sets.filter(links, filter::test));
    return new Topology(version, switches, ports, filtered, hosts);
  }

  /**
   * Returns the number of the flow table for a {@link Stage} on a switch, or 0 if the switch is
   * unknown.
   */
  public int table(DatapathId dpid, Stage stage) {
    SwitchInfo known = switches.get(dpid);
    return known == null ? 0 : known.table(stage);
  }

  /** Returns the ports of one switch in ascending order. */
  public Collection<Port> portsOf(DatapathId dpid) {
    return ports.subMap(new ConnectPoint(dpid, 0), new ConnectPoint(dpid, -1)).values();
  }
}
