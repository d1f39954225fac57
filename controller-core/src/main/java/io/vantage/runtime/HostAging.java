package io.vantage.runtime;

import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.Topology;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;

/**
 * Removes hosts that no longer answer. Each host on a switch that this replica leads is probed once
 * per {@link #ROUND}, or less often if there are very many. Nothing is committed while the hosts
 * answer. {@link #tick} must always be called on the same thread.
 */
final class HostAging {
  static final Duration ROUND = Duration.ofSeconds(10);

  private static final int MAX_PROBES_PER_TICK = 100;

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
  private final HostLearning hosts;
  private final LongSupplier nanoTime;

  /** The number of consecutive rounds without a reply. */
  private final ConcurrentMap<Key, Integer> missedRounds = new ConcurrentHashMap<>();

  private List<Host> hostsOfRound = List.of();
  private int nextIndex;
  private long nextRoundNanos;

  HostAging(
      Network network,
      MasteredSwitches switches,
      Edges edges,
      HostProbes probes,
      HostLearning hosts,
      LongSupplier nanoTime) {
    this.network = network;
    this.switches = switches;
    this.edges = edges;
    this.probes = probes;
    this.hosts = hosts;
    this.nanoTime = nanoTime;
    this.nextRoundNanos = nanoTime.getAsLong() + ROUND.toNanos();
  }

  /**
   * Resets the count of missed rounds for the given addresses of a host. May be called on any
   * thread.
   */
  void markAlive(Host host) {
    host.addresses().forEach(address -> missedRounds.remove(Key.of(host, address)));
  }

  /** Identifies one address of a host. The address is empty for a host that cannot be probed. */
  private record Key(MacAddress mac, int vlan, Optional<InetAddress> address) {
    static Key of(Host host, InetAddress address) {
      return new Key(host.mac(), host.vlan(), Optional.of(address));
    }
  }

  /** Probes the next hosts of the round. Must be called once a second. */
  void tick() {
    if (nextIndex == hostsOfRound.size() && !beginRound()) {
      return;
    }
    int last =
        Math.min(
            hostsOfRound.size(), nextIndex + 1 + hostsOfRound.size() / (int) ROUND.toSeconds());
    for (int sent = 0; nextIndex < last && sent < MAX_PROBES_PER_TICK; nextIndex++) {
      Host scheduled = hostsOfRound.get(nextIndex);
      sent += hosts.storedEntryOf(scheduled).map(this::check).orElse(0);
    }
  }

  private boolean beginRound() {
    long now = nanoTime.getAsLong();
    if (now - nextRoundNanos < 0) {
      return false;
    }
    Topology topology = network.view().topology();
    hostsOfRound = topology.hosts();
    nextIndex = 0;
    nextRoundNanos = now + ROUND.toNanos();
    missedRounds
        .keySet()
        .removeIf(
            key -> topology.host(key.mac, key.vlan).filter(this::isOnMasteredSwitch).isEmpty());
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
      network.submit(new RemoveHost(host));
      return 0;
    }
    Key unprobed = new Key(host.mac(), host.vlan(), Optional.empty());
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
      hosts.removeAddresses(host, gone);
    }
  }

  /**
   * Removes a host, unless it still has a rule with an idle timeout. Such a rule would have expired
   * if the host had stopped sending.
   */
  private void removeIfIdle(Host host) {
    MatchField source = Field.ETH_SRC.is(host.mac());
    MatchField port = Field.IN_PORT.is(host.location().port());
    boolean isStillSending =
        network
            .view()
            .flows(host.location().dpid(), entry -> entry.rule().idleTimeoutSeconds() > 0)
            .stream()
            .map(FlowEntry::rule)
            .anyMatch(rule -> rule.match().fields().containsAll(List.of(source, port)));
    if (!isStillSending) {
      network.submit(new RemoveHost(host));
    }
  }
}
