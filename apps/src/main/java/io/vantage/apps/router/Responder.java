package io.vantage.apps.router;

import static io.vantage.apps.support.RouterLayout.MAC;

import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RouterLayout;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.MatchField;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Handles the packets that the router's rules send to the controller. It answers for the gateways,
 * reports errors, and holds a packet until its next hop is known. Thread-safe and non-blocking.
 */
final class Responder {
  /** As in Linux, the router asks for a neighbour once a second, and gives up after three. */
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(1);

  private static final int REQUESTS = 3;
  private static final int MAX_HELD = 4096;
  private static final int BURST_PER_PORT = 500;
  private static final Duration INTERVAL_PER_PORT = Duration.ofMillis(5);

  private final AppContext context;
  private final Neighbours neighbours;
  private final PortRateLimiter rateLimiter;
  private final ExpiringSet<InetAddress> recentlyAsked;
  private final Semaphore roomToHold = new Semaphore(MAX_HELD);
  private final BiConsumer<DatapathId, InetAddress> onMiss;

  private volatile RoutingTable table = RouterApp.Settings.DEFAULT.table(List.of());

  /**
   * Creates a responder.
   *
   * @param onMiss gets a switch and the next hop for which it lacks a rule
   */
  Responder(AppContext context, BiConsumer<DatapathId, InetAddress> onMiss) {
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

  void setTable(RoutingTable next) {
    table = next;
  }

  /** Returns false if the packet does not concern the router. */
  boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed =
        table.subnets().isEmpty() ? Optional.empty() : EthernetFrame.parse(packet.data());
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
      neighbours.learnSender(frame, port);
    }
    if (asksForGateway) {
      context.send(port, Neighbours.answer(frame, MAC));
    } else if (frame.payload() instanceof Ip ip
        && RoutingTable.isRoutable(ip.src())
        && gatewayTowards(ip.src(), frame.vlan()).isPresent()) {
      route(packet, frame, ip);
    }
    return true;
  }

  private boolean asksForGateway(EthernetFrame frame) {
    Predicate<InetAddress> isGateway =
        address ->
            table.subnets().stream()
                .anyMatch(
                    subnet -> subnet.vlan() == frame.vlan() && subnet.gateway().equals(address));
    if (frame.payload() instanceof Arp arp) {
      return arp.operation() == Arp.REQUEST && isGateway.test(arp.targetAddress());
    }
    return frame.payload() instanceof Ip ip
        && ip.transport() instanceof NeighbourSolicitation solicitation
        && !ip.src().isAnyLocalAddress()
        && isGateway.test(solicitation.target());
  }

  private void route(PacketIn packet, EthernetFrame frame, Ip ip) {
    Optional<InetAddress> nextHop = table.nextHop(ip.dst());
    if (table.isGateway(ip.dst())) {
      if (IcmpAnswer.isEchoRequest(ip)) {
        answer(IcmpAnswer.ECHO_REPLY, packet, frame);
      } else if (ip.protocol() == MatchField.UDP.number()) {
        answer(IcmpAnswer.PORT_UNREACHABLE, packet, frame); // This ends a traceroute.
      }
    } else if (nextHop.isEmpty()) {
      answer(IcmpAnswer.NETWORK_UNREACHABLE, packet, frame);
    } else if (new PacketFields(packet).low(Field.IP_TTL) <= 1) {
      answer(IcmpAnswer.TIME_EXCEEDED, packet, frame);
    } else if (rateLimiter.tryAcquire(packet.receivedAt()) && roomToHold.tryAcquire()) {
      hold(packet, frame, nextHop.get(), REQUESTS);
    }
  }

  private void answer(IcmpAnswer answer, PacketIn packet, EthernetFrame frame) {
    Ip ip = (Ip) frame.payload();
    if (rateLimiter.tryAcquire(packet.receivedAt())) {
      Optional.of(ip.dst())
          .filter(table::isGateway)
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
            table.nextHop(sender).flatMap(table::subnetOfNeighbour).stream(),
            table.subnets().stream())
        .filter(
            subnet ->
                subnet.vlan() == vlan && subnet.prefix().isV4() == sender instanceof Inet4Address)
        .map(Subnet::gateway)
        .findFirst();
  }

  /**
   * Asks for a next hop, and sends the packet through the routes again when its switch has the
   * rule.
   */
  private void hold(PacketIn packet, EthernetFrame frame, InetAddress nextHop, int requestsLeft) {
    onMiss.accept(packet.dpid(), nextHop);
    askFor(nextHop);
    FlowKey rule = RouterRules.neighbourKey(packet.dpid(), nextHop, frame.vlan() != 0);
    var unused =
        context
            .whenInstalled(List.of(rule), REQUEST_INTERVAL)
            .whenComplete(
                (refused, timeout) -> {
                  if (timeout != null && requestsLeft > 1) {
                    hold(packet, frame, nextHop, requestsLeft - 1);
                    return;
                  }
                  roomToHold.release();
                  if (timeout == null && refused.isEmpty()) {
                    context
                        .switchOf(packet.dpid())
                        .ifPresent(
                            sw ->
                                sw.packetOut(
                                    packet,
                                    List.of(new Action.Resubmit(RouterLayout.ROUTE_TABLE))));
                  } else {
                    answer(IcmpAnswer.HOST_UNREACHABLE, packet, frame);
                  }
                });
  }

  private void askFor(InetAddress nextHop) {
    if (recentlyAsked.add(nextHop)) {
      table
          .subnetOfNeighbour(nextHop)
          .ifPresent(
              subnet ->
                  context.broadcast(
                      Frames.request(MAC, subnet.gateway(), nextHop, subnet.vlan()),
                      ConnectPoint.NOWHERE));
    }
  }
}
