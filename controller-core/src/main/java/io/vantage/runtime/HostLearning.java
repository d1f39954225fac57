package io.vantage.runtime;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.network.HostKey;
import io.vantage.network.NetworkCommand.RemoveAddresses;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.Receipt;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Turns sightings of hosts into as few commands as possible: none for what is known, one at a time
 * for what many packets report, and one move of a host per {@link #SETTLING}, so that two hosts
 * with the same address cannot flood the log. Each port has a budget of commands and of hosts.
 * Thread-safe.
 */
final class HostLearning {
  /** Changes of hosts that a port may cause at once; then one per {@link #INTERVAL}. */
  static final int BURST = 2_000;

  static final Duration INTERVAL = Duration.ofMillis(20);

  /** Addresses of the hosts at one port; a host without any counts as one. */
  static final int MAX_PER_PORT = 4_096;

  /** How often a host may take one address from others. */
  private static final Duration TAKING = Duration.ofSeconds(10);

  /** Of the hosts that have an address, so many are asked when another claims it. */
  private static final int MAX_RIVALS = 4;

  private static final Duration SETTLING = Duration.ofMillis(500);
  private static final Duration VISIBLE = Duration.ofSeconds(1);
  private static final Duration REFUSED = Duration.ofMillis(100);
  private static final int MAX_UNDER_WAY = 16_384;

  private final Dispatcher dispatcher;
  private final ExpiringSet<HostKey> moved;
  private final ExpiringSet<Claim> claims;
  private final PortRateLimiter changes;

  /** Ports whose hosts have changed since they were last counted. */
  private final Set<ConnectPoint> grown = ConcurrentHashMap.newKeySet();

  /** Hosts with a command in flight, and all that is known of them by now. Guarded by itself. */
  private final Map<HostKey, Host> underWay = new HashMap<>();

  private record Claim(HostKey host, InetAddress address) {}

  HostLearning(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.moved = new ExpiringSet<>(MAX_UNDER_WAY, SETTLING, dispatcher.nanoTime);
    this.claims = new ExpiringSet<>(MAX_UNDER_WAY, TAKING, dispatcher.nanoTime);
    this.changes = new PortRateLimiter("changes of hosts", BURST, INTERVAL, dispatcher.nanoTime);
  }

  void learn(Host seen) {
    if (!knows(seen)
        && begin(seen, known(seen).filter(host -> displaces(seen, host)).isPresent())) {
      submit(seen);
    }
  }

  /** Returns whether the next packet might undo the change: a move, or one address for another. */
  private static boolean displaces(Host seen, Host known) {
    return !known.location().equals(seen.location())
        || !known.and(seen.addresses()).addresses().containsAll(seen.addresses());
  }

  /** Returns whether the host is known at this location, with at least these addresses. */
  boolean knows(Host seen) {
    return known(seen)
        .filter(host -> host.location().equals(seen.location()))
        .filter(host -> host.addresses().containsAll(seen.addresses()))
        .isPresent();
  }

  /** Returns what is known of the host by now. */
  Optional<Host> known(Host seen) {
    return dispatcher.view.topology().host(seen.mac(), seen.vlan());
  }

  /** Allows one command per host at a time, since the next one builds on the result of this one. */
  private boolean begin(Host seen, boolean move) {
    HostKey key = HostKey.of(seen);
    synchronized (underWay) {
      Host before = underWay.get(key);
      if (before != null) {
        boolean same = before.location().equals(seen.location());
        underWay.put(key, same ? seen.and(before.addresses()) : seen);
        return false;
      }
      if (underWay.size() >= MAX_UNDER_WAY
          || (move && !moved.add(key))
          || !changes.tryAcquire(seen.location())) {
        return false;
      }
      underWay.put(key, seen);
      return true;
    }
  }

  private void submit(Host seen) {
    Optional<Host> known = known(seen);
    long now = dispatcher.time.clock().millis();
    Host host = known.map(before -> after(before, seen, now)).orElse(seen.since(now));
    CompletableFuture<Receipt> update = dispatcher.network.submit(new UpdateHost(host));
    known
        .filter(before -> !before.location().dpid().equals(host.location().dpid()))
        .ifPresent(
            before -> update.thenRun(() -> dispatcher.network.submit(new RemoveHost(before))));
    update
        .thenCompose(receipt -> dispatcher.network.await(receipt, VISIBLE))
        .whenComplete(
            (done, error) -> {
              if (update.isCompletedExceptionally()) {
                // A host whose packets come from an impossible location must not flood the log.
                dispatcher.after(REFUSED, () -> end(seen));
              } else {
                end(seen);
              }
            });
    takeFromOthers(seen);
  }

  /** Of two locations the later one wins, whatever the clocks of two replicas say. */
  private static Host after(Host known, Host seen, long now) {
    return known.location().equals(seen.location())
        ? seen.since(known.sinceMillis())
        : seen.and(known.addresses()).since(Math.max(now, known.sinceMillis() + 1));
  }

  /** Continues with what packets have reported meanwhile, even if this command failed. */
  private void end(Host seen) {
    Host now;
    synchronized (underWay) {
      now = underWay.remove(HostKey.of(seen));
    }
    grown.add(seen.location());
    if (!now.equals(seen)) {
      learn(now);
    }
  }

  /** Removes hosts from ports that have too many; must be called once a second. */
  void trim() {
    for (ConnectPoint port : grown) {
      grown.remove(port);
      List<Host> surplus = surplus(dispatcher.view.topology().hostsAt(port));
      if (!surplus.isEmpty()) {
        changes.warn(port, MAX_PER_PORT + " addresses of hosts");
      }
      surplus.stream()
          .limit(BURST)
          .forEach(host -> dispatcher.network.submit(new RemoveHost(host)));
    }
  }

  /** Spares the oldest hosts, which were there before a flood, and the newest, which follow it. */
  private static List<Host> surplus(List<Host> all) {
    int excess = all.stream().mapToInt(HostLearning::weight).sum() - MAX_PER_PORT;
    List<Host> surplus = new ArrayList<>();
    if (excess > 0) {
      int older = 0;
      for (Host host : all.stream().sorted(Comparator.comparingLong(Host::sinceMillis)).toList()) {
        if (older >= MAX_PER_PORT / 2 && older < MAX_PER_PORT / 2 + excess) {
          surplus.add(host);
        }
        older += weight(host);
      }
    }
    return surplus;
  }

  private static int weight(Host host) {
    return Math.max(1, host.addresses().size());
  }

  /**
   * Removes the addresses of a host from all others that no longer answer for them, and announces
   * that: hosts that talked to the former owner would otherwise go on for half a minute and more.
   * An owner that answers keeps its address: claims may be forged, and routers share addresses. So
   * does a silent one if the claimant took the address a moment ago: the two would take turns.
   */
  private void takeFromOthers(Host claimant) {
    SetMultimap<Host, InetAddress> rivals = LinkedHashMultimap.create();
    for (InetAddress address : claimant.addresses()) {
      List<Host> others =
          dispatcher.view.topology().hostsWith(address).stream()
              .filter(
                  other -> other.vlan() == claimant.vlan() && !other.mac().equals(claimant.mac()))
              .filter(
                  other ->
                      dispatcher
                          .edges
                          .paths()
                          .areJoined(other.location().dpid(), claimant.location().dpid()))
              .limit(MAX_RIVALS)
              .toList();
      if (!others.isEmpty() && claims.add(new Claim(HostKey.of(claimant), address))) {
        others.forEach(other -> rivals.put(other, address));
      }
    }
    for (Host other : rivals.keySet()) {
      dispatcher
          .probes
          .givenUp(other, rivals.get(other))
          .thenAccept(taken -> take(taken, other, claimant));
    }
  }

  private void take(Set<InetAddress> addresses, Host from, Host to) {
    withdraw(from, addresses);
    for (InetAddress address : addresses) {
      dispatcher.router.broadcast(Frames.announcement(to.mac(), address, to.vlan()), to.location());
    }
  }

  /** Removes addresses from a host, unless it has moved. */
  void withdraw(Host host, Set<InetAddress> addresses) {
    known(host)
        .filter(now -> now.location().equals(host.location()))
        .filter(now -> !Collections.disjoint(now.addresses(), addresses))
        .ifPresent(now -> dispatcher.network.submit(new RemoveAddresses(now, addresses)));
  }
}
