package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Switch;
import io.vantage.path.Paths;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Learns hosts from their frames, and answers ARP requests (RFC 826) and IPv6 neighbour
 * solicitations (RFC 4861) on behalf of known hosts. Thread-safe and non-blocking.
 */
public final class Neighbours {
  /** Matches router solicitations, and neighbour solicitations and advertisements. */
  public static final List<Match> DISCOVERY =
      Stream.of(133, 135, 136)
          .map(type -> Match.of(MatchField.IPV6, MatchField.ICMPV6, Field.ICMPV6_TYPE.is(type)))
          .toList();

  private static final int MAX_RECENT_PROBES = 16_384;
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  private final InternalContext context;
  private final ExpiringSet<ProbeKey> recentProbes;

  /** The hosts that have just answered a probe, each with only that address. */
  private final ExpiringSet<Host> confirmed;

  /**
   * The key for rate-limiting probes, which are ARP requests or neighbour solicitations. A host is
   * probed for only one IPv4 and one IPv6 address at a time, because a router sends packets from
   * many addresses.
   */
  private record ProbeKey(MacAddress mac, ConnectPoint port, boolean isV4) {}

  public Neighbours(InternalContext context) {
    this.context = context;
    this.recentProbes = new ExpiringSet<>(MAX_RECENT_PROBES, PROBE_INTERVAL, context::nanoTime);
    this.confirmed = new ExpiringSet<>(MAX_RECENT_PROBES, PROBE_INTERVAL, context::nanoTime);
  }

  /** Returns the host that sent a frame at an edge port, with the address that the frame claims. */
  public static Host sender(EthernetFrame frame, ConnectPoint at) {
    Set<InetAddress> claimed = frame.claimedAddress().map(Set::of).orElse(Set.of());
    return new Host(frame.src(), frame.vlan(), claimed, at, 0);
  }

  /**
   * Learns the sender of a frame that arrived at an edge port. The source address of an ordinary IP
   * packet may belong to a host behind a router, so it is recorded only if the sender answers a
   * probe for it.
   */
  public void learnSender(EthernetFrame frame, ConnectPoint at) {
    learnSender(frame, at, () -> {});
  }

  /** Does the same, and runs a task on any thread if the sender does not answer the probe. */
  public void learnSender(EthernetFrame frame, ConnectPoint at, Runnable ifUnanswered) {
    if (frame.src().isMulticast() || frame.src().value() == 0) {
      return;
    }
    Host sender = sender(frame, at);
    context.learn(sender);
    if (sender.addresses().isEmpty()
        && frame.payload() instanceof Ip ip
        && isUnicast(ip.src())
        && !isAddressKnown(sender, ip.src())
        && recentProbes.add(new ProbeKey(sender.mac(), at, ip.src() instanceof Inet4Address))) {
      var _ =
          context
              .confirm(sender, ip.src())
              .thenAccept(answered -> {
                if (!answered) {
                  ifUnanswered.run();
                }
              });
    }
  }

  private static boolean isUnicast(InetAddress address) {
    return !address.isAnyLocalAddress()
        && !address.isMulticastAddress()
        && !address.isLoopbackAddress();
  }

  private boolean isAddressKnown(Host host, InetAddress address) {
    Optional<Host> known = context.network().topology().entryOf(host);
    return known.isPresent() && known.get().addresses().contains(address);
  }

  /**
   * Answers an ARP request or neighbour solicitation for the address of a known host. The host is
   * probed first, and the request is flooded if the host does not answer.
   *
   * @return false if the packet is not such a request, or if no known host in its broadcast domain
   *     has the address
   */
  public boolean answer(EthernetFrame frame, PacketIn packet, Switch from) {
    ConnectPoint requester = packet.receivedAt();
    // Do not answer a request from behind an unmanaged switch. That switch also delivers the
    // request to other ports of ours, which flood it, so the owner of the address answers anyway.
    Optional<InetAddress> requestedAddress =
        requestedAddress(frame).filter(any -> context.paths().isEdge(requester));
    Optional<Host> owner =
        requestedAddress.flatMap(address -> findAddressOwner(address, frame.vlan(), requester));
    owner.ifPresent(host ->
        confirm(host, requestedAddress.get())
            .thenAccept(isThere -> {
              if (isThere) {
                context.send(requester, answer(frame, host.mac()));
              } else {
                from.flood(packet);
              }
            }));
    return owner.isPresent();
  }

  /** An answer counts for a second, so that many requests for one host cause one probe. */
  private CompletableFuture<Boolean> confirm(Host host, InetAddress address) {
    Host probed = host.withAddresses(Set.of(address));
    return confirmed.contains(probed)
        ? CompletableFuture.completedFuture(true)
        : context
            .confirm(host, address)
            .thenApply(answered -> {
              if (answered) {
                confirmed.renew(probed);
              }
              return answered;
            });
  }

  /**
   * Returns the address that a frame asks for. Returns empty if a host announces or probes its own
   * address, because all other hosts must receive such a frame.
   */
  private static Optional<InetAddress> requestedAddress(EthernetFrame frame) {
    return frame
        .requestedAddress()
        .filter(
            address -> frame.sourceAddress().filter(source -> !source.equals(address)).isPresent());
  }

  /**
   * Builds the reply to an address request, with the MAC address of the host that owns the address.
   */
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
   * Returns the only host that has an address. Hosts at the requester's own port are ignored,
   * because they receive the request directly. If several hosts have the address, the result is
   * empty, so that the request reaches all of them.
   */
  private Optional<Host> findAddressOwner(InetAddress address, int vlan, ConnectPoint requester) {
    Topology topology = context.network().topology();
    List<Host> owners =
        topology.hostsWith(address).stream()
            .filter(host -> host.vlan() == vlan)
            .filter(host -> !host.location().equals(requester))
            .filter(host -> isReachable(host, topology, context.paths()))
            .filter(host -> topology.areJoined(requester.dpid(), host.location().dpid()))
            .toList();
    return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
  }

  /** Returns a known host as a switch sees it, if it can be reached. */
  public static Optional<Host> reachable(
      DatapathId from, MacAddress mac, int vlan, Topology topology, Paths paths) {
    return topology
        .hostSeenFrom(from, new HostKey(mac, vlan))
        .filter(host -> isReachable(host, topology, paths));
  }

  /**
   * Returns whether a host can be reached at its known location. That is not the case if the port
   * is down, or if a link has since been found on the port and another port of that LAN now stands
   * for its hosts.
   */
  public static boolean isReachable(Host host, Topology topology, Paths paths) {
    return topology.isUp(host.location())
        && paths.designatedPort(host.location()).equals(host.location());
  }
}
