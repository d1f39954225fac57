package io.vantage.network.topology;

import com.google.common.base.Suppliers;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
      new HostTable(TreePMap.empty(), TreePMap.empty(ADDRESS_ORDER), TreePMap.empty());

  final TreePMap<HostKey, Host> byKey;
  private final TreePMap<InetAddress, TreePSet<HostKey>> byAddress;
  private final TreePMap<ConnectPoint, TreePSet<HostKey>> byLocation;

  // Built on first use.
  private final Supplier<List<Host>> sorted = Suppliers.memoize(this::sort);

  private HostTable(
      TreePMap<HostKey, Host> byKey,
      TreePMap<InetAddress, TreePSet<HostKey>> byAddress,
      TreePMap<ConnectPoint, TreePSet<HostKey>> byLocation) {
    this.byKey = byKey;
    this.byAddress = byAddress;
    this.byLocation = byLocation;
  }

  /** Returns a table with the newest entry of each host. */
  static HostTable of(Collection<Host> hosts) {
    HostTable table = EMPTY;
    for (Host host : hosts.stream().sorted(HostKey.BY_SIGHTING).toList()) {
      table = table.with(host);
    }
    return table;
  }

  /** Returns a table with this host added or replaced, or the same table if nothing changes. */
  HostTable with(Host host) {
    HostKey key = HostKey.of(host);
    if (host.equals(byKey.get(key))) {
      return this;
    }
    HostTable others = without(key);
    return new HostTable(
        byKey.plus(key, host),
        plus(others.byAddress, host.addresses(), key),
        plus(others.byLocation, Set.of(host.location()), key));
  }

  HostTable without(HostKey key) {
    Host old = byKey.get(key);
    if (old == null) {
      return this;
    }
    return new HostTable(
        byKey.minus(key),
        minus(byAddress, old.addresses(), key),
        minus(byLocation, Set.of(old.location()), key));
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
      TreePSet<HostKey> others = index.get(indexKey).minus(key);
      index = others.isEmpty() ? index.minus(indexKey) : index.plus(indexKey, others);
    }
    return index;
  }

  List<Host> having(InetAddress address) {
    return byAddress.getOrDefault(address, TreePSet.empty()).stream().map(byKey::get).toList();
  }

  List<Host> having(MacAddress mac) {
    return List.copyOf(
        byKey.subMap(new HostKey(mac, 0), new HostKey(mac, Integer.MAX_VALUE)).values());
  }

  List<Host> at(ConnectPoint port) {
    return byLocation.getOrDefault(port, TreePSet.empty()).stream().map(byKey::get).toList();
  }

  /** Returns the keys of the hosts at any port of a switch. */
  List<HostKey> keysAt(DatapathId dpid) {
    return byLocation
        .subMap(new ConnectPoint(dpid, 0), true, new ConnectPoint(dpid, -1), true)
        .values()
        .stream()
        .flatMap(Set::stream)
        .toList();
  }

  private List<Host> sort() {
    return List.copyOf(byKey.values());
  }

  @Override
  public Host get(int index) {
    return sorted.get().get(index);
  }

  @Override
  public int size() {
    return byKey.size();
  }
}
