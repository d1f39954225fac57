package io.vantage.apps.reactive;

import io.vantage.apps.support.HeldPackets;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import io.vantage.path.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Runs the {@link Reactive} app on one replica. Packets arrive on the event loops of their
 * switches.
 */
final class ReactiveForwarder {

  private final InternalContext context;
  private final Neighbours neighbours;
  private final HeldPackets held;

  /** More packets of a pair arrive while its rules are being installed. They need no commit. */
  private final ExpiringSet<HostPair> installing;

  /** Keeps spoofed addresses from filling the flow tables. */
  private final PortRateLimiter rateLimiter;

  private final LoadShedding shedding;

  ReactiveForwarder(InternalContext context) {
    this.context = context;
    neighbours = new Neighbours(context);
    held = new HeldPackets(context);
    shedding = new LoadShedding(context::nanoTime, Instant::now);
    installing = new ExpiringSet<>(65_536, Duration.ofSeconds(1), context::nanoTime);
    rateLimiter =
        new PortRateLimiter(
            "rules for new pairs of hosts", 200, Duration.ofMillis(20), context::nanoTime);
  }

  void start() {
    context.onPacketIn(PacketKind.ORDINARY, this::handle);
    // If the path of a pair changes, its rules go, and its next packet installs the new ones.
    RuleReconciler.onMasters(context)
        .dependsOn(Input.events(ReactiveForwarder::mayChangePaths))
        .removeIf(rule -> HostPair.of(rule).filter(pair -> isOutdated(rule, pair)).isPresent());
  }

  private boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    if (parsed.isEmpty() || EthernetHeader.isLinkLocal(parsed.get().dst().value())) {
      return true;
    }
    EthernetFrame frame = parsed.get();
    boolean isAtEdge = context.isEdge(packet.receivedAt());
    if (isAtEdge) {
      neighbours.learnSender(frame, packet.receivedAt());
    }
    if (shedding.drops(from.id(), frame, isAtEdge, from.measureQueueingDelay())) {
      return true;
    }
    if (!frame.dst().isMulticast()) {
      HostPair pair = new HostPair(frame.src(), frame.dst(), frame.vlan());
      // An unknown receiver has usually just been learned, and its commit needs a moment.
      held.sendOrHold(packet, isUrgent -> forward(pair, packet, from, isUrgent));
    } else if (!neighbours.answer(frame, packet, from)) {
      from.flood(packet);
    }
    return true;
  }

  /**
   * Sends a packet one hop further, without waiting for its rules. Returns false if the packet must
   * wait.
   */
  private boolean forward(HostPair pair, PacketIn packet, Switch from, boolean isUrgent) {
    Optional<Path> path = path(packet.receivedAt(), pair);
    if (path.isEmpty()) {
      boolean floods = isUrgent && context.floodTree().receivesFloods(packet.receivedAt());
      if (floods) {
        from.flood(packet);
      }
      return floods;
    }
    if (path.get().firstOutput().equals(packet.receivedAt())) {
      context
          .floodTree()
          .restOfFlood(packet.receivedAt(), path.get().to())
          .ifPresent(output -> send(packet, from, output));
      return true;
    }
    if (context.paths().isEntry(packet.receivedAt())) {
      install(pair, path.get());
    }
    send(packet, from, path.get().firstOutput());
    return true;
  }

  private void send(PacketIn packet, Switch from, ConnectPoint output) {
    if (!from.packetOut(packet, output.port())) {
      context.send(output, packet.data()); // The switch has just got a new master.
    }
  }

  private Optional<Path> path(ConnectPoint from, HostPair pair) {
    return locate(from.dpid(), pair.dst(), pair.vlan())
        .flatMap(to -> context.paths().toHost(from, to));
  }

  private Optional<ConnectPoint> locate(DatapathId from, MacAddress mac, int vlan) {
    return Neighbours.reachable(from, mac, vlan, context.network().topology(), context.paths())
        .map(Host::location);
  }

  /** Installs the rules of both directions, because most packets get a reply. */
  private void install(HostPair pair, Path path) {
    if (!installing.contains(pair)
        && shedding.admitsRules(pair, path.from())
        && rateLimiter.tryAcquire(path.from())
        && installing.add(pair)) {
      Topology topology = context.network().topology();
      List<FlowRule> rules = pair.rules(path, topology);
      if (installing.add(pair.reversed())) {
        context
            .paths()
            .shortest(path.to(), path.from())
            .ifPresent(back -> rules.addAll(pair.reversed().rules(back, topology)));
      }
      context.addFlows(rules);
    }
  }

  private static boolean mayChangePaths(NetworkEvent event) {
    return event instanceof NetworkEvent.HostChanged host
        ? host.change() == NetworkEvent.Change.REMOVED
            || !host.before().location().equals(host.host().location())
        : CoalescingTask.isTopologyChange(event);
  }

  /**
   * The first rule of a path also goes if a later one is missing, because only a miss there
   * installs rules.
   */
  private boolean isOutdated(FlowRule rule, HostPair pair) {
    Topology topology = context.network().topology();
    List<FlowRule> current =
        locate(rule.dpid(), pair.src(), pair.vlan())
            .flatMap(from -> path(from, pair))
            .map(path -> pair.rules(path, topology))
            .orElse(List.of());
    if (current.isEmpty()) {
      // The rule may still work if a switch has only lost its controller.
      return !installing.contains(pair) && locate(rule.dpid(), pair.dst(), pair.vlan()).isEmpty();
    }
    return !current.contains(rule)
        || (rule.equals(current.get(0))
            && !installing.contains(pair)
            && current.stream().anyMatch(each -> context.rules().get(each.key()).isEmpty()));
  }
}
