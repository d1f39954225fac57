package io.vantage.apps.forwarding;

import com.google.common.collect.Maps;
import io.vantage.apps.forwarding.plan.Installed;
import io.vantage.apps.forwarding.plan.Installed.Order;
import io.vantage.apps.forwarding.plan.PortRole;
import io.vantage.apps.forwarding.plan.Transition;
import io.vantage.apps.support.HeldPackets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Fragment;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Forwards the packets for which a switch has no rule, as the rule would. A packet leaves the
 * switch that it came from, so it still crosses every link and table of its path (ADR 7).
 * Thread-safe and non-blocking.
 */
final class MissedPackets {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** The packets of a stream to a silent receiver wait again only after a pause of this length. */
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(5);

  private static final int MAX_SEARCHES = 16_384;

  private final InternalContext context;
  private final Supplier<Transition> transition;
  private final Installed installed;
  private final OtherApps others;
  private final BiConsumer<ConnectPoint, Host> onMiss;
  private final HeldPackets held;

  /** The receivers for which a packet has waited in vain. */
  private final ExpiringSet<HostKey> silent;

  private final ExpiringSet<HostKey> probed;
  private final PortRateLimiter probeLimiter;

  /**
   * Creates the handler.
   *
   * @param onMiss gets the ingress port of each packet that lacked its rule towards a known host
   */
  MissedPackets(
      InternalContext context,
      Supplier<Transition> transition,
      Installed installed,
      OtherApps others,
      BiConsumer<ConnectPoint, Host> onMiss) {
    this.context = context;
    this.transition = transition;
    this.installed = installed;
    this.others = others;
    this.onMiss = onMiss;
    this.held = new HeldPackets(context);
    this.silent = new ExpiringSet<>(MAX_SEARCHES, SEARCH_INTERVAL, context::nanoTime);

    this.probed = new ExpiringSet<>(MAX_SEARCHES, PROBE_INTERVAL, context::nanoTime);
    this.probeLimiter =
        new PortRateLimiter(
            "searches for unknown receivers", 200, Duration.ofMillis(50), context::nanoTime);
  }

  void handle(EthernetFrame frame, PacketIn packet, Switch from) {
    held.sendOrHold(
        packet,
        isUrgent ->
            frame.dst().isMulticast()
                ? flood(packet, from)
                : forward(frame, packet, from, isUrgent));
  }

  /** Returns false if the packet must wait. */
  private boolean forward(EthernetFrame frame, PacketIn packet, Switch from, boolean isUrgent) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(packet.dpid());
    Optional<Host> receiver =
        topology.hostSeenFrom(from.id(), new HostKey(frame.dst(), frame.vlan()));
    List<Integer> ports =
        receiver
            .filter(any -> sw != null)
            .map(host -> transition.get().portsWithoutRule(sw, host))
            .orElse(List.of());
    if (ports.isEmpty()) {
      return Frames.isOwn(frame.dst()) || searchOrFlood(frame, packet, from, isUrgent);
    }
    onMiss.accept(packet.receivedAt(), receiver.get());
    if (others
        .guardedPackets(sw.id(), receiver.get())
        .filter(guarded -> new PacketFields(packet).meets(guarded))
        .isPresent()) {
      return !others.awaitsGuard(sw.id(), receiver.get())
          && from.packetOut(packet, List.of(new Action.Resubmit(sw.table(Stage.DESTINATIONS))));
    }
    if (Fragment.of(frame, packet.data()).isPresent()) {
      ports = ports.subList(0, 1);
    }
    if (ports.contains(packet.inPort())) {
      ports =
          context.floodTree().restOfFlood(packet.receivedAt(), receiver.get().location()).stream()
              .map(ConnectPoint::port)
              .toList();
    }
    if (!ports.isEmpty()
        && !from.packetOut(
            packet,
            List.of(DestinationRules.action(sw.id(), ports, port -> output(packet, port))))) {
      sendByNextMaster(packet, ports.get(0));
    }
    return true;
  }

  /**
   * A packet from a link outside the tree is not a flooded copy. Its receiver is known to another
   * replica, so it waits. So does a frame that an app has sent.
   */
  private boolean searchOrFlood(
      EthernetFrame frame, PacketIn packet, Switch from, boolean isUrgent) {
    PortRole ingress = ingressRole(packet);
    if (!ingress.isOpen() || Frames.isOwn(frame.src())) {
      return false;
    }
    HostKey receiver = new HostKey(frame.dst(), frame.vlan());

    if (ingress == PortRole.EDGE
        && frame.payload() instanceof Payload.Ip ip
        && probed.add(receiver)
        && probeLimiter.tryAcquire(packet.receivedAt())) {
      search(frame, ip, packet, from);
    }
    if (!isUrgent && !silent.contains(receiver)) {
      return false;
    }
    silent.renew(receiver);
    return flood(packet, from);
  }

  /**
   * Asks for a packet's receiver in the sender's name, because the reply then corrects the sender's
   * cache, which may hold a MAC address that is gone. But a router's packets have the source
   * addresses of others, which a request must not claim.
   */
  private void search(EthernetFrame frame, Payload.Ip ip, PacketIn packet, Switch from) {
    if (context
        .network()
        .topology()
        .hostSeenFrom(from.id(), new HostKey(frame.src(), frame.vlan()))
        .filter(sender -> sender.addresses().contains(ip.src()))
        .isPresent()) {
      flood(packet.withData(Frames.request(frame.src(), ip.src(), ip.dst(), frame.vlan())), from);
    } else {
      context.broadcast(Frames.whoHas(frame.dst(), ip.dst(), frame.vlan()), packet.receivedAt());
    }
  }

  /** Returns false if the packet must wait until the state of its port is known. */
  private boolean flood(PacketIn packet, Switch from) {
    Map<Integer, Order<PortRole>> roles = installed.roles(packet.dpid());
    if (roles.values().stream().anyMatch(role -> role.isPending() && role.value().isOpen())) {
      return false; // The switch would flood the reply without the new ports.
    }
    PortRole ingress = ingressRole(packet);
    if (ingress.isOpen()) {
      List<Integer> ports =
          Maps.filterValues(roles, role -> role.value().isOpen()).keySet().stream()
              .filter(port -> port != packet.inPort())
              .toList();
      if (!from.packetOut(packet, ports.stream().map(port -> output(packet, port)).toList())) {
        ports.forEach(port -> sendByNextMaster(packet, port));
      }
    }
    return ingress != PortRole.NONE;
  }

  private PortRole ingressRole(PacketIn packet) {
    Order<PortRole> role = installed.roles(packet.dpid()).get(packet.inPort());
    return role == null ? PortRole.NONE : role.value();
  }

  private Action output(PacketIn packet, int port) {
    return transition.get().plan.graph.tree.output(new ConnectPoint(packet.dpid(), port));
  }

  private void sendByNextMaster(PacketIn packet, int port) {
    context.send(new ConnectPoint(packet.dpid(), port), packet.data());
  }
}
