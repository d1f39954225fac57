package io.vantage.apps.policy;

import io.vantage.apps.facts.Gateway;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the MAC addresses and switches of the hosts that an app's settings name by IP address. The
 * {@link HostSearch} asks for those that are unknown. The MAC addresses of known hosts are stored
 * in the replicated state, so that a host cannot escape its policy by staying silent until it is
 * removed from the topology. Used by the leader of the system partition, on the app's thread.
 */
public final class NamedHosts implements Input {
  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);

  /** A host that a forged frame has moved is back at its own port within this time. */
  private static final Duration MOVE_CHECK_TIME = Duration.ofSeconds(5);

  /** Marks the stored keys that are not in the settings, but further addresses of named hosts. */
  private static final String SOLE_OWNER = "sole owner of ";

  private final InternalContext context;
  private final Facts<Gateway> gateways;
  private final AppMap<List<MacAddress>> storedMacs;
  private final HostSearch search;
  private volatile Map<String, InetAddress> addressesInSettings = Map.of();
  private volatile List<Endpoint> named = List.of();
  private final Set<ConnectPoint> changedPorts = ConcurrentHashMap.newKeySet();
  private List<Host> lastSeen = List.of();

  public NamedHosts(InternalContext context) {
    this.gateways = new Facts<>(context, Gateway.class);
    this.context = context;
    this.storedMacs =
        context.map(
            "hosts",
            macs -> macs.stream().map(MacAddress::toString).collect(Collectors.joining(",")),
            text -> Stream.of(text.split(",")).map(MacAddress::parse).toList());
    this.search = new HostSearch(context, () -> addressesInSettings.values());
    context.every(CLEANUP_INTERVAL, this::cleanUpAndSearch);
  }

  /**
   * Only the named hosts, the gateways, and hosts behind unmanaged switches affect a policy's
   * rules.
   */
  @Override
  public void watch(InternalContext app, Recomputation rules) {
    gateways.watch(app, rules);
    CoalescingTask check =
        new CoalescingTask(
            context,
            Duration.ZERO,
            () -> {
              boolean isShared = hasSharedPortChanged();
              if (haveChanged() || isShared) {
                rules.request();
              }
            });
    context.onEvent((partition, index, event) -> {
      if (event instanceof NetworkEvent.HostChanged changed) {
        // This may be an apply thread, which must not wait for the topology.
        Collections.addAll(changedPorts, changed.host().location(), changed.before().location());
        check.request();
      }
    });
  }

  /** Returns whether the hosts at a port with a link have changed since the last call. */
  private boolean hasSharedPortChanged() {
    List<ConnectPoint> ports = List.copyOf(changedPorts);
    ports.forEach(changedPorts::remove);
    return !ports.stream().allMatch(context.paths()::isEdge);
  }

  /**
   * Returns whether the entries of the named hosts and their rivals differ from those at the last
   * call.
   */
  private boolean haveChanged() {
    List<Host> before = lastSeen;
    Topology topology = topology();
    lastSeen =
        named.stream()
            .flatMap(host -> entries(host, topology))
            .flatMap(host ->
                Stream.concat(
                    topology.hostsWith(host.mac()).stream(),
                    host.addresses().stream()
                        .flatMap(address -> topology.hostsWith(address).stream())))
            .toList();
    return !lastSeen.equals(before);
  }

  private Stream<Host> entries(Endpoint host, Topology topology) {
    List<MacAddress> stored =
        host.hostAddress()
            .flatMap(address -> storedMacs.get(address.getHostAddress()))
            .orElse(List.of());
    return Stream.concat(
        host.hosts(topology).stream(),
        stored.stream().flatMap(mac -> topology.hostsWith(mac).stream()));
  }

  /** Sets the selectors whose hosts are tracked from now on. May be called on any thread. */
  public void track(Stream<TrafficSelector> selected) {
    Map<String, InetAddress> current = new TreeMap<>();
    named =
        selected
            .flatMap(traffic -> Stream.of(traffic.src(), traffic.dst()))
            .filter(Endpoint::isHost)
            .distinct()
            .toList();
    named.stream()
        .flatMap(end -> end.hostAddress().stream())
        .forEach(address -> current.put(address.getHostAddress(), address));
    addressesInSettings = current;
    context.schedule(
        Duration.ZERO,
        () -> {
          var _ = haveChanged();
          cleanUpAndSearch();
        });
  }

  /**
   * Returns the MAC address that stands in for the hosts of other subnets, if there is a gateway.
   */
  public Optional<MacAddress> gatewayMac() {
    return gateways.all().stream().findFirst().map(Gateway::mac);
  }

  public Topology topology() {
    return context.network().topology();
  }

  /**
   * Returns whether a host that claims a named address may have forged its MAC address. That is so
   * if the MAC address is also known without the named one, at another port or since just now.
   */
  private boolean mayBeForged(Host claimant, Endpoint named) {
    Topology topology = topology();
    return Stream.concat(
            topology.hostsWith(claimant.mac()).stream(), topology.displacedHosts().stream())
        .filter(other -> other.mac().equals(claimant.mac()) && !named.includes(other))
        .anyMatch(other ->
            !other.location().equals(claimant.location())
                || Math.abs(context.clock().millis() - other.sinceMillis())
                    < MOVE_CHECK_TIME.toMillis());
  }

  /**
   * Returns whether a further address of a named host is its own. If several hosts claim it, it
   * belongs to the one that once had it alone.
   */
  boolean owns(Host host, InetAddress address) {
    String key = SOLE_OWNER + address.getHostAddress();
    boolean wasAlone = storedMacs.get(key).equals(Optional.of(List.of(host.mac())));
    boolean isAlone =
        topology().hostsWith(address).stream().allMatch(each -> each.mac().equals(host.mac()));
    if (isAlone && !wasAlone) {
      storedMacs.put(key, List.of(host.mac()));
    }
    return isAlone || wasAlone;
  }

  /**
   * Returns the MAC addresses of the hosts that have the endpoint's IP address. If no host has it
   * now, returns the last known ones.
   */
  List<MacAddress> macs(Endpoint host) {
    String key = host.hostAddress().orElseThrow().getHostAddress();
    List<MacAddress> stored = storedMacs.get(key).orElse(List.of());
    List<MacAddress> current =
        host.hosts(topology()).stream()
            .filter(claimant -> stored.contains(claimant.mac()) || !mayBeForged(claimant, host))
            .map(Host::mac)
            .distinct()
            .toList();
    if (!current.isEmpty() && !current.equals(stored)) {
      storedMacs.put(key, current);
    }
    return current.isEmpty() ? stored : current;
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
    search.run();
    if (!context.leadsCluster()) {
      return;
    }
    storedMacs.all().keySet().stream()
        .filter(key ->
            key.startsWith(SOLE_OWNER)
                ? topology()
                    .hostsWith(IpPrefix.parse(key.substring(SOLE_OWNER.length())).address())
                    .isEmpty()
                : !addressesInSettings.containsKey(key))
        .forEach(storedMacs.asLeader()::remove);
  }
}
