package io.vantage.network;

import com.google.common.base.Suppliers;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Supplier;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Distinct hosts, sorted by MAC address and VLAN. Immutable; a changed table shares all but a few
 * nodes with this one, so a change costs no more with many hosts than a lookup does.
 */
final class HostTable extends AbstractList<Host> implements RandomAccess {
  private static final Comparator<InetAddress> ADDRESS_ORDER =
      Comparator.comparingInt(InetAddress::hashCode)
          .thenComparing(InetAddress::getAddress, Arrays::compare);

  static final HostTable EMPTY = new HostTable(TreePMap.empty(), TreePMap.empty(ADDRESS_ORDER));

  final TreePMap<HostKey, Host> byKey;
  private final TreePMap<InetAddress, TreePSet<HostKey>> byAddress;

  // Built on first use.
  private final Supplier<List<Host>> sorted = Suppliers.memoize(this::sort);
  private final Supplier<ListMultimap<ConnectPoint, Host>> byPlace =
      Suppliers.memoize(() -> Multimaps.index(this, Host::location));

  private HostTable(
      TreePMap<HostKey, Host> byKey, TreePMap<InetAddress, TreePSet<HostKey>> byAddress) {
    this.byKey = byKey;
    this.byAddress = byAddress;
  }

  /** Returns a table with the newest sighting of each host. */
  static HostTable of(Collection<Host> sightings) {
    HostTable table = EMPTY;
    for (Host host : sightings.stream().sorted(HostKey.BY_SIGHTING).toList()) {
      table = table.with(host);
    }
    return table;
  }

  /** Returns a table that has this host as given; the same instance if this one does. */
  HostTable with(Host host) {
    HostKey key = HostKey.of(host);
    if (host.equals(byKey.get(key))) {
      return this;
    }
    TreePMap<InetAddress, TreePSet<HostKey>> index = without(key).byAddress;
    for (InetAddress address : host.addresses()) {
      index = index.plus(address, index.getOrDefault(address, TreePSet.empty()).plus(key));
    }
    return new HostTable(byKey.plus(key, host), index);
  }

  HostTable without(HostKey key) {
    Host old = byKey.get(key);
    if (old == null) {
      return this;
    }
    TreePMap<InetAddress, TreePSet<HostKey>> index = byAddress;
    for (InetAddress address : old.addresses()) {
      TreePSet<HostKey> others = index.get(address).minus(key);
      index = others.isEmpty() ? index.minus(address) : index.plus(address, others);
    }
    return new HostTable(byKey.minus(key), index);
  }

  List<Host> having(InetAddress address) {
    return byAddress.getOrDefault(address, TreePSet.empty()).stream().map(byKey::get).toList();
  }

  List<Host> having(MacAddress mac) {
    return List.copyOf(
        byKey.subMap(new HostKey(mac, 0), new HostKey(mac, Integer.MAX_VALUE)).values());
  }

  List<Host> at(ConnectPoint port) {
    return byPlace.get().get(port);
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
