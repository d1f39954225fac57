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
 * Packets that an external switch, which Vantage does not control, delivers to one of our switches
 * that is not on their path. There are three causes, which a single packet does not distinguish:
 *
 * <ul>
 *   <li>The external switch does not know the receiver and floods. Another switch of ours has the
 *       packet, too.
 *   <li>It has learned the receiver at this port, because the receiver's own packets pass here, as
 *       they do after a detour. No other switch has the packet, so it continues from here.
 *   <li>It has learned the receiver at this port from packets that now take another path, or none.
 *       No other switch has the packet.
 * </ul>
 *
 * <p>In the first and the last case the packet is dropped, and the external switch is taught where
 * the receiver is: by a frame in the receiver's name, sent out of the port by which packets for it
 * should come in. Thread-safe.
 */
final class Strays {
  private static final int MAX_KNOWN = 16_384;

  /** By then an external switch has learned, and changed rules are known. */
  private static final Duration LEARNING = Duration.ofMillis(100);

  private static final Duration MEANT = Duration.ofSeconds(1);

  /**
   * Ethertype of the Configuration Testing Protocol (Ethernet 2.0, section 8); hosts ignore a
   * reply.
   */
  private static final int LOOPBACK = 0x9000;

  private static final byte[] REPLY = {0, 0, 1, 0, 0, 0};

  private final AppContext context;
  private final ExpiringSet<Stray> seen;
  private final ExpiringSet<Stray> meant;

  private record Stray(Pair pair, ConnectPoint ingress) {}

  Strays(AppContext context) {
    this.context = context;
    this.seen = new ExpiringSet<>(MAX_KNOWN, LEARNING, context::nanoTime);
    this.meant = new ExpiringSet<>(MAX_KNOWN, MEANT, context::nanoTime);
  }

  /**
   * Returns whether a packet came by an external switch to a port that is not on its path.
   *
   * @param origin location of its sender
   */
  static boolean isStray(ConnectPoint ingress, ConnectPoint origin, Path path, Paths paths) {
    Set<ConnectPoint> medium = paths.medium(ingress);
    return (medium.size() > 2 || medium.contains(origin))
        && !path.from().equals(ingress)
        && path.links().stream().noneMatch(link -> link.to().equals(ingress));
  }

  /**
   * Decides what to do with a stray packet, and teaches the external switch if need be, at most
   * once for each packet.
   *
   * @param path path of the pair, which does not include the port
   * @return whether the packet must continue from here, because no other switch has it
   */
  boolean mustForward(Pair pair, ConnectPoint ingress, Path path) {
    Stray stray = new Stray(pair, ingress);
    if (seen.add(stray)) {
      if (detourFrom(pair.reversed(), ingress).isPresent()) {
        meant.add(stray);
      } else {
        entry(path, ingress).ifPresent(port -> context.send(port, lesson(pair)));
      }
    }
    return meant.contains(stray);
  }

  /**
   * Teaches the external switches on a new path where its sender is, before that has sent anything.
   */
  void announce(Pair pair, Path path) {
    path.links().stream()
        .map(Link::from)
        .filter(port -> context.paths().medium(port).size() > 2)
        .forEach(port -> context.send(port, lesson(pair.reversed())));
  }

  /**
   * Corrects what an external switch has learned from a flooded frame. In a network with a loop,
   * the spanning tree can reach that switch by another port than the sender's shortest path. The
   * switch would then drop or misdirect packets for the sender.
   *
   * @param ingress a port at which the external switch has delivered the frame
   * @return whether a correction was sent
   */
  boolean reteach(EthernetFrame frame, ConnectPoint ingress) {
    if (!context.isShared(ingress)) {
      return false;
    }
    Paths paths = context.paths();
    boolean isNearest =
        Neighbours.reachable(frame.src(), frame.vlan(), context.network().topology(), paths)
            .filter(sender -> !paths.medium(ingress).contains(sender.location()))
            .flatMap(sender -> paths.betweenHosts(sender.location(), ingress))
            .filter(path -> path.to().equals(ingress))
            .isPresent();
    if (isNearest) { // addressed to the sender itself, so that the external switch keeps it
      context.send(ingress, lesson(new Pair(frame.src(), frame.src(), frame.vlan())));
    }
    return isNearest;
  }

  /**
   * If rules send the sender's packets, to any receiver, out of a port: returns the port by which
   * these packets enter that switch.
   */
  Optional<ConnectPoint> detourFrom(Pair pair, ConnectPoint port) {
    return DesiredRules.rulesOn(
            context.network(), port.dpid(), rule -> Pair.output(rule).equals(Optional.of(port)))
        .filter(
            rule ->
                Pair.of(rule)
                    .filter(other -> other.src().equals(pair.src()) && other.vlan() == pair.vlan())
                    .isPresent())
        .flatMap(rule -> rule.match().get(Field.IN_PORT).stream())
        .map(in -> new ConnectPoint(port.dpid(), in.number()))
        .findFirst();
  }

  /** Returns where the path comes in from the external switch at the ingress port. */
  private Optional<ConnectPoint> entry(Path path, ConnectPoint ingress) {
    Set<ConnectPoint> medium = context.paths().medium(ingress);
    return medium.contains(path.from())
        ? Optional.of(path.from())
        : path.links().stream().map(Link::to).filter(medium::contains).findFirst();
  }

  /** Addressed to the sender, so that all switches in between learn it. */
  private static byte[] lesson(Pair pair) {
    return Frames.ethernet(
        /* dst= */ pair.src(), /* src= */ pair.dst(), pair.vlan(), LOOPBACK, REPLY);
  }
}
