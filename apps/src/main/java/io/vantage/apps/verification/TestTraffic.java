package io.vantage.apps.verification;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.facts.Gateway;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the packets to trace, from one host to another host or to a service of the load
 * balancer.
 *
 * @param from the sender. If it is a host, all its addresses are tested
 * @param protocol the IP protocol. ICMP also stands for ICMPv6
 * @param dstPort the TCP or UDP port, or 0 for other protocols
 * @param isReply whether the packets answer a connection that the receiver has opened
 */
public record TestTraffic(
    Endpoint from, Endpoint to, int protocol, int srcPort, int dstPort, boolean isReply) {
  private static final int SOURCE_PORT = 49_152;
  private static final int PAYLOAD_BYTES = 20;
  private static final int ICMP_ECHO_REPLY = 0;
  private static final int ICMPV6_ECHO_REPLY = 129;
  private static final int ICMP_ECHO_REQUEST = 8;
  private static final int ICMPV6_ECHO_REQUEST = 128;

  /**
   * Parses two hosts and a kind of traffic.
   *
   * @param kind {@code tcp/80} or {@code tcp,80}, the same for UDP, {@code ping} or {@code ip/47}
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  public static TestTraffic parse(String from, String to, String kind) {
    return of(host(from), host(to), kind);
  }

  /** Parses the kind of traffic between two endpoints, like {@link #parse}. */
  public static TestTraffic of(Endpoint from, Endpoint to, String kind) {
    String[] parts = kind.split("[/,]", 2);
    checkArgument(
        !parts[0].matches("\\d+"),
        "write tcp/%s or udp/%1$s for a port, or ip/%1$s for an IP protocol".formatted(parts[0]));
    String name = parts[0].equals("ip") ? parts[parts.length - 1] : parts[0];
    MatchField protocol = name.equals("ping") ? MatchField.ICMP : TrafficSelector.protocol(name);
    boolean hasPorts = protocol.equals(MatchField.TCP) || protocol.equals(MatchField.UDP);
    checkArgument(
        hasPorts == (parts.length == 2 && name.equals(parts[0])),
        "tcp and udp need a port, such as tcp/80. Other protocols have none");
    int port =
        hasPorts
            ? SettingLine.number(
                parts[1], 1, 0xffff, "the port must be from 1 to 65535, not " + parts[1])
            : 0;
    checkArgument(!from.equals(to), "the hosts must differ");
    checkArgument(
        to.prefix().filter(prefix -> prefix.address().isMulticastAddress()).isEmpty(),
        "%s is a multicast address, and a trace follows a packet to one host. Name that host instead",
        to);
    return new TestTraffic(from, to, protocol.number(), SOURCE_PORT, port, /* isReply= */ false);
  }

  /** Throws an {@link IllegalArgumentException} unless the text is a kind of traffic. */
  public static void checkKind(String kind) {
    var _ = parse("h1", "h2", kind);
  }

  public boolean isPing() {
    return protocol == MatchField.ICMP.number() || protocol == MatchField.ICMPV6.number();
  }

  private static Endpoint host(String text) {
    String errorMessage = "'" + text + "' is not a host. Write h1, or an IP or MAC address of one";
    Endpoint host = SettingLine.parse(text, Endpoint::parse, Endpoint::isHost, errorMessage);
    return text.startsWith("h") ? host : host.prefix().map(Endpoint::of).orElse(host);
  }

  /**
   * Returns the replies of the host that a packet has reached, unless that host would only forward
   * it.
   */
  public Optional<TestTraffic> replies(Trace.Delivery delivery) {
    InetAddress address = delivery.packet().dst();
    int port =
        delivery.packet().transport() instanceof TransportHeader.Ports ports
            ? ports.dst()
            : dstPort;
    return Optional.of(
            new TestTraffic(
                Endpoint.of(delivery.host(), address),
                from,
                protocol,
                port,
                srcPort,
                /* isReply= */ true))
        .filter(any -> delivery.host().addresses().contains(address));
  }

  /**
   * Traces one packet for each pair of source and destination address. For a service, it traces one
   * packet to each backend.
   *
   * @param linkLocal whether to use link-local addresses even if the hosts have others
   * @return at least one trace
   */
  public List<Trace> trace(PacketTracer tracer, boolean linkLocal) {
    return trace(tracer, linkLocal, isReply ? TcpSegment.SYN | TcpSegment.ACK : TcpSegment.SYN);
  }

  /** Traces the first packet, and for TCP also a later one, which has other flags. */
  public List<Trace> traceConnection(PacketTracer tracer) {
    List<Trace> traces = new ArrayList<>(trace(tracer, /* linkLocal= */ false));
    if (protocol == MatchField.TCP.number()) {
      traces.addAll(trace(tracer, /* linkLocal= */ false, TcpSegment.ACK));
    }
    return traces;
  }

  private List<Trace> trace(PacketTracer tracer, boolean linkLocal, int tcpFlags) {
    List<Host> senders = hosts(from, tracer.topology);
    List<Host> receivers = hosts(to, tracer.topology);
    boolean mayBeService = to.prefix().isPresent() && receivers.isEmpty();
    Optional<Trace> unknown =
        traceIfUnknown(from, senders)
            .or(() -> traceIfUnknown(to, receivers).filter(any -> !mayBeService));
    if (unknown.isPresent()) {
      return List.of(unknown.get());
    }
    if (!mayBeService
        && senders.stream().noneMatch(sender -> isInLanOf(receivers, sender, tracer.topology))
        && tracer.topology.entriesOf(HostKey.of(receivers.get(0))).size() > 1) {
      return List.of(Trace.unknown("no links join the switches of these hosts"));
    }
    MacAddress mac = mayBeService ? MacAddress.ZERO : receivers.get(0).mac();
    List<Trace> traces = new ArrayList<>();
    for (List<InetAddress> addresses :
        addressPairs(addresses(from, senders), addresses(to, receivers), linkLocal)) {
      String prefix =
          !from.isHost() && from.mac().isPresent()
              ? ""
              : IpPrefix.of(addresses.get(0)) + " to " + IpPrefix.of(addresses.get(1)) + ": ";
      tracer
          .send(
              senders,
              frame(
                  senders.get(0).mac(),
                  tracer
                      .gatewayBetween(addresses.get(0), addresses.get(1))
                      .map(Gateway::mac)
                      .orElse(mac),
                  addresses.get(0),
                  addresses.get(1),
                  tcpFlags),
              isReply)
          .forEach(trace -> traces.add(trace.withReason(prefix + trace.reason())));
    }
    return traces.isEmpty()
        ? List.of(Trace.unknown("no addresses of the same family are known for these hosts"))
        : traces;
  }

  static List<Host> hosts(Endpoint endpoint, Topology topology) {
    List<Host> owners =
        endpoint.prefix().map(one -> topology.hostsWith(one.address())).orElse(List.of());
    // The hosts of other LANs may have the same MAC address.
    return endpoint.mac().isEmpty()
        ? owners
        : endpoint.hosts(topology).stream()
            .filter(host -> owners.isEmpty() || isInLanOf(owners, host, topology))
            .toList();
  }

  private static boolean isInLanOf(List<Host> hosts, Host other, Topology topology) {
    return hosts.stream()
        .anyMatch(host -> topology.areJoined(host.location().dpid(), other.location().dpid()));
  }

  private static Optional<Trace> traceIfUnknown(Endpoint endpoint, List<Host> hosts) {
    long macs = hosts.stream().map(Host::mac).distinct().count();
    String reason =
        macs == 0
            ? "host " + endpoint + " is not known. A host is known once it has sent something"
            : macs + " hosts have the address " + endpoint + ". Name one by its MAC address";
    return macs == 1 ? Optional.empty() : Optional.of(Trace.unknown(reason));
  }

  /**
   * Returns the addresses to test for an endpoint. A host always gets a link-local address, even if
   * none has been seen.
   */
  private static List<InetAddress> addresses(Endpoint endpoint, List<Host> hosts) {
    Set<InetAddress> all = new LinkedHashSet<>();
    endpoint.prefix().ifPresent(own -> all.add(own.address()));
    if (endpoint.isHost() && !hosts.isEmpty()) {
      hosts.stream()
          .flatMap(host -> host.addresses().stream())
          .sorted(Comparator.comparing(InetAddress::getHostAddress))
          .forEach(all::add);
      if (all.stream().noneMatch(InetAddress::isLinkLocalAddress)) {
        all.add(Frames.linkLocal(hosts.get(0).mac()));
      }
    }
    return List.copyOf(all);
  }

  private List<List<InetAddress>> addressPairs(
      List<InetAddress> sources, List<InetAddress> targets, boolean linkLocal) {
    List<List<InetAddress>> pairs = new ArrayList<>();
    for (InetAddress target : targets) {
      boolean v4 = target instanceof Inet4Address;
      sources.stream()
          .filter(source ->
              v4 == source instanceof Inet4Address
                  && !(v4 && protocol == MatchField.ICMPV6.number()))
          .forEach(source -> pairs.add(List.of(source, target)));
    }
    List<List<InetAddress>> routable =
        pairs.stream()
            .filter(addresses -> addresses.stream().noneMatch(InetAddress::isLinkLocalAddress))
            .toList();
    return linkLocal || routable.isEmpty() ? pairs : routable;
  }

  /** Returns a frame of this traffic with these addresses. */
  public byte[] frame(
      MacAddress sender, MacAddress receiver, InetAddress source, InetAddress target) {
    return frame(sender, receiver, source, target, TcpSegment.SYN);
  }

  private byte[] frame(
      MacAddress sender,
      MacAddress receiver,
      InetAddress source,
      InetAddress target,
      int tcpFlags) {
    boolean v4 = target instanceof Inet4Address;
    boolean isPing = isPing();
    ByteBuffer packet =
        Frames.ip(
            isPing && !v4 ? MatchField.ICMPV6.number() : protocol, source, target, PAYLOAD_BYTES);
    if (isPing && isReply) {
      packet.put((byte) (v4 ? ICMP_ECHO_REPLY : ICMPV6_ECHO_REPLY));
    } else if (isPing) {
      packet.put((byte) (v4 ? ICMP_ECHO_REQUEST : ICMPV6_ECHO_REQUEST));
    } else {
      packet.putShort((short) srcPort).putShort((short) dstPort);
      if (protocol == MatchField.TCP.number()) {
        packet.putLong(0).put((byte) (PAYLOAD_BYTES / 4 << 4)).put((byte) tcpFlags);
      }
    }
    return Frames.ethernet(
        receiver, sender, 0, v4 ? EthernetFrame.IPV4 : EthernetFrame.IPV6, packet.array());
  }
}
