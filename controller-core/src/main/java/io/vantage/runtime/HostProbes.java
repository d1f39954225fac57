package io.vantage.runtime;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.concurrent.Async;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Probes whether hosts still are where they were seen, with the same address. The replica that
 * leads the switch of a host sends the probe, whichever replica wants to know. If a host is silent,
 * all hosts are asked, at a limited rate. Thread-safe; never blocks.
 */
final class HostProbes {
  /** How long to wait for an answer; without one, the host may be anywhere. */
  static final Duration PATIENCE = Duration.ofMillis(80);

  private static final Duration TAKEOVER = Duration.ofSeconds(1);
  private static final Duration DEADLINE = PATIENCE.multipliedBy(3);
  private static final String SUBJECT = "hosts";
  private static final RecordCodec CODEC = RecordCodec.forMessages(Host.class);
  private static final int MAX_OPEN = 4096;
  private static final int MAX_SEARCHES = 100;
  private static final Duration SEARCH = Duration.ofSeconds(30);

  /** The test takes 4 to 6 s (RFC 5227, section 2.1). */
  private static final Duration TESTING = Duration.ofSeconds(10);

  private static final byte[] YES = {1};
  private static final byte[] NO = {0};

  private final Dispatcher dispatcher;

  /** Unanswered questions, each a host where it was seen, with one address and 0 as its time. */
  private final ConcurrentMap<Host, CompletableFuture<Boolean>> open = new ConcurrentHashMap<>();

  private final ExpiringSet<Host> searched;
  private final ExpiringSet<AddressTest> tests;

  // So that no port fills those sets.
  private final PortRateLimiter searches;
  private final PortRateLimiter testers;

  HostProbes(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.searched = new ExpiringSet<>(MAX_SEARCHES, SEARCH, dispatcher.nanoTime);
    this.tests = new ExpiringSet<>(MAX_OPEN, TESTING, dispatcher.nanoTime);
    this.searches =
        new PortRateLimiter(
            "searches for silent hosts",
            MAX_SEARCHES / 4,
            SEARCH.dividedBy(10),
            dispatcher.nanoTime);
    this.testers =
        new PortRateLimiter(
            "tests of addresses", MAX_OPEN / 8, TESTING.dividedBy(500), dispatcher.nanoTime);
  }

  /**
   * A host tests whether an address is free before it uses it. It would take a question of ours for
   * the address as a conflict.
   *
   * @param mac the host, or the broadcast address for any
   */
  private record AddressTest(MacAddress mac, int vlan, InetAddress address) {}

  void start() {
    dispatcher.cluster.messaging().handle(SUBJECT, (from, message) -> received(message));
  }

  private CompletableFuture<byte[]> received(byte[] message) {
    Host question = CODEC.decode(message, Host.class);
    return dispatcher
        .router
        .acting(question.location().dpid())
        .map(near -> ask(question, Iterables.getOnlyElement(question.addresses()), near))
        .orElseGet(() -> CompletableFuture.completedFuture(false))
        .thenApply(there -> there ? YES : NO);
  }

  /**
   * Records a host where it was seen. A port to an unmanaged switch also gets frames of hosts that
   * are elsewhere, so there only hosts that answer a probe are recorded.
   */
  void learn(Host seen) {
    if (!dispatcher.edges.isShared(seen.location())) {
      dispatcher.hosts.learn(seen);
    } else if (!dispatcher.hosts.knows(seen)) {
      seen.addresses().forEach(address -> confirm(seen, address));
    }
  }

  /** Completes with whether the host has answered in time; never exceptionally. */
  CompletableFuture<Boolean> confirm(Host host, InetAddress address) {
    Host question = host.with(Set.of(address)).since(0);
    DatapathId dpid = host.location().dpid();
    Optional<SwitchHandle> near = dispatcher.router.acting(dpid);
    if (near.isPresent()) {
      return ask(question, address, near.get());
    }
    byte[] message = CODEC.encode(question);
    return dispatcher
        .router
        .otherLeader(dpid)
        .map(to -> dispatcher.cluster.messaging().request(to, SUBJECT, message, DEADLINE))
        .orElseGet(() -> CompletableFuture.completedFuture(NO))
        .handle((answer, error) -> error == null && Arrays.equals(answer, YES));
  }

  /** Completes with those of the addresses for which the host has not answered in time. */
  CompletableFuture<Set<InetAddress>> silent(Host host, Set<InetAddress> addresses) {
    Map<InetAddress, CompletableFuture<Boolean>> answers = new HashMap<>();
    addresses.forEach(address -> answers.put(address, confirm(host, address)));
    return Async.allOf(answers.values())
        .thenApply(done -> Maps.filterValues(answers, answer -> !answer.join()).keySet());
  }

  /**
   * Does the same for a host whose addresses another one has claimed. It may still answer while it
   * gives them up, as in a planned takeover, so it is asked again later.
   */
  CompletableFuture<Set<InetAddress>> givenUp(Host host, Set<InetAddress> addresses) {
    return silent(host, addresses)
        .thenCompose(
            gone -> {
              if (gone.containsAll(addresses)) {
                return CompletableFuture.completedFuture(gone);
              }
              CompletableFuture<Set<InetAddress>> later = new CompletableFuture<>();
              dispatcher.after(TAKEOVER, () -> silent(host, addresses).thenAccept(later::complete));
              return later;
            });
  }

  /** Concurrent callers with the same question share one probe. */
  private CompletableFuture<Boolean> ask(Host question, InetAddress address, SwitchHandle near) {
    if (tests.contains(new AddressTest(question.mac(), question.vlan(), address))) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> before = open.putIfAbsent(question, answer);
    if (before != null) {
      return before;
    }
    byte[] frame = Frames.whoHas(question.mac(), address, question.vlan());
    boolean asked =
        open.size() <= MAX_OPEN
            && near.packetOut(frame, List.of(new Action.Output(question.location().port())));
    Runnable giveUp =
        () -> {
          if (open.remove(question, answer)) {
            answer.complete(false);
            search(question, address);
          }
        };
    if (asked) {
      dispatcher.after(PATIENCE, giveUp);
    } else {
      dispatcher.watch.heard(question); // the silence of a host that was not asked means nothing
      giveUp.run();
    }
    return answer;
  }

  /** A known but silent host may have moved, or another one may now have its address. */
  private void search(Host silent, InetAddress address) {
    if (dispatcher.hosts.knows(silent)
        && !tests.contains(new AddressTest(MacAddress.BROADCAST, silent.vlan(), address))
        && !searched.contains(silent)
        && searches.tryAcquire(silent.location())
        && searched.add(silent)) {
      dispatcher.router.broadcast(
          Frames.whoHas(MacAddress.BROADCAST, address, silent.vlan()),
          new ConnectPoint(silent.location().dpid(), PortNumbers.ANY));
    }
  }

  /**
   * Takes an answer, from which the host is learned too, or a probe that came back over a link that
   * is not known yet.
   *
   * @return false for any other packet
   */
  boolean take(PacketIn packet) {
    byte[] frame = packet.data();
    if (EthernetHeader.dst(frame) == Frames.CONTROLLER.value()) {
      EthernetFrame.parse(frame).ifPresent(answer -> hear(answer, packet.receivedAt()));
      return true;
    }
    if (EthernetHeader.src(frame) == Frames.CONTROLLER.value()) {
      return true;
    }
    note(frame, packet.receivedAt());
    return false;
  }

  /** Notes that a host is testing an address, or has begun to use it. */
  void note(byte[] frame, ConnectPoint from) {
    if (!EthernetHeader.isMulticast(EthernetHeader.dst(frame))) {
      return;
    }
    Optional<EthernetFrame> parsed =
        EthernetFrame.parse(frame).filter(all -> all.ethType() == EthernetFrame.ARP);
    if (parsed.isPresent()) {
      EthernetFrame arp = parsed.get();
      arp.probedAddress()
          .filter(
              address ->
                  !tests.contains(new AddressTest(arp.src(), arp.vlan(), address))
                      && testers.tryAcquire(from))
          .ifPresent(
              address -> {
                tests.add(new AddressTest(arp.src(), arp.vlan(), address));
                tests.add(new AddressTest(MacAddress.BROADCAST, arp.vlan(), address));
              });
      arp.claimedAddress()
          .ifPresent(address -> tests.remove(new AddressTest(arp.src(), arp.vlan(), address)));
    }
  }

  private void hear(EthernetFrame frame, ConnectPoint at) {
    Optional<InetAddress> address = frame.claimedAddress();
    Optional<ConnectPoint> place = dispatcher.edges.hostPort(at);
    if (address.isPresent() && place.isPresent()) {
      Host host = new Host(frame.src(), frame.vlan(), Set.of(address.get()), place.get(), 0);
      dispatcher.hosts.learn(host);
      dispatcher.watch.heard(host); // however late the answer is
      Optional.ofNullable(open.remove(host)).ifPresent(answer -> answer.complete(true));
    }
  }
}
