package io.vantage.runtime;

import com.google.common.collect.Sets;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.network.HostKey;
import io.vantage.network.NetworkCommand.RemoveAddresses;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.Receipt;
import io.vantage.network.Topology;
import io.vantage.northbound.ExpiringSet;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Turns sightings of hosts into as few commands as possible: none for what is known, one at a time
 * for what many packets report, and one move of a host per {@link #SETTLING}, so that two hosts
 * with the same address cannot flood the log. Thread-safe.
 */
final class HostLearning {
  private static final Duration SETTLING = Duration.ofMillis(500);
  private static final Duration VISIBLE = Duration.ofSeconds(1);
  private static final Duration REFUSED = Duration.ofMillis(100);
  private static final int MAX_UNDER_WAY = 16_384;

  private final Dispatcher dispatcher;
  private final ExpiringSet<HostKey> moved;

  /** Hosts with a command in flight, and all that is known of them by now. Guarded by itself. */
  private final Map<HostKey, Host> underWay = new HashMap<>();

  HostLearning(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.moved = new ExpiringSet<>(MAX_UNDER_WAY, SETTLING, dispatcher.nanoTime);
  }

  void learn(Host seen) {
    boolean moved =
        known(seen).filter(host -> !host.location().equals(seen.location())).isPresent();
    if (!knows(seen) && begin(seen, moved)) {
      submit(seen);
    }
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
      if (underWay.size() >= MAX_UNDER_WAY || (move && !moved.add(key))) {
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
        .filter(before -> !before.location().device().equals(host.location().device()))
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
    if (!now.equals(seen)) {
      learn(now);
    }
  }

  /**
   * Removes the addresses of a host from all others that no longer answer for them, and announces
   * that: hosts that talked to the former owner would otherwise go on for half a minute and more.
   * An owner that answers keeps its address: claims may be forged, and routers share addresses.
   */
  private void takeFromOthers(Host claimant) {
    Topology topology = dispatcher.view.topology();
    for (Host other :
        claimant.addresses().stream()
            .flatMap(each -> topology.hostsWith(each).stream())
            .distinct()
            .toList()) {
      Set<InetAddress> theirs = Sets.intersection(other.addresses(), claimant.addresses());
      if (other.vlan() == claimant.vlan() && !other.mac().equals(claimant.mac())) {
        dispatcher.probes.givenUp(other, theirs).thenAccept(taken -> take(taken, other, claimant));
      }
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
