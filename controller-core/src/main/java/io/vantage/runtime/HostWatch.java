package io.vantage.runtime;

import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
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

/**
 * Ages out hosts. Probes those at the switches that this replica leads, each of them every {@link
 * #ROUND}, or less often if there are very many; a host that stays silent is removed. While hosts
 * answer, nothing is committed. Confined to one thread.
 */
final class HostWatch {
  static final Duration ROUND = Duration.ofSeconds(10);

  private static final int MAX_ASKED = 100;
  private static final int SILENT_ROUNDS = 3;

  /** For a host that cannot be probed: it has no address, or its port is down. */
  private static final int UNASKED_ROUNDS = 30;

  private final Dispatcher dispatcher;

  /** Consecutive rounds without a sign of life. */
  private final ConcurrentMap<Key, Integer> silent = new ConcurrentHashMap<>();

  private List<Host> round = List.of();
  private int next;
  private long nextRoundNanos;

  HostWatch(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.nextRoundNanos = dispatcher.nanoTime.getAsLong() + ROUND.toNanos();
  }

  /** Takes note of a host that answers, with the address that it has; called by any thread. */
  void heard(Host host) {
    host.addresses().forEach(address -> silent.remove(Key.of(host, address)));
  }

  /** An address of a host that may be gone; without an address, a host that cannot be probed. */
  private record Key(MacAddress mac, int vlan, Optional<InetAddress> address) {
    static Key of(Host host, InetAddress address) {
      return new Key(host.mac(), host.vlan(), Optional.of(address));
    }
  }

  /** Continues the round; must be called once a second. */
  void tick() {
    if (next == round.size() && !beginRound()) {
      return;
    }
    int last = Math.min(round.size(), next + 1 + round.size() / (int) ROUND.toSeconds());
    for (int asked = 0; next < last && asked < MAX_ASKED; next++) {
      Host then = round.get(next);
      asked += dispatcher.hosts.known(then).map(this::look).orElse(0);
    }
  }

  private boolean beginRound() {
    long now = dispatcher.nanoTime.getAsLong();
    if (now - nextRoundNanos < 0) {
      return false;
    }
    Topology topology = dispatcher.view.topology();
    round = topology.hosts();
    next = 0;
    nextRoundNanos = now + ROUND.toNanos();
    silent
        .keySet()
        .removeIf(key -> topology.host(key.mac, key.vlan).filter(this::isOurs).isEmpty());
    return true;
  }

  private boolean isOurs(Host host) {
    return dispatcher.router.acting(host.location().dpid()).isPresent();
  }

  /** Checks a host; returns the number of probes. */
  private int look(Host host) {
    if (!isOurs(host)) {
      return 0;
    }
    if (dispatcher.edges.isInternalPort(host.location())) {
      dispatcher.network.submit(new RemoveHost(host));
      return 0;
    }
    Key unasked = new Key(host.mac(), host.vlan(), Optional.empty());
    if (host.addresses().isEmpty() || !dispatcher.edges.isEdge(host.location())) {
      if (silent.merge(unasked, 1, Integer::sum) >= UNASKED_ROUNDS) {
        forget(host);
        return 0;
      }
      // Its port is down, but it may be elsewhere: after an unanswered probe, all hosts are asked.
      host.addresses().forEach(address -> dispatcher.probes.confirm(host, address));
      return host.addresses().size();
    }
    silent.remove(unasked);
    dispatcher.probes.silent(host, host.addresses()).thenAccept(silent -> judge(host, silent));
    return host.addresses().size();
  }

  private void judge(Host host, Set<InetAddress> unanswered) {
    Set<InetAddress> gone = new HashSet<>(unanswered);
    gone.removeIf(address -> silent.merge(Key.of(host, address), 1, Integer::sum) < SILENT_ROUNDS);
    if (gone.equals(host.addresses())) {
      forget(host);
    } else if (!gone.isEmpty()) {
      dispatcher.hosts.withdraw(host, gone);
    }
  }

  /** Removes a host, unless a rule with an idle timeout shows that it is still sending. */
  private void forget(Host host) {
    MatchField source = Field.ETH_SRC.is(host.mac());
    MatchField port = Field.IN_PORT.is(host.location().port());
    boolean sends =
        dispatcher
            .view
            .flows(host.location().dpid(), entry -> entry.rule().idleTimeoutSeconds() > 0)
            .stream()
            .map(FlowEntry::rule)
            .anyMatch(rule -> rule.match().fields().containsAll(List.of(source, port)));
    if (!sends) {
      dispatcher.network.submit(new RemoveHost(host));
    }
  }
}
