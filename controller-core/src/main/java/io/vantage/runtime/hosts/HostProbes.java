package io.vantage.runtime.hosts;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.runtime.delivery.ConflictDetection;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.Edges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Probes whether a host is still at its known location and still has its address, with ARP or
 * neighbour discovery. The replica that leads the host's switch sends the probe, also on behalf of
 * other replicas. If a host does not answer, the request is broadcast, at a limited rate.
 * Thread-safe and non-blocking.
 */
public final class HostProbes {
  /**
   * How long to wait for the reply to a probe, not counting the delay between this replica and the
   * switch.
   */
  static final Duration TIMEOUT = Duration.ofMillis(80);

  /** The delay before the previous owner of an address is probed a second time. */
  private static final Duration TAKEOVER_DELAY = Duration.ofSeconds(1);

  /**
   * How long to wait for another replica that probes. A host repeats its request after this time.
   */
  private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(1);

  private static final Rpc<Host, Boolean> PROBE = Rpc.of("probe-host", Host.class, Boolean.class);

  private static final int MAX_PENDING = 4096;
  private static final int MAX_SEARCHES = 100;
  private static final int MAX_SEARCHED_VLANS = 16;
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

  private final ClusterMessaging messaging;
  private final MasteredSwitches switches;
  private final PacketRouter router;
  private final Edges edges;
  private final ConflictDetection conflicts;
  private final ProbeReplyFilter replyFilter;
  private final ScheduledExecutorService timer;
  private final Listener listener;

  /**
   * The unanswered probes. The key is the host with only the probed address, and with {@code
   * sinceMillis} set to 0.
   */
  private final ConcurrentMap<Host, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();

  /**
   * The probes that other replicas send for this one, with the same keys. Concurrent callers share
   * them.
   */
  private final ConcurrentMap<Host, CompletableFuture<Boolean>> pendingElsewhere =
      new ConcurrentHashMap<>();

  private final ExpiringSet<Host> recentlySearched;
  private final PortRateLimiter searchRateLimiter;

  /** Receives the probe results that must not count as a missed reply. */
  public interface Listener {
    /**
     * Reports a host with one of its addresses.
     *
     * @param answered true if the host has answered, however late, and false if the probe could not
     *     be sent
     */
    void onProbeResult(Host host, boolean answered);
  }

  public HostProbes(
      ClusterMessaging messaging,
      MasteredSwitches switches,
      PacketRouter router,
      Edges edges,
      ConflictDetection conflicts,
      ProbeReplyFilter replyFilter,
      ScheduledExecutorService timer,
      LongSupplier nanoTime,
      Listener listener) {
    this.messaging = messaging;
    this.switches = switches;
    this.router = router;
    this.edges = edges;
    this.conflicts = conflicts;
    this.replyFilter = replyFilter;
    this.timer = timer;
    this.listener = listener;
    this.recentlySearched = new ExpiringSet<>(MAX_SEARCHES, SEARCH_INTERVAL, nanoTime);
    this.searchRateLimiter =
        new PortRateLimiter(
            "searches for silent hosts", MAX_SEARCHES / 4, SEARCH_INTERVAL.dividedBy(10), nanoTime);
  }

  public void start() {
    PROBE.serve(messaging, (from, target) -> onRequest(target));
  }

  private CompletableFuture<Boolean> onRequest(Host target) {
    return switches
        .active(target.location().dpid())
        .map(sw -> probe(target, Iterables.getOnlyElement(target.addresses()), sw))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  /**
   * Probes one address of a host. The future completes with whether the host has answered in time,
   * and never fails.
   */
  public CompletableFuture<Boolean> confirm(Host host, InetAddress address) {
    Host target = host.withAddresses(Set.of(address)).withSinceMillis(0);
    DatapathId dpid = host.location().dpid();
    Optional<SwitchHandle> sw = switches.active(dpid);
    if (sw.isPresent()) {
      return probe(target, address, sw.get());
    }
    CompletableFuture<Boolean> answer = pendingElsewhere.computeIfAbsent(target, this::askMaster);
    return answer.whenComplete((answered, error) -> pendingElsewhere.remove(target, answer));
  }

  private CompletableFuture<Boolean> askMaster(Host target) {
    return switches
        .masters
        .call(target.location().dpid(), PROBE, target, REMOTE_TIMEOUT)
        .exceptionally(error -> false);
  }

  /**
   * Asks who has an address, without a tag and in the VLANs of known hosts. Those that answer are
   * learned.
   */
  public void search(InetAddress address) {
    IntStream.concat(IntStream.of(0), edges.topology().get().hosts().stream().mapToInt(Host::vlan))
        .distinct()
        .limit(MAX_SEARCHED_VLANS)
        .mapToObj(vlan -> Frames.whoHas(MacAddress.BROADCAST, address, vlan))
        .forEach(frame -> router.broadcast(frame, ConnectPoint.NOWHERE));
  }

  /**
   * Probes several addresses of a host, and completes with those for which it has not answered in
   * time.
   */
  CompletableFuture<Set<InetAddress>> unansweredAddresses(Host host, Set<InetAddress> addresses) {
    Map<InetAddress, CompletableFuture<Boolean>> answers = new HashMap<>();
    addresses.forEach(address -> answers.put(address, confirm(host, address)));
    return Async.allOf(answers.values())
        .thenApply(done -> Maps.filterValues(answers, answer -> !answer.join()).keySet());
  }

  /**
   * Finds the addresses that a host has given up, after another host has claimed them. In a planned
   * takeover the old owner may still answer for a moment, so it is probed a second time. So is an
   * owner whose switch is between two masters, because no probe has reached it.
   */
  CompletableFuture<Set<InetAddress>> releasedAddresses(Host host, Set<InetAddress> addresses) {
    return unansweredAddresses(host, addresses)
        .thenCompose(gone -> {
          if (gone.containsAll(addresses) && !switches.lacksLeader(host.location().dpid())) {
            return CompletableFuture.completedFuture(gone);
          }
          CompletableFuture<Set<InetAddress>> later = new CompletableFuture<>();
          timer.schedule(
              () -> unansweredAddresses(host, addresses).thenAccept(later::complete),
              TAKEOVER_DELAY.toNanos(),
              TimeUnit.NANOSECONDS);
          return later;
        });
  }

  /** Sends a probe. Concurrent callers for the same host and address share one probe. */
  private CompletableFuture<Boolean> probe(Host target, InetAddress address, SwitchHandle sw) {
    if (conflicts.isChecking(target.mac(), target.vlan(), address)) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> before = pending.putIfAbsent(target, answer);
    if (before != null) {
      return before;
    }
    byte[] frame = Frames.whoHas(target.mac(), address, target.vlan());
    boolean sent =
        pending.size() <= MAX_PENDING
            && sw.packetOut(frame, List.of(new Action.Output(target.location().port())));
    if (sent) {
      timer.schedule(
          () -> allowForDelay(target, answer, sw), TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } else {
      listener.onProbeResult(target, false);
      giveUp(target, answer, /* search= */ true);
    }
    return answer;
  }

  /**
   * Gives an unanswered probe two more round trips to its switch. The probe or the reply may be
   * waiting in a queue, and a false timeout would cause a broadcast, which makes all queues longer.
   */
  private void allowForDelay(Host target, CompletableFuture<Boolean> answer, SwitchHandle sw) {
    if (!answer.isDone()) {
      // A failed echo request means that the switch is overloaded or gone, so the host may well be
      // there.
      var _ =
          sw.channel
              .echo()
              .thenCompose(roundTrip -> sw.channel.echo())
              .whenComplete((roundTrip, error) -> giveUp(target, answer, error == null));
    }
  }

  private void giveUp(Host target, CompletableFuture<Boolean> answer, boolean search) {
    if (pending.remove(target, answer)) {
      answer.complete(false);
      if (search) {
        broadcastSearch(target, Iterables.getOnlyElement(target.addresses()));
      }
    }
  }

  /** Returns whether the host is known at this location, with at least these addresses. */
  public static boolean isKnown(Host seen, Topology topology) {
    return topology
        .entryOf(seen)
        .filter(host -> host.location().equals(seen.location()))
        .filter(host -> host.addresses().containsAll(seen.addresses()))
        .isPresent();
  }

  /**
   * Broadcasts a request for the address of a known host that does not answer. The host may have
   * moved, or another host may have its address now.
   */
  private void broadcastSearch(Host silent, InetAddress address) {
    if (isKnown(silent, edges.topology().get())
        && !conflicts.isChecking(MacAddress.BROADCAST, silent.vlan(), address)
        && !recentlySearched.contains(silent)
        && searchRateLimiter.tryAcquire(silent.location())
        && recentlySearched.add(silent)) {
      router.broadcast(
          Frames.whoHas(MacAddress.BROADCAST, address, silent.vlan()),
          new ConnectPoint(silent.location().dpid(), PortNumbers.ANY));
    }
  }

  /**
   * Consumes a packet that is not meant for the apps: a reply to a probe, or a probe that came back
   * over a link that is not known yet.
   *
   * @return false for any other packet
   */
  public boolean consume(PacketIn packet) {
    byte[] frame = packet.data();
    if (EthernetHeader.dst(frame) == Frames.CONTROLLER.value()) {
      EthernetFrame.parse(frame).ifPresent(answer -> onReply(answer, packet));
      return true;
    }
    if (EthernetHeader.src(frame) == Frames.CONTROLLER.value()) {
      return true;
    }
    conflicts.inspect(frame, packet.receivedAt());
    return false;
  }

  private void onReply(EthernetFrame frame, PacketIn packet) {
    ConnectPoint at = packet.receivedAt();
    Optional<InetAddress> address = frame.claimedAddress();
    Optional<ConnectPoint> location =
        edges
            .hostPort(at)
            .or(() ->
                Optional.of(at).filter(port -> edges.isNewPortOf(frame.src(), frame.vlan(), port)));
    if (address.isPresent() && location.isPresent()) {
      Host host = new Host(frame.src(), frame.vlan(), Set.of(address.get()), location.get(), 0);
      if (replyFilter.accepts(packet, host, pending.containsKey(host))) {
        listener.onProbeResult(host, true);
        Optional.ofNullable(pending.remove(host)).ifPresent(answer -> answer.complete(true));
      }
    }
  }
}
