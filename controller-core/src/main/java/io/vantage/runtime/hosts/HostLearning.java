package io.vantage.runtime.hosts;

import io.vantage.concurrent.TimeSource;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.RemoveHost;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.Receipt;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.runtime.delivery.PacketRouter;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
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

  private static final Duration MOVE_INTERVAL = Duration.ofMillis(500);
  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int MAX_IN_FLIGHT = 16_384;

  private final Network network;
  private final AddressConflicts conflicts;
  private final ScheduledExecutorService timer;
  private final Clock clock;
  private final ExpiringSet<HostKey> recentlyMoved;
  private final PortRateLimiter rateLimiter;

  /** Ports whose hosts have changed since they were last counted. */
  private final Set<ConnectPoint> changedPorts = ConcurrentHashMap.newKeySet();

  /** The hosts with a command in flight, each with its latest report. Guarded by its own lock. */
  private final Map<HostKey, Host> inFlight = new HashMap<>();

  public HostLearning(
      Network network,
      PacketRouter router,
      HostProbes probes,
      ScheduledExecutorService timer,
      TimeSource time) {
    this.network = network;
    this.conflicts = new AddressConflicts(network, router, probes, timer, time, this::learn);
    this.timer = timer;
    this.clock = time.clock();
    this.recentlyMoved = new ExpiringSet<>(MAX_IN_FLIGHT, MOVE_INTERVAL, time.nanoTime());

    this.rateLimiter = new PortRateLimiter("host updates", BURST, INTERVAL, time.nanoTime());
  }

  /** Records a host that has sent a frame. */
  public void learn(Host reported) {
    learn(reported, /* isProbeReply= */ false);
  }

  private void learn(Host reported, boolean isProbeReply) {
    if (HostProbes.isKnown(reported, network.view().topology())) {
      return;
    }
    Optional<Host> known = storedEntryOf(reported);
    // A reply that only returns a host must not cause the next probe, or duplicates would take
    // turns for ever.
    known
        .filter(host ->
            !host.location().equals(reported.location())
                && network.view().topology().isInService(host.location()))
        .filter(host -> !(isProbeReply && host.addresses().containsAll(reported.addresses())))
        .ifPresent(host -> conflicts.checkMove(host, reported));
    Host believed = conflicts.withoutDoubtfulAddresses(reported);
    if (!HostProbes.isKnown(believed, network.view().topology())
        && tryStart(believed, known.filter(host -> mayFlap(believed, host)).isPresent())) {
      submit(believed);
    }
  }

  /** Records a host that has answered a probe. */
  public void learnFromProbe(Host reported) {
    conflicts.answered(reported);
    learn(reported, /* isProbeReply= */ true);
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

  /**
   * Returns the entry that a report updates. A host at a working port of another LAN is another
   * host.
   */
  private Optional<Host> storedEntryOf(Host reported) {
    Topology topology = network.view().topology();
    return topology
        .entryOf(reported)
        .filter(known ->
            topology.areJoined(known.location().dpid(), reported.location().dpid())
                || !topology.isInService(known.location()));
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
    boolean isAlsoInOtherLans =
        network.view().topology().entriesOf(HostKey.of(reported)).size()
            > (known.isPresent() ? 1 : 0);
    long now = clock.millis();
    Host host =
        known.map(before -> merge(before, reported, now)).orElse(reported.withSinceMillis(now));
    CompletableFuture<Receipt> update =
        network.submit(
            isAlsoInOtherLans ? new NetworkCommand.UpdateHostAtSwitch(host) : new UpdateHost(host));
    known
        .filter(before -> !before.location().dpid().equals(host.location().dpid()))
        .ifPresent(before -> update.thenRun(() -> network.submit(new RemoveHost(before))));
    update
        .thenCompose(receipt -> network.await(receipt, VIEW_TIMEOUT))
        .whenComplete((done, error) -> {
          if (update.isCompletedExceptionally()) {
            // Wait before the next attempt, so that a host at an invalid location cannot flood
            // the log.
            timer.schedule(() -> finish(reported), RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
          } else {
            finish(reported);
          }
        });

    known
        .filter(before -> !network.view().topology().isInService(before.location()))
        .ifPresent(before -> conflicts.inherited(reported));
    conflicts.checkAddresses(reported);
  }

  /**
   * Merges a report into the known entry. A new location always gets a later time than the old one,
   * even if the clocks of the replicas differ.
   */
  private Host merge(Host known, Host reported, long now) {
    return known.location().equals(reported.location())
        ? reported.withSinceMillis(known.sinceMillis())
        : reported
            .withAddedAddresses(isDisplaced(reported) ? Set.of() : known.addresses())
            .withSinceMillis(Math.max(now, known.sinceMillis() + 1));
  }

  /** A host that returns to its displaced entry still has its own addresses there. */
  private boolean isDisplaced(Host reported) {
    return network.view().topology().displacedHosts().stream()
        .anyMatch(host ->
            HostKey.of(host).equals(HostKey.of(reported))
                && host.location().equals(reported.location()));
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
}
