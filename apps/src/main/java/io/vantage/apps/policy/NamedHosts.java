package io.vantage.apps.policy;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves the hosts that an app's settings name by an IP address. It searches once for hosts that
 * have not been seen. It also stores the MAC addresses of the others, so that a host cannot escape
 * its policy by staying silent until it is forgotten. Used by the leader of the cluster, on the
 * app's thread.
 */
public final class NamedHosts {
  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);
  private static final int MAX_SEARCHES = 100;

  private final AppContext context;
  private final AppMap<List<MacAddress>> remembered;
  private final Set<InetAddress> searched = new HashSet<>();
  private volatile Map<String, InetAddress> named = Map.of();

  public NamedHosts(AppContext context) {
    this.context = context;
    this.remembered =
        context.map(
            "hosts",
            macs -> macs.stream().map(MacAddress::toString).collect(Collectors.joining(",")),
            text -> Stream.of(text.split(",")).map(MacAddress::parse).toList());
    context.every(CLEANUP_INTERVAL, this::cleanUpAndSearch);
  }

  /** Sets the selectors whose hosts are tracked from now on. May be called on any thread. */
  public void track(Stream<TrafficSelector> selected) {
    Map<String, InetAddress> now = new TreeMap<>();
    selected
        .flatMap(traffic -> Stream.of(traffic.src(), traffic.dst()))
        .flatMap(end -> end.hostAddress().stream())
        .forEach(address -> now.put(address.getHostAddress(), address));
    named = now;
    context.schedule(Duration.ZERO, this::cleanUpAndSearch);
  }

  Topology topology() {
    return context.network().topology();
  }

  /** Returns the MAC addresses of the hosts that have an address, or had it last. */
  List<MacAddress> macs(Endpoint host) {
    String key = host.hostAddress().orElseThrow().getHostAddress();
    List<MacAddress> before = remembered.get(key).orElse(List.of());
    List<MacAddress> now = host.hosts(topology()).stream().map(Host::mac).distinct().toList();
    if (!now.isEmpty() && !now.equals(before)) {
      remembered.put(key, now);
    }
    return now.isEmpty() ? before : now;
  }

  /**
   * Returns the switches to which a host is attached. There may be several if it is behind an
   * unmanaged switch.
   */
  public Set<DatapathId> switchesOf(Endpoint host) {
    Topology topology = topology();
    List<Host> hosts =
        host.hostAddress().isEmpty() || !host.hosts(topology).isEmpty()
            ? host.hosts(topology)
            : macs(host).stream().flatMap(mac -> topology.hostsWith(mac).stream()).toList();
    return hosts.stream()
        .flatMap(known -> context.paths().portsOnSameLan(known.location()).stream())
        .map(ConnectPoint::dpid)
        .collect(Collectors.toSet());
  }

  private void cleanUpAndSearch() {
    if (!context.leadsCluster()) {
      return;
    }
    remembered.all().keySet().stream()
        .filter(key -> !named.containsKey(key))
        .forEach(remembered::remove);
    searched.retainAll(new HashSet<>(named.values()));
    List<InetAddress> unseen =
        named.values().stream()
            .filter(
                address -> topology().hostsWith(address).isEmpty() && !searched.contains(address))
            .limit(MAX_SEARCHES)
            .toList();
    for (InetAddress address : unseen) {
      searched.add(address);
      context.broadcast(Frames.whoHas(MacAddress.BROADCAST, address, 0), ConnectPoint.NOWHERE);
    }
  }
}
