package io.vantage.apps.forwarding;

import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.Link;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.ExpiringSet;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Handles stray packets: packets that an unmanaged switch delivers to one of our switches that is
 * not on their path. There are three causes, and a single packet does not show which one applies:
 *
 * <ol>
 *   <li>The unmanaged switch does not know the receiver, and floods. Another of our switches has
 *       the packet too.
 *   <li>The unmanaged switch has learned the receiver on this port, because the receiver's own
 *       packets take a detour through here. No other switch has the packet, so it must be forwarded
 *       from here.
 *   <li>The unmanaged switch has learned the receiver on this port from packets that no longer come
 *       this way. No other switch has the packet.
 * </ol>
 *
 * <p>In cases 1 and 3, the packet is dropped, and the unmanaged switch gets a <em>learning
 * frame</em>. That frame has the receiver's MAC address as its source, and is sent from the port at
 * which packets for the receiver should arrive. Thread-safe.
 */
final class StrayPackets {
  private static final int MAX_REMEMBERED = 16_384;

  /**
   * How long to wait until an unmanaged switch has processed a learning frame, and until new flow
   * rules show in the network view.
   */
  private static final Duration LEARNING_TIME = Duration.ofMillis(100);

  private static final Duration DETOUR_LIFETIME = Duration.ofSeconds(1);

  /**
   * The Ethertype of learning frames. It belongs to the Configuration Testing Protocol (Ethernet
   * 2.0, section 8), whose replies hosts ignore.
   */
  private static final int LOOPBACK = 0x9000;

  /**
   * The payload of learning frames: skip count 0, function 1 (reply) and receipt number 0, each as
   * two bytes in little-endian order.
   */
  private static final byte[] LOOPBACK_REPLY_PAYLOAD = {0, 0, 1, 0, 0, 0};

  private final AppContext context;
  private final ExpiringSet<Stray> recentStrays;
  private final ExpiringSet<Stray> detours;

  private record Stray(HostPair pair, ConnectPoint ingress) {}

  StrayPackets(AppContext context) {
    this.context = context;
    this.recentStrays = new ExpiringSet<>(MAX_REMEMBERED, LEARNING_TIME, context::nanoTime);
    this.detours = new ExpiringSet<>(MAX_REMEMBERED, DETOUR_LIFETIME, context::nanoTime);
  }

  /**
   * Returns whether a packet came by an unmanaged switch to a port that is not on its path.
   *
   * @param origin the port to which the packet's sender is attached
   */
  static boolean isStray(ConnectPoint ingress, ConnectPoint origin, Path path, Paths paths) {
    Set<ConnectPoint> lanPorts = paths.portsOnSameLan(ingress);
    // A plain cable joins two ports. If the LAN has more ports, or has the sender on it, there is
    // an unmanaged switch.
    return (lanPorts.size() > 2 || lanPorts.contains(origin))
        && !path.from().equals(ingress)
        && path.links().stream().noneMatch(link -> link.to().equals(ingress));
  }

  /**
   * Decides what to do with a stray packet, and sends a learning frame if necessary.
   *
   * @param path the path of the pair, which does not include the ingress port
   * @return whether the packet must be forwarded from here, because no other switch has it
   */
  boolean mustForward(HostPair pair, ConnectPoint ingress, Path path) {
    Stray stray = new Stray(pair, ingress);
    if (recentStrays.add(stray)) {
      if (detourFrom(pair.reversed(), ingress).isPresent()) {
        detours.add(stray);
      } else {
        pathPortOnSameLan(path, ingress).ifPresent(port -> context.send(port, learningFrame(pair)));
      }
    }
    return detours.contains(stray);
  }

  /**
   * Sends learning frames to the unmanaged switches on a new path, so that they learn the pair's
   * sender before its first packet arrives.
   */
  void announce(HostPair pair, Path path) {
    // A LAN with more than two ports contains an unmanaged switch.
    path.links().stream()
        .map(Link::from)
        .filter(port -> context.paths().portsOnSameLan(port).size() > 2)
        .forEach(port -> context.send(port, learningFrame(pair.reversed())));
  }

  /**
   * Corrects what an unmanaged switch has learned from a flooded frame. In a network with a loop, a
   * flooded frame can enter the unmanaged switch on a port that is not on the shortest path from
   * the sender. The unmanaged switch would then drop or misdirect packets for the sender.
   *
   * @param ingress a port at which the unmanaged switch has delivered the frame
   * @return whether a correction was sent
   */
  boolean correctLearning(EthernetFrame frame, ConnectPoint ingress) {
    if (!context.isShared(ingress)) {
      return false;
    }
    Paths paths = context.paths();
    boolean shortestPathEndsAtIngress =
        Neighbours.reachable(frame.src(), frame.vlan(), context.network().topology(), paths)
            .filter(sender -> !paths.portsOnSameLan(ingress).contains(sender.location()))
            .flatMap(sender -> paths.betweenHosts(sender.location(), ingress))
            .filter(path -> path.to().equals(ingress))
            .isPresent();
    if (shortestPathEndsAtIngress) {
      // The learning frame has the same source and destination, so the unmanaged switch does not
      // forward it.
      context.send(ingress, learningFrame(new HostPair(frame.src(), frame.src(), frame.vlan())));
    }
    return shortestPathEndsAtIngress;
  }

  /**
   * Finds a rule that sends packets of the pair's sender, to any receiver, out of the given port.
   * Returns the ingress port of that rule.
   */
  Optional<ConnectPoint> detourFrom(HostPair pair, ConnectPoint port) {
    return DesiredRules.rulesOn(
            context.network(), port.dpid(), rule -> HostPair.output(rule).equals(Optional.of(port)))
        .filter(
            rule ->
                HostPair.of(rule)
                    .filter(other -> other.src().equals(pair.src()) && other.vlan() == pair.vlan())
                    .isPresent())
        .flatMap(rule -> rule.match().get(Field.IN_PORT).stream())
        .map(in -> new ConnectPoint(port.dpid(), in.number()))
        .findFirst();
  }

  /**
   * Returns the port on the path that is attached to the same unmanaged switch as {@code ingress}.
   */
  private Optional<ConnectPoint> pathPortOnSameLan(Path path, ConnectPoint ingress) {
    Set<ConnectPoint> lanPorts = context.paths().portsOnSameLan(ingress);
    return lanPorts.contains(path.from())
        ? Optional.of(path.from())
        : path.links().stream().map(Link::to).filter(lanPorts::contains).findFirst();
  }

  /**
   * Builds a learning frame from the pair's receiver. It is addressed to the sender, so that all
   * unmanaged switches in between see it.
   */
  private static byte[] learningFrame(HostPair pair) {
    return Frames.ethernet(
        /* dst= */ pair.src(),
        /* src= */ pair.dst(),
        pair.vlan(),
        LOOPBACK,
        LOOPBACK_REPLY_PAYLOAD);
  }
}
