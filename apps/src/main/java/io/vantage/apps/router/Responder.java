package io.vantage.apps.router;

import static io.vantage.apps.router.RouterApp.MAC;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Handles the packets that the router's rules send to the controller. It answers for the gateways,
 * reports errors, and holds a packet until its next hop is known. Thread-safe and non-blocking.
 */
final class Responder {
  /** As in Linux, the router asks for a neighbour once a second, and gives up after three. */
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(1);

  private static final int REQUESTS = 3;

  /**
   * How long a packet waits for a rule that is on its way, which takes long only on a busy machine.
   */
  private static final Duration RULE_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_HELD = 4096;
  private static final int BURST_PER_PORT = 500;
  private static final Duration INTERVAL_PER_PORT = Duration.ofMillis(5);

  private final InternalContext context;
  private final Neighbours neighbours;
  private final PortRateLimiter rateLimiter;
  private final ExpiringSet<InetAddress> recentlyAsked;
  private final Semaphore roomToHold = new Semaphore(MAX_HELD);
  private final BiConsumer<DatapathId, InetAddress> onMiss;

  private final Consumer<InetAddress> onHeard;
  private final Supplier<RouterRules> rules;

  /**
   * Creates a responder.
   *
   * @param onMiss gets a switch and the next hop for which it lacks a rule
   * @param onHeard gets the address of a neighbour that has sent the router ARP or neighbour
   *     discovery
   */
  Responder(
      InternalContext context,
      Supplier<RouterRules> rules,
      BiConsumer<DatapathId, InetAddress> onMiss,
      Consumer<InetAddress> onHeard) {
    this.rules = rules;
    this.onHeard = onHeard;
    this.onMiss = onMiss;
    this.context = context;
    neighbours = new Neighbours(context);
    rateLimiter =
        new PortRateLimiter(
            "packets that the router must answer or hold",
            BURST_PER_PORT,
            INTERVAL_PER_PORT,
            context::nanoTime);
    recentlyAsked = new ExpiringSet<>(MAX_HELD, REQUEST_INTERVAL, context::nanoTime);
  }

  private RoutingTable table() {
    return rules.get().table;
  }

  /** Returns false if the packet does not concern the router. */
  boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed =
        table().subnets().isEmpty() ? Optional.empty() : EthernetFrame.parse(packet.data());
    if (parsed.isEmpty()) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    ConnectPoint port = packet.receivedAt();
    if (frame.src().equals(MAC) || packet.cookie() == PacketKind.REQUEST_COOKIE) {
      // The router's own broadcast may return over a link that is not known yet.
      return frame.src().equals(MAC) && frame.dst().isMulticast();
    }
    boolean asksForGateway = asksForGateway(frame);
    if (!asksForGateway && !frame.dst().equals(MAC)) {
      return false;
    }
    if (context.isEdge(port)) {
      learn(frame, port);
    }
    if (asksForGateway) {
      context.send(port, Neighbours.answer(frame, MAC));
    } else if (frame.payload() instanceof Ip ip
        && gatewayTowards(ip.src(), frame.vlan()).isPresent()) {
      if (packet.table() == ReversePaths.TABLE) {
        rules
            .get()
            .reversePaths
            .keyFor(Neighbours.sender(frame, port), ip.src())
            .ifPresent(rule -> hold(packet, () -> resume(packet, rule, RULE_TIMEOUT)));
      } else if (RoutingTable.isRoutable(ip.src())
          || (ip.src().isLinkLocalAddress() && table().isGateway(ip.dst()))) {
        route(packet, frame, ip);
      }
    }
    return true;
  }

  /**
   * A host that has an IPv4 subnet is not probed for other source addresses. Linux would answer for
   * one that it only uses for spoofing, for example on its loopback interface.
   */
  private void learn(EthernetFrame frame, ConnectPoint port) {
    frame.claimedAddress().ifPresent(onHeard);
    boolean hasSubnet =
        frame.ethType() == EthernetFrame.IPV4
            && context
                .network()
                .topology()
                .hostSeenFrom(port.dpid(), new HostKey(frame.src(), frame.vlan()))
                .filter(host ->
                    table().subnets().stream()
                        .anyMatch(subnet -> subnet.prefix().isV4() && subnet.contains(host)))
                .isPresent();
    if (!hasSubnet) {
      neighbours.learnSender(frame, port);
    }
  }

  private boolean asksForGateway(EthernetFrame frame) {
    Predicate<InetAddress> isGateway =
        address ->
            table().subnets().stream()
                .anyMatch(subnet ->
                    subnet.vlan() == frame.vlan() && subnet.ownAddresses().contains(address));
    if (frame.payload() instanceof Arp arp) {
      return arp.operation() == Arp.REQUEST && isGateway.test(arp.targetAddress());
    }
    return frame.payload() instanceof Ip ip
        && ip.transport() instanceof NeighbourSolicitation solicitation
        && !ip.src().isAnyLocalAddress()
        && isGateway.test(solicitation.target());
  }

  private void route(PacketIn packet, EthernetFrame frame, Ip ip) {
    Optional<InetAddress> nextHop = rules.get().nextHop(ip.dst());
    if (table().isGateway(ip.dst())) {
      if (IcmpAnswer.isEchoRequest(ip)) {
        answer(IcmpAnswer.ECHO_REPLY, packet, frame);
      } else if (ip.protocol() == MatchField.UDP.number()) {
        answer(IcmpAnswer.PORT_UNREACHABLE, packet, frame); // This ends a traceroute.
      }
    } else if (nextHop.isEmpty()) {
      answer(IcmpAnswer.NETWORK_UNREACHABLE, packet, frame);
    } else if (new PacketFields(packet).low(Field.IP_TTL) <= 1) {
      answer(IcmpAnswer.TIME_EXCEEDED, packet, frame);
    } else {
      hold(packet, () -> resolve(packet, frame, nextHop.get(), REQUESTS));
    }
  }

  private void answer(IcmpAnswer answer, PacketIn packet, EthernetFrame frame) {
    Ip ip = (Ip) frame.payload();
    // An error quotes the packet, whose destination NAT may have turned into an inside address.
    boolean mayLeak =
        !table().isGateway(ip.dst())
            && rules
                .get()
                .nextHop(ip.src())
                .flatMap(table()::subnetOfNeighbour)
                .filter(Subnet::isOutside)
                .isPresent();
    if (!mayLeak && rateLimiter.tryAcquire(packet.receivedAt())) {
      Optional.of(ip.dst())
          .filter(table()::isGateway)
          .or(() -> gatewayTowards(ip.src(), frame.vlan()))
          .flatMap(source -> answer.to(frame, packet.data(), source))
          .ifPresent(reply -> context.send(packet.receivedAt(), reply));
    }
  }

  /**
   * Returns the router's address in the subnet that leads to a sender, or else any of its addresses
   * in the sender's VLAN.
   */
  private Optional<InetAddress> gatewayTowards(InetAddress sender, int vlan) {
    return Stream.concat(
            rules.get().nextHop(sender).flatMap(table()::subnetOfNeighbour).stream(),
            table().subnets().stream())
        .filter(subnet ->
            subnet.vlan() == vlan && subnet.prefix().isV4() == sender instanceof Inet4Address)
        .map(Subnet::gateway)
        .findFirst();
  }

  /** Lets a packet wait, if there is room, until the given work is done. */
  private void hold(PacketIn packet, Supplier<CompletableFuture<?>> work) {
    if (rateLimiter.tryAcquire(packet.receivedAt()) && roomToHold.tryAcquire()) {
      var _ = work.get().whenComplete((done, error) -> roomToHold.release());
    }
  }

  /** Asks for a next hop until the packet has continued, or its sender has got an error. */
  private CompletableFuture<Boolean> resolve(
      PacketIn packet, EthernetFrame frame, InetAddress nextHop, int requestsLeft) {
    boolean isKnown = !table().claimants(nextHop, context.network().topology()).isEmpty();
    if (requestsLeft == 0 && !isKnown) {
      answer(IcmpAnswer.HOST_UNREACHABLE, packet, frame);
      return CompletableFuture.completedFuture(false);
    }
    onMiss.accept(packet.dpid(), nextHop);
    FlowKey rule = RouterRules.neighbourKey(packet.dpid(), nextHop, frame.vlan() != 0);
    if (isKnown) {
      return resume(packet, rule, RULE_TIMEOUT);
    }
    if (recentlyAsked.add(nextHop)) {
      table()
          .requestFor(nextHop)
          .ifPresent(request -> context.broadcast(request, ConnectPoint.NOWHERE));
    }
    return resume(packet, rule, REQUEST_INTERVAL)
        .thenCompose(isSent ->
            isSent
                ? CompletableFuture.completedFuture(true)
                : resolve(packet, frame, nextHop, requestsLeft - 1));
  }

  /**
   * Sends a packet through the router's tables again, and completes with true, if its switch gets a
   * rule in time.
   */
  private CompletableFuture<Boolean> resume(PacketIn packet, FlowKey rule, Duration timeout) {
    return context
        .whenInstalled(List.of(rule), timeout)
        .handle((refused, late) ->
            late == null
                && refused.isEmpty()
                && context
                    .switchOf(packet.dpid())
                    .filter(sw ->
                        sw.packetOut(packet, List.of(new Action.Resubmit(ReversePaths.TABLE))))
                    .isPresent());
  }
}
