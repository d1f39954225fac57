package io.vantage.runtime.hosts;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand.RemoveAddresses;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.Receipt;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.path.Paths;
import io.vantage.runtime.delivery.PacketRouter;
import java.net.InetAddress;
import java.time.Clock;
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
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Stores hosts in the replicated state when apps report them, with as few commands as possible. A
 * report that contains nothing new causes no command, and each host has at most one command in
 * flight. A host moves at most once per {@link #MOVE_INTERVAL}, so that two hosts with the same MAC
 * address cannot flood the log. Each port has a rate limit for updates, and a maximum number of
 * hosts. Thread-safe.
 */
public final class HostLearning {
  /**
   * The number of host updates that a port may cause in a burst. After that, the port may cause one
   * update per {@link #INTERVAL}.
   */
  public static final int BURST = 2_000;

  static final Duration INTERVAL = Duration.ofMillis(20);

  /** Maximum number of host addresses at one port. A host without an address counts as one. */
  static final int MAX_PER_PORT = 4_096;

  /** The minimum time between two attempts of a host to take the same address from other hosts. */
  private static final Duration CLAIM_INTERVAL = Duration.ofSeconds(10);

  /** How many current owners of an address are probed when another host claims it. */
  private static final int MAX_OWNERS_PROBED = 4;

  private static final Duration MOVE_INTERVAL = Duration.ofMillis(500);
  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int MAX_IN_FLIGHT = 16_384;

  private final Network network;
  private final Paths paths;
  private final PacketRouter router;
  private final HostProbes probes;
  private final ScheduledExecutorService timer;
  private final Clock clock;
  private final ExpiringSet<HostKey> recentlyMoved;
  private final ExpiringSet<Claim> claims;
  private final PortRateLimiter rateLimiter;

  /** Ports whose hosts have changed since they were last counted. */
  private final Set<ConnectPoint> changedPorts = ConcurrentHashMap.newKeySet();

  /** The hosts with a command in flight, each with its latest report. Guarded by its own lock. */
  private final Map<HostKey, Host> inFlight = new HashMap<>();

  private record Claim(HostKey host, InetAddress address) {}

  public HostLearning(
      Network network,
      Paths paths,
      PacketRouter router,
      HostProbes probes,
      ScheduledExecutorService timer,
      TimeSource time) {
    this.network = network;
    this.paths = paths;
    this.router = router;
    this.probes = probes;
    this.timer = timer;
    this.clock = time.clock();
    this.recentlyMoved = new ExpiringSet<>(MAX_IN_FLIGHT, MOVE_INTERVAL, time.nanoTime());
    this.claims = new ExpiringSet<>(MAX_IN_FLIGHT, CLAIM_INTERVAL, time.nanoTime());
    this.rateLimiter = new PortRateLimiter("host updates", BURST, INTERVAL, time.nanoTime());
  }

  public void learn(Host reported) {
    if (!HostProbes.isKnown(reported, network.view().topology())
        && tryStart(
            reported,
            storedEntryOf(reported).filter(host -> mayFlap(reported, host)).isPresent())) {
      submit(reported);
    }
  }

  /**
   * Returns whether the next packet might undo the change. That is the case if the host moves, or
   * if one of its addresses replaces another.
   */
  private static boolean mayFlap(Host reported, Host known) {
    return !known.location().equals(reported.location())
        || !known
            .withAddedAddresses(reported.addresses())
            .addresses()
            .containsAll(reported.addresses());
  }

  /** Returns the current entry of the host in the topology. */
  Optional<Host> storedEntryOf(Host reported) {
    return network.view().topology().host(reported.mac(), reported.vlan());
  }

  /**
   * Returns whether a command for the host may be submitted now. Only one may be in flight per
   * host, because the next command builds on its result.
   */
  private boolean tryStart(Host reported, boolean mayBeFlapping) {
    HostKey key = HostKey.of(reported);
    synchronized (inFlight) {
      Host before = inFlight.get(key);
      if (before != null) {
        boolean same = before.location().equals(reported.location());
        inFlight.put(key, same ? reported.withAddedAddresses(before.addresses()) : reported);
        return false;
      }
      if (inFlight.size() >= MAX_IN_FLIGHT
          || (mayBeFlapping && !recentlyMoved.add(key))
          || !rateLimiter.tryAcquire(reported.location())) {
        return false;
      }
      inFlight.put(key, reported);
      return true;
    }
  }

  private void submit(Host reported) {
    Optional<Host> known = storedEntryOf(reported);
    long now = clock.millis();
    Host host =
        known.map(before -> merge(before, reported, now)).orElse(reported.withSinceMillis(now));
    CompletableFuture<Receipt> update = network.submit(new UpdateHost(host));
    known
        .filter(before -> !before.location().dpid().equals(host.location().dpid()))
        .ifPresent(before -> update.thenRun(() -> network.submit(new RemoveHost(before))));
    update
        .thenCompose(receipt -> network.await(receipt, VIEW_TIMEOUT))
        .whenComplete(
            (done, error) -> {
              if (update.isCompletedExceptionally()) {
                // Wait before the next attempt, so that a host at an invalid location cannot flood
                // the log.
                timer.schedule(() -> finish(reported), RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
              } else {
                finish(reported);
              }
            });
    resolveConflicts(reported);
  }

  /**
   * Merges a report into the known entry. A new location always gets a later time than the old one,
   * even if the clocks of the replicas differ.
   */
  private static Host merge(Host known, Host reported, long now) {
    return known.location().equals(reported.location())
        ? reported.withSinceMillis(known.sinceMillis())
        : reported
            .withAddedAddresses(known.addresses())
            .withSinceMillis(Math.max(now, known.sinceMillis() + 1));
  }

  /** Ends a command, successful or not, and continues with the reports that arrived meanwhile. */
  private void finish(Host reported) {
    Host latest;
    synchronized (inFlight) {
      latest = inFlight.remove(HostKey.of(reported));
    }
    changedPorts.add(reported.location());
    if (!latest.equals(reported)) {
      learn(latest);
    }
  }

  /** Removes hosts from the ports that have too many. Must be called once a second. */
  public void enforceHostLimit() {
    for (ConnectPoint port : changedPorts) {
      changedPorts.remove(port);
      List<Host> surplus = hostsToRemove(network.view().topology().hostsAt(port));
      if (!surplus.isEmpty()) {
        rateLimiter.warn(port, MAX_PER_PORT + " host addresses");
      }
      surplus.stream().limit(BURST).forEach(host -> network.submit(new RemoveHost(host)));
    }
  }

  /**
   * Selects the hosts to remove from a full port. It keeps the oldest hosts, which were there
   * before a flood of spoofed addresses, and the newest, which may have come after it.
   */
  private static List<Host> hostsToRemove(List<Host> all) {
    int excess = all.stream().mapToInt(HostLearning::addressCount).sum() - MAX_PER_PORT;
    List<Host> surplus = new ArrayList<>();
    if (excess > 0) {
      int olderAddresses = 0;
      for (Host host : all.stream().sorted(Comparator.comparingLong(Host::sinceMillis)).toList()) {
        if (olderAddresses >= MAX_PER_PORT / 2 && olderAddresses < MAX_PER_PORT / 2 + excess) {
          surplus.add(host);
        }
        olderAddresses += addressCount(host);
      }
    }
    return surplus;
  }

  private static int addressCount(Host host) {
    return Math.max(1, host.addresses().size());
  }

  /**
   * Handles a host that claims addresses of other hosts. A previous owner that no longer answers
   * loses the address. The change is announced with a gratuitous ARP or an unsolicited
   * advertisement, because other hosts would use their stale cache entries for half a minute or
   * more.
   *
   * <p>An owner that answers keeps its address, because claims may be forged and routers share
   * addresses. A host's claim is ignored if the same host has just made the same claim, because the
   * address would otherwise flap between two hosts.
   */
  private void resolveConflicts(Host claimant) {
    SetMultimap<Host, InetAddress> owners = LinkedHashMultimap.create();
    for (InetAddress address : claimant.addresses()) {
      List<Host> others =
          network.view().topology().hostsWith(address).stream()
              .filter(
                  other -> other.vlan() == claimant.vlan() && !other.mac().equals(claimant.mac()))
              .filter(other -> paths.areJoined(other.location().dpid(), claimant.location().dpid()))
              .limit(MAX_OWNERS_PROBED)
              .toList();
      if (!others.isEmpty() && claims.add(new Claim(HostKey.of(claimant), address))) {
        others.forEach(other -> owners.put(other, address));
      }
    }
    for (Host other : owners.keySet()) {
      probes
          .releasedAddresses(other, owners.get(other))
          .thenAccept(taken -> transferAddresses(taken, other, claimant));
    }
  }

  private void transferAddresses(Set<InetAddress> addresses, Host from, Host to) {
    removeAddresses(from, addresses);
    for (InetAddress address : addresses) {
      router.broadcast(Frames.announcement(to.mac(), address, to.vlan()), to.location());
    }
  }

  /** Removes addresses from a host, unless it has moved. */
  void removeAddresses(Host host, Set<InetAddress> addresses) {
    storedEntryOf(host)
        .filter(stored -> stored.location().equals(host.location()))
        .filter(stored -> !Collections.disjoint(stored.addresses(), addresses))
        .ifPresent(stored -> network.submit(new RemoveAddresses(stored, addresses)));
  }
}
