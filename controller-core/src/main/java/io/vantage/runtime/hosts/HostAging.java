package io.vantage.runtime.hosts;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.flooding.Edges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Removes hosts that no longer answer. Each host on a switch that this replica leads is probed once
 * per {@link #ROUND}, or less often if there are very many. Nothing is committed while the hosts
 * answer. {@link #tick} must always be called on the same thread.
 */
public final class HostAging {
  static final Duration ROUND = Duration.ofSeconds(10);

  private static final int MAX_PROBES_PER_TICK = 100;
  private static final int MAX_UNPLUGGED = 16;

  /** An address is removed after this many consecutive rounds without a reply. */
  private static final int SILENT_ROUNDS = 3;

  /**
   * A host that cannot be probed is removed after this many rounds. That applies to a host without
   * an address, and to a host whose port is down.
   */
  private static final int UNPROBED_ROUNDS = 30;

  private final Network network;
  private final MasteredSwitches switches;
  private final Edges edges;
  private final HostProbes probes;

  private final LongSupplier nanoTime;

  /** The number of consecutive rounds without a reply. */
  private final ConcurrentMap<Key, Integer> missedRounds = new ConcurrentHashMap<>();

  /** The latest hosts whose ports have gone down. */
  private final Queue<HostKey> unplugged = EvictingQueue.create(MAX_UNPLUGGED);

  /** The packets that a silent host had sent at the last check. */
  private final Map<Key, Long> packetsSent = new ConcurrentHashMap<>();

  /** The counters of the rules, which are read from a switch at most once per round. */
  private final Map<DatapathId, CompletableFuture<List<FlowCounters>>> counters =
      new ConcurrentHashMap<>();

  /** The MAC addresses that deleted ports have had, while hosts are still known there. */
  private final Map<ConnectPoint, MacAddress> deletedPorts = new HashMap<>();

  private List<Host> hostsOfRound = List.of();
  private Map<Host, Integer> secondsDisplaced = Map.of();
  private int nextIndex;
  private long nextRoundNanos;

  public HostAging(
      Network network,
      MasteredSwitches switches,
      Edges edges,
      HostProbes probes,
      LongSupplier nanoTime) {
    this.network = network;
    this.switches = switches;
    this.edges = edges;
    this.probes = probes;

    this.nanoTime = nanoTime;
    this.nextRoundNanos = nanoTime.getAsLong() + ROUND.toNanos();
  }

  /**
   * Resets the count of missed rounds for the given addresses of a host. May be called on any
   * thread.
   */
  public void markAlive(Host host) {
    host.addresses().forEach(address -> missedRounds.remove(Key.of(host, address)));
  }

  /** Identifies one address of a host. The address is empty for a host that cannot be probed. */
  private record Key(HostKey host, DatapathId dpid, Optional<InetAddress> address) {
    static Key of(Host host, InetAddress address) {
      return new Key(HostKey.of(host), host.location().dpid(), Optional.of(address));
    }

    static Key of(Host host) {
      return new Key(HostKey.of(host), host.location().dpid(), Optional.empty());
    }
  }

  /**
   * Looks for recently unplugged hosts at a port that has come up, because a migrated virtual
   * machine may not notice that it has moved. Must be called on the thread of {@link #tick}.
   */
  public void portChanged(NetworkEvent.PortChanged changed) {
    Topology topology = network.view().topology();
    ConnectPoint port = changed.port().connectPoint();
    forgetHostsIfReplaced(changed, topology.hostsAt(port));
    if (!topology.isUp(port)) {
      topology.hostsAt(port).forEach(host -> unplugged.add(HostKey.of(host)));
      return;
    }
    unplugged.removeIf(
        key -> topology.host(key).filter(host -> !topology.isUp(host.location())).isEmpty());
    if (switches.active(port.dpid()).isPresent()) {
      for (HostKey key : unplugged) {
        topology
            .host(key)
            .flatMap(host -> host.addresses().stream().findAny())
            .ifPresent(address ->
                probes.confirm(new Host(key.mac(), key.vlan(), Set.of(), port, 0), address));
      }
    }
  }

  /**
   * A deleted port keeps its hosts, because it may return. They go if another port takes its
   * number.
   */
  private void forgetHostsIfReplaced(NetworkEvent.PortChanged changed, List<Host> hosts) {
    Port port = changed.port();
    MacAddress before = deletedPorts.remove(port.connectPoint());
    if (changed.change() == NetworkEvent.Change.REMOVED) {
      deletedPorts.put(port.connectPoint(), port.mac());
    } else if (before != null
        && !before.equals(port.mac())
        && switches.masters.remote(port.dpid()).isEmpty()) {
      hosts.forEach(host -> submit(new RemoveHost(host)));
    }
  }

  /** Probes the next hosts of the round. Must be called once a second. */
  public void tick() {
    checkDisplacedHosts();
    if (nextIndex == hostsOfRound.size() && !beginRound()) {
      return;
    }
    int last =
        Math.min(
            hostsOfRound.size(), nextIndex + 1 + hostsOfRound.size() / (int) ROUND.toSeconds());
    for (int sent = 0; nextIndex < last && sent < MAX_PROBES_PER_TICK; nextIndex++) {
      Host scheduled = hostsOfRound.get(nextIndex);
      sent += network.view().topology().entryOf(scheduled).map(this::check).orElse(0);
    }
  }

  /**
   * A displaced host returns if it answers. It is not asked at once, because an ordinary move
   * displaces an entry for a moment too.
   */
  private void checkDisplacedHosts() {
    Map<Host, Integer> before = secondsDisplaced;
    secondsDisplaced =
        Maps.toMap(
            network.view().topology().displacedHosts().stream()
                .filter(this::isOnMasteredSwitch)
                .limit(MAX_PROBES_PER_TICK)
                .toList(),
            host -> before.getOrDefault(host, -1) + 1);
    secondsDisplaced.forEach((host, seconds) -> {
      if (seconds > SILENT_ROUNDS) {
        submit(new RemoveHost(host));
      } else if (seconds > 0) {
        host.addresses().forEach(address -> probes.confirm(host, address));
      }
    });
  }

  private boolean beginRound() {
    long now = nanoTime.getAsLong();
    if (now - nextRoundNanos < 0) {
      return false;
    }
    Topology topology = network.view().topology();
    hostsOfRound = topology.hosts();
    counters.clear();
    deletedPorts.keySet().removeIf(port -> topology.hostsAt(port).isEmpty());
    Predicate<Key> isGone =
        key ->
            topology
                .hostSeenFrom(key.dpid, key.host)
                .filter(host -> host.location().dpid().equals(key.dpid) && isOnMasteredSwitch(host))
                .isEmpty();
    packetsSent.keySet().removeIf(isGone);
    nextIndex = 0;
    nextRoundNanos = now + ROUND.toNanos();
    missedRounds.keySet().removeIf(isGone);
    return true;
  }

  private boolean isOnMasteredSwitch(Host host) {
    return switches.active(host.location().dpid()).isPresent();
  }

  /** Checks a host, and returns the number of probes sent. */
  private int check(Host host) {
    if (!isOnMasteredSwitch(host)) {
      return 0;
    }
    if (edges.isInternalPort(host.location())) {
      submit(new RemoveHost(host));
      return 0;
    }
    Key unprobed = Key.of(host);
    if (host.addresses().isEmpty() || !edges.isEdge(host.location())) {
      if (missedRounds.merge(unprobed, 1, Integer::sum) >= UNPROBED_ROUNDS) {
        removeIfIdle(host);
        return 0;
      }
      // The host may have moved. An unanswered probe triggers a broadcast that would find it.
      host.addresses().forEach(address -> probes.confirm(host, address));
      return host.addresses().size();
    }
    missedRounds.remove(unprobed);
    probes
        .unansweredAddresses(host, host.addresses())
        .thenAccept(unanswered -> countMisses(host, unanswered));
    return host.addresses().size();
  }

  private void countMisses(Host host, Set<InetAddress> unanswered) {
    Set<InetAddress> gone = new HashSet<>(unanswered);
    gone.removeIf(
        address -> missedRounds.merge(Key.of(host, address), 1, Integer::sum) < SILENT_ROUNDS);
    if (gone.equals(host.addresses())) {
      removeIfIdle(host);
    } else if (!gone.isEmpty()) {
      submit(new NetworkCommand.RemoveAddresses(host, gone));
    }
  }

  /** Removes a host, unless the rules for its frames have counted packets since the last round. */
  private void removeIfIdle(Host host) {
    DatapathId dpid = host.location().dpid();
    List<MatchField> fromHost =
        List.of(Field.ETH_SRC.is(host.mac()), Field.IN_PORT.is(host.location().port()));
    switches
        .active(dpid)
        .ifPresent(sw ->
            counters
                .computeIfAbsent(
                    dpid, first -> sw.channel.flowStatistics().exceptionally(unknown -> List.of()))
                .thenAccept(rules -> {
                  long packets =
                      rules.stream()
                          .filter(each -> each.rule().match().fields().containsAll(fromHost))
                          .mapToLong(FlowCounters::packets)
                          .sum();
                  if (packets == 0
                      || Objects.equals(packetsSent.put(Key.of(host), packets), packets)) {
                    submit(new RemoveHost(host));
                  }
                }));
  }

  /** A former master has heard nothing of the host since, so its verdict must not count. */
  private void submit(NetworkCommand.ForSwitch removal) {
    var _ = network.submit(removal.fencedBy(List.of(switches.masters.fenceOf(removal.dpid()))));
  }
}
