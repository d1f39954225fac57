package io.vantage.network;

import com.google.common.base.Suppliers;
import com.google.common.collect.ForwardingList;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * An immutable snapshot of switches, ports, links and hosts.
 *
 * @param version grows with every change
 * @param ports all ports by location
 * @param links directed links between ports that are up, including those of a disconnected switch:
 *     it may still be forwarding, and its neighbours' ports must not pass for edge ports
 * @param hosts sorted by MAC address and VLAN; of two sightings of a host, the later one
 */
public record Topology(
    long version,
    SortedMap<DatapathId, Device> devices,
    SortedMap<ConnectPoint, Port> ports,
    SortedSet<Link> links,
    List<Host> hosts) {
  public Topology {
    hosts = hosts instanceof HostTable ? hosts : new HostTable(hosts);
  }

  /** Returns the host with this MAC address on this VLAN (0 for untagged), if known. */
  public Optional<Host> host(MacAddress mac, int vlan) {
    Host like = new Host(mac, vlan, Set.of(), ConnectPoint.NOWHERE, 0);
    int position = Collections.binarySearch(hosts, like, HostKey.BY_IDENTITY);
    return position < 0 ? Optional.empty() : Optional.of(hosts.get(position));
  }

  /** Returns the first host that has this address, if known; one without a VLAN before others. */
  public Optional<Host> hostByAddress(InetAddress address) {
    return hostsWith(address).stream().min(Comparator.comparing(host -> host.vlan() > 0));
  }

  /** Returns the hosts that have this address, in any VLAN. */
  public List<Host> hostsWith(InetAddress address) {
    return ((HostTable) hosts).byAddress.get().get(address);
  }

  /** Returns the hosts that have this MAC address, in any VLAN. */
  public List<Host> hostsWith(MacAddress mac) {
    return ((HostTable) hosts).byMac.get().get(mac);
  }

  /** Returns the hosts that are known at this port. */
  public List<Host> hostsAt(ConnectPoint port) {
    return ((HostTable) hosts).byPlace.get().get(port);
  }

  /** Returns the connected switches, in order. */
  public Set<DatapathId> connected() {
    return Maps.filterValues(devices, Device::connected).keySet();
  }

  /** Returns whether the port is known and up. */
  public boolean isUp(ConnectPoint place) {
    Port port = ports.get(place);
    return port != null && port.up();
  }

  /** Returns the same topology with only some of its links. */
  public Topology only(Predicate<Link> which) {
    SortedSet<Link> some = ImmutableSortedSet.copyOf(Sets.filter(links, which::test));
    return new Topology(version, devices, ports, some, hosts);
  }

  /** Returns the table for the rules of a stage on a switch; 0 if the switch is unknown. */
  public int table(DatapathId device, Stage stage) {
    Device known = devices.get(device);
    return known == null ? 0 : known.table(stage);
  }

  /** Returns the ports of one switch in ascending order. */
  public Collection<Port> portsOf(DatapathId device) {
    return ports.subMap(new ConnectPoint(device, 0), new ConnectPoint(device, -1)).values();
  }

  /** Distinct hosts by MAC address and VLAN; an index is built on first use. */
  private static final class HostTable extends ForwardingList<Host> implements RandomAccess {
    private final ImmutableList<Host> sorted;
    private final Supplier<ListMultimap<InetAddress, Host>> byAddress =
        Suppliers.memoize(this::indexAddresses);
    private final Supplier<ListMultimap<MacAddress, Host>> byMac =
        Suppliers.memoize(() -> Multimaps.index(this, Host::mac));
    private final Supplier<ListMultimap<ConnectPoint, Host>> byPlace =
        Suppliers.memoize(() -> Multimaps.index(this, Host::location));

    /**
     * @param sightings in any order, fast if sorted in parts; the newest sighting of a host counts
     */
    HostTable(Collection<Host> sightings) {
      List<Host> all = new ArrayList<>(sightings);
      all.sort(HostKey.BY_IDENTITY.thenComparing(HostKey.BY_SIGHTING.reversed()));
      sorted = ImmutableSortedSet.copyOf(HostKey.BY_IDENTITY, all).asList(); // keeps the newest
    }

    private ListMultimap<InetAddress, Host> indexAddresses() {
      ImmutableListMultimap.Builder<InetAddress, Host> index = ImmutableListMultimap.builder();
      forEach(host -> host.addresses().forEach(address -> index.put(address, host)));
      return index.build();
    }

    @Override
    protected List<Host> delegate() {
      return sorted;
    }
  }
}
