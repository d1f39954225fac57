package io.vantage.server.admin;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.router.RouterApp;
import io.vantage.apps.verification.AddressResolution;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.apps.verification.Trace;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.MatchField;
import io.vantage.network.names.DeclaredHost;
import io.vantage.network.names.Names;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.hosts.ReplyProbes;
import io.vantage.server.admin.Conversation.Problem;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.HostName;
import io.vantage.server.api.network.TraceApi.Reach;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Checks the hosts of a {@link Conversation}. Its methods block.
 *
 * @param replyProbes empty if no packet may be sent, so that only the stored state is checked
 */
record HostChecks(HostFinder hosts, Optional<ReplyProbes> replyProbes, Names names) {

  /** How long a second owner of an address gets to answer, and to be stored. */
  private static final Duration DUPLICATE_WAIT = Duration.ofMillis(300);

  /**
   * Returns whether a probe can be of the same kind as this traffic. For other kinds, a ping stands
   * in.
   */
  static boolean hasProbeFor(TestTraffic traffic) {
    return traffic.isPing() || isTcpOverIpv4(traffic);
  }

  private static boolean isTcpOverIpv4(TestTraffic traffic) {
    return traffic.protocol() == MatchField.TCP.number()
        && traffic.from().prefix().orElseThrow().isV4();
  }

  /** Returns why a host cannot take part in any conversation. */
  Optional<Problem> whyAbsent(HostName name) {
    Topology topology = hosts.state().topology();
    List<Host> entries = hosts.entries(name);
    Optional<ConnectPoint> port =
        entries.stream()
            .findFirst()
            .map(Host::location)
            .or(() -> hosts.declaration(name).map(DeclaredHost::port));
    if (port.isPresent() && !topology.connected().contains(port.get().dpid())) {
      return Problem.unknown(
          "the switch of %s, %s, is not connected to the controller"
              .formatted(name, port.get().dpid()));
    }
    if (port.isPresent() && !topology.isUp(port.get())) {
      return Problem.broken("the port of %s, %s, is down".formatted(name, port.get()), port.get());
    }
    if (!hosts.hasAddress(name)) {
      String cause =
          entries.isEmpty()
              ? "host %s is not known: it is off, has another address, or has not sent anything yet"
              : "no IP address of %s is known: it has none, or must first send a packet, such as a ping";
      return Optional.of(new Problem(Reach.UNKNOWN, cause.formatted(name), port));
    }
    return Optional.empty();
  }

  /** Returns the addresses of a host, first those for which it answers. */
  List<Endpoint> endpoints(HostName name) {
    List<Host> entries = hosts.entries(name);
    if (entries.isEmpty()) {
      return name.address().map(IpPrefix::of).map(Endpoint::of).stream().toList();
    }
    Host host = entries.get(0);
    List<InetAddress> addresses =
        name.address().map(List::of).orElseGet(() -> HostFinder.addresses(entries));
    Map<InetAddress, CompletableFuture<Boolean>> answers =
        Maps.toMap(
            addresses,
            address ->
                replyProbes.isPresent()
                    ? hosts.probes().confirm(host, address)
                    : CompletableFuture.completedFuture(true));
    return addresses.stream()
        .sorted(Comparator.comparing(address -> !answers.get(address).join()))
        .map(address -> Endpoint.of(host, address))
        .toList();
  }

  /** Looks for another host that has the address of the sender or the receiver. */
  Optional<Problem> findDuplicate(TestTraffic traffic) {
    List<Endpoint> both =
        Stream.of(traffic.from(), traffic.to()).filter(each -> each.mac().isPresent()).toList();
    if (replyProbes.isPresent()) {
      both.forEach(each -> hosts.probes().search(addressOf(each)));
      Uninterruptibles.sleepUninterruptibly(DUPLICATE_WAIT);
    }
    for (Endpoint endpoint : both) {
      Host host = hostOf(endpoint);
      InetAddress address = addressOf(endpoint);
      for (Host other : hosts.state().topology().hostsWith(address)) {
        if (other.vlan() == host.vlan()
            && !other.mac().equals(host.mac())
            && (replyProbes.isEmpty() || hosts.answers(other, address))) {
          return Problem.broken(
              "%s at %s has the same address as %s, %s"
                  .formatted(
                      label(other.mac()),
                      other.location(),
                      label(host.mac()),
                      IpPrefix.of(address)),
              other.location());
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Probes the sender in the receiver's name. Its reply meets the same routes and firewall as its
   * own packets.
   */
  Optional<Problem> checkSender(TestTraffic traffic, AddressResolution arp) {
    return check(probeOfSender(traffic), arp, Reach.UNKNOWN);
  }

  private ReplyProbes.Request probeOfSender(TestTraffic traffic) {
    return new ReplyProbes.Request(
        hostOf(traffic.from()),
        addressOf(traffic.from()),
        addressOf(traffic.to()),
        isTcpOverIpv4(traffic) ? ReplyProbes.CLIENT_PORT : 0,
        traffic.dstPort());
  }

  /**
   * Finds out whether the sender uses another host as its gateway. A fault on the direct way then
   * proves nothing.
   */
  Optional<Problem> findOwnGateway(TestTraffic traffic) {
    ReplyProbes.Request probe = probeOfSender(traffic);
    return replyProbes
        .flatMap(probes -> probes.probe(probe).exceptionally(error -> Optional.empty()).join())
        .map(ReplyProbes.Reply::nextHop)
        .filter(next ->
            !traffic.to().mac().equals(Optional.of(next))
                && !hosts.state().topology().hostsWith(next).isEmpty())
        .flatMap(next ->
            Problem.unknown(
                "%s uses %s as its gateway, and a trace cannot follow a packet through a host"
                    .formatted(label(probe.host().mac()), label(next))));
  }

  /** Sends the receiver a packet like the one that the rules deliver. */
  Optional<Problem> checkReceiver(
      TestTraffic replies, Trace.Delivery delivery, AddressResolution arp) {
    return check(
        new ReplyProbes.Request(
            delivery.host(),
            delivery.packet().dst(),
            delivery.packet().src(),
            isTcpOverIpv4(replies) ? replies.srcPort() : 0,
            ReplyProbes.CLIENT_PORT),
        arp,
        hasProbeFor(replies) ? Reach.BROKEN : Reach.UNKNOWN);
  }

  private Optional<Problem> check(
      ReplyProbes.Request probe, AddressResolution arp, Reach ifSilent) {
    Optional<Problem> lostArp = arp.findFault().map(lost -> Problem.of(lost, lost.reason()));
    if (replyProbes.isEmpty()) {
      return lostArp;
    }
    String host = label(probe.host().mac());
    ConnectPoint at = probe.host().location();
    Optional<ReplyProbes.Reply> reply;
    try {
      reply = replyProbes.get().probe(probe).join();
    } catch (CompletionException e) {
      return lostArp.or(
          () -> Problem.unknown("switch %s could not probe %s".formatted(at.dpid(), host)));
    }
    if (reply.isEmpty()) {
      return lostArp.or(() -> explainSilence(probe, arp, ifSilent));
    }
    MacAddress used = reply.get().nextHop();
    // Simple stacks reply to the source of the frame, without looking at their ARP table.
    if (!used.equals(Frames.CONTROLLER)
        && arp.nextHop.isPresent()
        && !arp.nextHop.get().equals(used)) {
      String detour =
          "%s sends its packets for %s to %s"
              .formatted(host, IpPrefix.of(probe.peer()), label(used));
      return Frames.isOwn(used) || !hosts.state().topology().hostsWith(used).isEmpty()
          ? Problem.unknown(
              detour + ", which is either its gateway or a wrong entry in its ARP table")
          : Problem.broken(detour + ", which is a wrong entry in its ARP table", at);
    }
    if (reply.get().isReset() && probe.peerPort() == ReplyProbes.CLIENT_PORT) {
      return Problem.broken(
          "no program on %s accepts connections to TCP port %d".formatted(host, probe.tcpPort()),
          at);
    }
    return lostArp.flatMap(lost ->
        Problem.unknown(
            "it works only while %s has an entry in its ARP table, since %s"
                .formatted(host, lost.cause())));
  }

  private Optional<Problem> explainSilence(
      ReplyProbes.Request probe, AddressResolution arp, Reach outcome) {
    String host = label(probe.host().mac());
    ConnectPoint at = probe.host().location();
    if (!hosts.answers(probe.host(), probe.address())) {
      String cause =
          "%s does not answer for %s at %s: it is off, has a new address that it has not used yet, or its port loses packets"
              .formatted(host, IpPrefix.of(probe.address()), at);
      return Optional.of(new Problem(Reach.UNKNOWN, cause, Optional.of(at)));
    }
    String route =
        arp.gateway()
            .map(gateway -> "no route via the gateway " + IpPrefix.of(gateway))
            .orElse(
                "no route there (check its netmask, or start the app 'router' between subnets)");
    return Optional.of(
        new Problem(
            outcome,
            "%s is up, but does not reply to %s: it has %s, or a firewall of its own"
                .formatted(host, IpPrefix.of(probe.peer()), route),
            Optional.of(at)));
  }

  private Host hostOf(Endpoint endpoint) {
    return hosts.find(
        HostName.parse(endpoint.mac().orElseThrow().toString()),
        known -> ApiException.conflict("host " + endpoint + " has just disappeared. Try again"));
  }

  private static InetAddress addressOf(Endpoint endpoint) {
    return endpoint.prefix().orElseThrow().address();
  }

  private String label(MacAddress mac) {
    return mac.equals(RouterApp.MAC) ? "the router" : names.label(Names.Kind.HOST, mac);
  }
}
