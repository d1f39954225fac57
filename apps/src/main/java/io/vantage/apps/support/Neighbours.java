package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Switch;
import io.vantage.path.Paths;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * ARP (RFC 826) and IPv6 neighbour discovery (RFC 4861), answered from the known hosts. Thread-safe
 * and non-blocking.
 */
public final class Neighbours {
  private static final int MAX_GUESSES = 16_384;
  private static final Duration GUESS = Duration.ofSeconds(1);

  private final AppContext context;
  private final ExpiringSet<Guess> guesses;

  /** One address of each family at a time per host: behind a router there are many. */
  private record Guess(MacAddress mac, boolean isV4) {}

  public Neighbours(AppContext context) {
    this.context = context;
    this.guesses = new ExpiringSet<>(MAX_GUESSES, GUESS, context::nanoTime);
  }

  /** Returns the host that sent a frame at an edge port, with the address that the frame claims. */
  public static Host sender(EthernetFrame frame, ConnectPoint at) {
    Set<InetAddress> claimed = frame.claimedAddress().map(Set::of).orElse(Set.of());
    return new Host(frame.src(), frame.vlan(), claimed, at, 0);
  }

  /**
   * Learns the sender of a frame that came in at an edge port. Packets other than ARP and neighbour
   * discovery may come from far behind a router, so the host is asked whether the address is its
   * own.
   */
  public void meet(EthernetFrame frame, ConnectPoint at) {
    if (frame.src().isMulticast() || frame.src().value() == 0) {
      return;
    }
    Host sender = sender(frame, at);
    context.learn(sender);
    if (sender.addresses().isEmpty()
        && frame.payload() instanceof Ip ip
        && mayBeOfHost(ip.src())
        && !knows(sender, ip.src())
        && guesses.add(new Guess(sender.mac(), ip.src() instanceof Inet4Address))) {
      var unused = context.confirm(sender, ip.src());
    }
  }

  private static boolean mayBeOfHost(InetAddress address) {
    return !address.isAnyLocalAddress()
        && !address.isMulticastAddress()
        && !address.isLoopbackAddress();
  }

  private boolean knows(Host host, InetAddress address) {
    Optional<Host> known = context.network().topology().host(host.mac(), host.vlan());
    return known.isPresent() && known.get().addresses().contains(address);
  }

  /**
   * Answers a request for the address of a known host, once the host has confirmed that it is
   * there; if it does not, the request is flooded.
   *
   * @return false for any other packet, and if no host in the broadcast domain of the request is
   *     known to have the address
   */
  public boolean answer(EthernetFrame frame, PacketIn packet, Switch from) {
    ConnectPoint asker = packet.receivedAt();
    // A request from an unmanaged switch is flooded by the other ports on that switch anyway.
    Optional<InetAddress> wanted = wanted(frame).filter(any -> context.paths().isEdge(asker));
    Optional<Host> owner = wanted.flatMap(address -> owner(address, frame.vlan(), asker));
    owner.ifPresent(
        host ->
            context
                .confirm(host, wanted.get())
                .thenAccept(
                    there -> {
                      if (there) {
                        context.send(asker, answer(frame, host.mac()));
                      } else {
                        from.floodMulticast(packet);
                      }
                    }));
    return owner.isPresent();
  }

  /**
   * Asks for the receiver of a packet again, in the name of its sender, which may still use a MAC
   * address that no host has any more.
   */
  public void resolveAgain(EthernetFrame frame, PacketIn packet, Switch from) {
    if (frame.payload() instanceof Ip ip
        && mayBeOfHost(ip.src())
        && mayBeOfHost(ip.dst())
        && guesses.add(new Guess(frame.dst(), ip.dst() instanceof Inet4Address))) {
      from.flood(packet.withData(Frames.request(frame.src(), ip.src(), ip.dst(), frame.vlan())));
    }
  }

  /**
   * Returns the requested address. Empty for a host that announces or probes its own address,
   * because the others must hear that.
   */
  private static Optional<InetAddress> wanted(EthernetFrame frame) {
    if (frame.payload() instanceof Arp arp) {
      boolean asks =
          arp.operation() == Arp.REQUEST
              && !arp.senderAddress().isAnyLocalAddress()
              && !arp.senderAddress().equals(arp.targetAddress());
      return asks ? Optional.of(arp.targetAddress()) : Optional.empty();
    }
    return frame.payload() instanceof Ip ip
            && ip.transport() instanceof NeighbourSolicitation solicitation
            && !ip.src().isAnyLocalAddress()
        ? Optional.of(solicitation.target())
        : Optional.empty();
  }

  /** Returns the answer to a request, which has the MAC address of its owner. */
  public static byte[] answer(EthernetFrame frame, MacAddress owner) {
    if (frame.payload() instanceof Arp arp) {
      return Frames.arpReply(
          owner, arp.targetAddress(), arp.senderMac(), arp.senderAddress(), frame.vlan());
    }
    Ip ip = (Ip) frame.payload();
    InetAddress target = ((NeighbourSolicitation) ip.transport()).target();
    return Frames.neighbourAdvertisement(owner, target, frame.src(), ip.src(), frame.vlan());
  }

  /**
   * Ignores hosts at the asker's own port, which hear the request themselves. If several hosts have
   * the address, the request must reach all of them.
   */
  private Optional<Host> owner(InetAddress address, int vlan, ConnectPoint asker) {
    Topology topology = context.network().topology();
    List<Host> owners =
        topology.hostsWith(address).stream()
            .filter(host -> host.vlan() == vlan)
            .filter(host -> !host.location().equals(asker))
            .filter(host -> isReachable(host, topology, context.paths()))
            .filter(host -> context.paths().areJoined(asker.dpid(), host.location().dpid()))
            .toList();
    return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
  }

  /** Returns a known host that can be reached. */
  public static Optional<Host> reachable(MacAddress mac, int vlan, Topology topology, Paths paths) {
    return topology.host(mac, vlan).filter(host -> isReachable(host, topology, paths));
  }

  /**
   * Returns whether a host can be reached. Not so if a link has since been found where it was seen:
   * the host is elsewhere.
   */
  public static boolean isReachable(Host host, Topology topology, Paths paths) {
    return topology.isUp(host.location())
        && paths.designatedPort(host.location()).equals(host.location());
  }
}
