package io.vantage.runtime.hosts;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand.RemoveAddresses;
import io.vantage.network.PortAlarm;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.runtime.delivery.PacketRouter;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the previous owner when another port claims a MAC or IP address. If it no longer answers,
 * that was a move or a failover. Otherwise an alarm names both ports. Thread-safe.
 */
final class AddressConflicts {

  /** The minimum time between two attempts of a host to take the same address from other hosts. */
  private static final Duration CLAIM_INTERVAL = Duration.ofSeconds(10);

  /** How many current owners of an address are probed when another host claims it. */
  private static final int MAX_OWNERS_PROBED = 4;

  /**
   * The old port of a host may answer for this long after a planned move. Its reply gets the same
   * time again.
   */
  private static final Duration MOVE_TIME = Duration.ofSeconds(1);

  private static final int MAX_CLAIMS = 16_384;

  private final Network network;
  private final PacketRouter router;
  private final HostProbes probes;
  private final ScheduledExecutorService timer;
  private final Clock clock;
  private final Consumer<Host> learn;
  private final ExpiringSet<Claim> claims;
  private final ExpiringSet<Move> repeated;
  private final ExpiringSet<Move> heirs;
  private final ExpiringSet<ConnectPoint> recentAlarms;

  /** The moves that are being checked, with all that has been reported from the new port. */
  private final Map<Move, Host> doubtful = new ConcurrentHashMap<>();

  private record Claim(HostKey host, InetAddress address) {}

  private record Move(HostKey host, ConnectPoint to) {
    static Move of(Host reported) {
      return new Move(HostKey.of(reported), reported.location());
    }
  }

  AddressConflicts(
      Network network,
      PacketRouter router,
      HostProbes probes,
      ScheduledExecutorService timer,
      TimeSource time,
      Consumer<Host> learn) {
    this.network = network;
    this.router = router;
    this.probes = probes;
    this.timer = timer;
    this.clock = time.clock();
    this.learn = learn;
    this.heirs = new ExpiringSet<>(MAX_CLAIMS, HostAging.ROUND, time.nanoTime());
    this.repeated = new ExpiringSet<>(MAX_CLAIMS, MOVE_TIME, time.nanoTime());
    this.claims = new ExpiringSet<>(MAX_CLAIMS, CLAIM_INTERVAL, time.nanoTime());
    this.recentAlarms = new ExpiringSet<>(MAX_CLAIMS, CLAIM_INTERVAL, time.nanoTime());
  }

  /**
   * Checks a host that seems to have left a working port. Its frames follow it at once, as in an
   * Ethernet switch. But it gets no new IP address meanwhile, because a forged frame could attach
   * the forger's address to it.
   */
  void checkMove(Host before, Host reported) {
    Move move = Move.of(reported);
    if (doubtful.size() < MAX_CLAIMS && doubtful.putIfAbsent(move, reported) == null) {
      askOldPort(move, before);
    }
    repeated.renew(move);
  }

  private void askOldPort(Move move, Host before) {
    afterMoveTime(() -> {
      CompletableFuture<Set<InetAddress>> unanswered =
          probes.unansweredAddresses(before, before.addresses());
      afterMoveTime(() ->
          conclude(
              move, before, !unanswered.getNow(before.addresses()).equals(before.addresses())));
    });
  }

  private void afterMoveTime(Runnable task) {
    timer.schedule(task, MOVE_TIME.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void conclude(Move move, Host before, boolean hasAnswered) {
    Host reported = doubtful.get(move);
    boolean hasMoved =
        network
            .view()
            .topology()
            .entryOf(reported)
            .filter(host -> host.location().equals(move.to))
            .isPresent();
    if (hasAnswered) {
      raise(before.mac().toString(), move.to, before.location());
    }
    if (hasAnswered && (hasMoved || repeated.contains(move))) {
      askOldPort(move, before);
      return;
    }
    doubtful.remove(move);
    if (hasMoved) {
      learn.accept(reported);
    }
  }

  /**
   * Notes that a host has brought addresses from a dead port. They may be those of an earlier
   * network, so they are probed after its next updates. A host that answers for none keeps them
   * all.
   */
  void inherited(Host reported) {
    heirs.renew(Move.of(reported));
  }

  private void removeUnanswered(Host host) {
    probes
        .unansweredAddresses(host, host.addresses())
        .thenAccept(unanswered -> {
          if (!unanswered.isEmpty() && !unanswered.equals(host.addresses())) {
            network.submit(new RemoveAddresses(host, unanswered));
          }
        });
  }

  /** Holds back the addresses of a report while its move is being checked. */
  Host withoutDoubtfulAddresses(Host reported) {
    return doubtful.computeIfPresent(
                Move.of(reported),
                (move, earlier) -> earlier.withAddedAddresses(reported.addresses()))
            == null
        ? reported
        : reported.withAddresses(Set.of());
  }

  /**
   * Handles a host that claims IP addresses of other hosts. A previous owner that no longer answers
   * loses the address. The change is announced with a gratuitous ARP or an unsolicited
   * advertisement, because other hosts would use their stale cache entries for half a minute or
   * more.
   *
   * <p>An owner that answers keeps its address, because claims may be forged and routers share
   * addresses. A host's claim is ignored if the same host has just made the same claim, because the
   * address would otherwise flap between two hosts.
   */
  void checkAddresses(Host claimant) {
    if (heirs.contains(Move.of(claimant))) {
      afterMoveTime(
          () -> network.view().topology().entryOf(claimant).ifPresent(this::removeUnanswered));
    }
    SetMultimap<Host, InetAddress> owners = LinkedHashMultimap.create();
    for (InetAddress address : claimant.addresses()) {
      List<Host> others = rivals(claimant, address).limit(MAX_OWNERS_PROBED).toList();
      if (!others.isEmpty() && claims.add(new Claim(HostKey.of(claimant), address))) {
        others.forEach(other -> owners.put(other, address));
      }
    }
    for (Host owner : owners.keySet()) {
      probes
          .releasedAddresses(owner, owners.get(owner))
          .thenAccept(released -> {
            transfer(released, owner, claimant);
            Sets.difference(owners.get(owner), released)
                .forEach(kept ->
                    raise(InetAddresses.toAddrString(kept), claimant.location(), owner.location()));
          });
    }
  }

  private Stream<Host> rivals(Host host, InetAddress address) {
    Topology topology = network.view().topology();
    return topology.hostsWith(address).stream()
        .filter(other -> other.vlan() == host.vlan() && !other.mac().equals(host.mac()))
        .filter(other ->
            topology.areJoined(other.location().dpid(), host.location().dpid())
                || !topology.isInService(other.location()));
  }

  private void transfer(Set<InetAddress> addresses, Host from, Host to) {
    if (!addresses.isEmpty()) {
      network.submit(new RemoveAddresses(from, addresses));
    }
    for (InetAddress address : addresses) {
      router.broadcast(Frames.announcement(to.mac(), address, to.vlan()), to.location());
    }
  }

  /** Keeps an alarm active while its claimant answers for an address that another host has too. */
  void answered(Host host) {
    for (InetAddress address : host.addresses()) {
      rivals(host, address)
          .findFirst()
          .filter(any ->
              PortAlarm.at(
                      PortAlarm.Kind.ADDRESS_CONFLICT,
                      host.location(),
                      network.view(),
                      clock.millis())
                  .isPresent())
          .ifPresent(rival ->
              raise(InetAddresses.toAddrString(address), host.location(), rival.location()));
    }
  }

  private void raise(String address, ConnectPoint claimant, ConnectPoint owner) {
    if (!network.view().topology().portAndNeighbours(owner).contains(claimant)
        && recentAlarms.add(claimant)) {
      String message =
          "the ports %s and %s both claim the address %s. Change it on one host. The app port-security prevents spoofing"
              .formatted(owner, claimant, address);
      PortAlarm.raise(
              PortAlarm.Kind.ADDRESS_CONFLICT, claimant, message, network.view(), clock.millis())
          .ifPresent(network::submit);
    }
  }
}
