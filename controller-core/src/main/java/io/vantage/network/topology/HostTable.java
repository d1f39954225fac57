package io.vantage.network.topology;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Supplier;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable list of hosts, sorted by MAC address and VLAN, with indexes by address and location.
 * It uses persistent trees, so a change takes logarithmic time.
 */
final class HostTable extends AbstractList<Host> implements RandomAccess {
  private static final Comparator<InetAddress> ADDRESS_ORDER =
      Comparator.comparingInt(InetAddress::hashCode)
          .thenComparing(InetAddress::getAddress, Arrays::compare);

  static final HostTable EMPTY =
      new HostTable(
          0, TreePMap.empty(), TreePMap.empty(), TreePMap.empty(ADDRESS_ORDER), TreePMap.empty());

  /** The entries of each host, one for each LAN, the latest first. */
  final TreePMap<HostKey, List<Host>> byKey;

  /** The stored entries that later ones of the same LAN hide. */
  final TreePMap<HostKey, List<Host>> displaced;

  private final int size;

  private final TreePMap<InetAddress, TreePSet<HostKey>> byAddress;
  private final TreePMap<ConnectPoint, TreePSet<HostKey>> byLocation;

  // Built on first use.
  private final Supplier<List<Host>> sorted = Suppliers.memoize(this::sort);

  private HostTable(
      int size,
      TreePMap<HostKey, List<Host>> displaced,
      TreePMap<HostKey, List<Host>> byKey,
      TreePMap<InetAddress, TreePSet<HostKey>> byAddress,
      TreePMap<ConnectPoint, TreePSet<HostKey>> byLocation) {
    this.size = size;
    this.displaced = displaced;
    this.byKey = byKey;
    this.byAddress = byAddress;
    this.byLocation = byLocation;
  }

  /** Returns a table with the newest entry of each host. */
  static HostTable of(Collection<Host> hosts) {
    HostTable table = EMPTY;
    for (Host host : hosts.stream().sorted(HostKey.BY_SIGHTING).toList()) {
      table = table.with(HostKey.of(host), List.of(host), List.of());
    }
    return table;
  }

  /** Returns a table in which a host has these entries, or the same table if nothing changes. */
  HostTable with(HostKey key, List<Host> entries, List<Host> hidden) {
    List<Host> old = entriesOf(key);
    if (entries.equals(old) && hidden.equals(displaced.getOrDefault(key, List.of()))) {
      return this;
    }
    TreePMap<InetAddress, TreePSet<HostKey>> addresses = byAddress;
    TreePMap<ConnectPoint, TreePSet<HostKey>> locations = byLocation;
    for (Host host : old) {
      addresses = minus(addresses, host.addresses(), key);
      locations = minus(locations, Set.of(host.location()), key);
    }
    for (Host host : entries) {
      addresses = plus(addresses, host.addresses(), key);
      locations = plus(locations, Set.of(host.location()), key);
    }
    return new HostTable(
        size - old.size() + entries.size(),
        hidden.isEmpty() ? displaced.minus(key) : displaced.plus(key, hidden),
        entries.isEmpty() ? byKey.minus(key) : byKey.plus(key, entries),
        addresses,
        locations);
  }

  List<Host> entriesOf(HostKey key) {
    List<Host> entries = byKey.get(key);
    return entries == null ? List.of() : entries;
  }

  private static <T> TreePMap<T, TreePSet<HostKey>> plus(
      TreePMap<T, TreePSet<HostKey>> index, Set<T> indexKeys, HostKey key) {
    for (T indexKey : indexKeys) {
      index = index.plus(indexKey, index.getOrDefault(indexKey, TreePSet.empty()).plus(key));
    }
    return index;
  }

  private static <T> TreePMap<T, TreePSet<HostKey>> minus(
      TreePMap<T, TreePSet<HostKey>> index, Set<T> indexKeys, HostKey key) {
    for (T indexKey : indexKeys) {
      TreePSet<HostKey> others = index.getOrDefault(indexKey, TreePSet.empty()).minus(key);
      index = others.isEmpty() ? index.minus(indexKey) : index.plus(indexKey, others);
    }
    return index;
  }

  List<Host> having(InetAddress address) {
    return byAddress.getOrDefault(address, TreePSet.empty()).stream()
        .flatMap(key -> entriesOf(key).stream())
        .filter(host -> host.addresses().contains(address))
        .toList();
  }

  List<Host> having(MacAddress mac) {
    return byKey.subMap(new HostKey(mac, 0), new HostKey(mac, Integer.MAX_VALUE)).values().stream()
        .flatMap(List::stream)
        .toList();
  }

  List<Host> at(ConnectPoint port) {
    return byLocation.getOrDefault(port, TreePSet.empty()).stream()
        .flatMap(key -> entriesOf(key).stream())
        .filter(host -> host.location().equals(port))
        .toList();
  }

  private List<Host> sort() {
    return byKey.values().stream().flatMap(List::stream).toList();
  }

  @Override
  public Host get(int index) {
    return sorted.get().get(index);
  }

  @Override
  public Iterator<Host> iterator() {
    return Iterators.unmodifiableIterator(Iterables.concat(byKey.values()).iterator());
  }

  Map<ConnectPoint, Integer> countsByPort() {
    return Maps.transformValues(byLocation, Set::size);
  }

  @Override
  public int size() {
    return size;
  }
}
