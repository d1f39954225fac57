package io.vantage.apps.router;

import static io.vantage.apps.support.RouterLayout.MAC;

import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RouterLayout;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowState;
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
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Handles the packets that the router's rules send to the controller. It answers for the gateways,
 * reports errors, and holds a packet until its next hop is known. Thread-safe and non-blocking.
 */
final class Responder {
  /** As in Linux, the router asks for a neighbour once a second, and gives up after three. */
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(1);

  private static final Duration HOLD_TIME = Duration.ofSeconds(3);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);
  private static final int MAX_HELD = 4096;
  private static final int BURST_PER_PORT = 500;
  private static final Duration INTERVAL_PER_PORT = Duration.ofMillis(5);

  private final AppContext context;
  private final Neighbours neighbours;
  private final PortRateLimiter rateLimiter;
  private final ExpiringSet<InetAddress> recentlyAsked;
  private final Queue<HeldPacket> held = new LinkedBlockingQueue<>(MAX_HELD);
  private final CoalescingTask checkHeld;
  private volatile RoutingTable table = RouterApp.Settings.DEFAULT.table(List.of());

  /**
   * A packet that waits until its switch has a rule.
   *
   * @param nextHop the address to ask for, or empty if the packet is already routed
   */
  private record HeldPacket(
      PacketIn packet,
      EthernetFrame frame,
      FlowKey rule,
      Optional<InetAddress> nextHop,
      long deadlineNanos) {}

  Responder(AppContext context) {
    this.context = context;
    neighbours = new Neighbours(context);
    rateLimiter =
        new PortRateLimiter(
            "packets that the router must answer or hold",
            BURST_PER_PORT,
            INTERVAL_PER_PORT,
            context::nanoTime);
    recentlyAsked = new ExpiringSet<>(MAX_HELD, REQUEST_INTERVAL, context::nanoTime);
    checkHeld = new CoalescingTask(context, CHECK_INTERVAL, this::checkHeld);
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
    if (frame.src().equals(MAC)) {
      if (!context.isEdge(port) && !frame.dst().isMulticast()) {
        hold(
            packet,
            frame,
            RouterRules.deliveryKey(from.id(), frame.dst(), frame.vlan()),
            Optional.empty());
      }
      return true;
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
    } else {
      hold(
          packet,
          frame,
          RouterRules.neighbourKey(packet.dpid(), nextHop.get(), frame.vlan() != 0),
          nextHop);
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

  private void hold(
      PacketIn packet, EthernetFrame frame, FlowKey rule, Optional<InetAddress> nextHop) {
    if (rateLimiter.tryAcquire(packet.receivedAt())
        && held.offer(
            new HeldPacket(
                packet, frame, rule, nextHop, context.nanoTime() + HOLD_TIME.toNanos()))) {
      nextHop.ifPresent(this::askFor);
      checkHeld.request();
    }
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

  /**
   * Sends the held packets through the tables again if their rules have arrived, and gives up on
   * those that have waited too long.
   */
  private void checkHeld() {
    for (Iterator<HeldPacket> all = held.iterator(); all.hasNext(); ) {
      HeldPacket each = all.next();
      if (context
          .network()
          .flow(each.rule)
          .filter(entry -> entry.state() == FlowState.ADDED)
          .isPresent()) {
        all.remove();
        int resumeAt =
            each.nextHop.isPresent() ? RouterLayout.ROUTE_TABLE : RouterRules.FORWARDING_TABLE;
        context
            .switchOf(each.packet.dpid())
            .ifPresent(sw -> sw.packetOut(each.packet, List.of(new Action.Resubmit(resumeAt))));
      } else if (context.nanoTime() - each.deadlineNanos >= 0) {
        all.remove();
        each.nextHop.ifPresent(
            silent -> answer(IcmpAnswer.HOST_UNREACHABLE, each.packet, each.frame));
      } else {
        each.nextHop.ifPresent(this::askFor);
      }
    }
    if (!held.isEmpty()) {
      checkHeld.request();
    }
  }
}
