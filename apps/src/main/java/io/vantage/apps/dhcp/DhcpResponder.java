package io.vantage.apps.dhcp;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.DhcpMessage;
import io.vantage.model.packet.DhcpMessage.Kind;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Runs the {@link DhcpServer} app on one replica. It handles each packet-in on the event loop of
 * the switch that sent it, without a lock.
 */
final class DhcpResponder {

  private static final InetAddress NO_ADDRESS = Ipv4.of(0);
  private static final InetAddress BROADCAST = Ipv4.of(0xffff_ffffL);

  private static final Duration RATE_LIMIT_INTERVAL = Duration.ofMillis(50);

  private volatile List<Scope> scopes = List.of();
  private volatile List<NetworkView.Subscription> requests = List.of();
  private final InternalContext context;
  private final Leases leases;
  private final PortRateLimiter rateLimiter;

  /** A client's message, with its frame, its ingress port and the current pool. */
  private record Request(DhcpMessage message, EthernetFrame frame, ConnectPoint port, Pool pool) {
    String client() {
      return message.clientId();
    }

    Optional<Long> requestedAddress() {
      return message.address(DhcpMessage.REQUESTED_ADDRESS).map(Ipv4::number);
    }

    Optional<Long> currentAddress() {
      return message.current().isAnyLocalAddress()
          ? Optional.empty()
          : Optional.of(Ipv4.number(message.current()));
    }

    /**
     * Builds the frame that answers the message.
     *
     * @param address the address assigned to the client. It is empty for a NAK, and for the reply
     *     to an INFORM
     */
    byte[] answer(Kind kind, Optional<Long> address) {
      boolean hasAddress = currentAddress().isPresent();
      boolean isBroadcast =
          kind == Kind.NAK || (!hasAddress && (message.broadcast() || address.isEmpty()));
      InetAddress assigned = address.map(Ipv4::of).orElse(NO_ADDRESS);
      DhcpMessage answer =
          new DhcpMessage(
              true,
              message.transaction(),
              message.broadcast(),
              kind == Kind.NAK ? NO_ADDRESS : message.current(),
              assigned,
              NO_ADDRESS,
              message.hardware(),
              options(kind, address));
      return Frames.udp(
          isBroadcast ? MacAddress.BROADCAST : message.hardware(),
          DhcpServer.MAC,
          frame.vlan(),
          new Endpoint(Ipv4.of(pool.server()), DhcpMessage.SERVER_PORT),
          new Endpoint(
              isBroadcast ? BROADCAST : hasAddress ? message.current() : assigned,
              DhcpMessage.CLIENT_PORT),
          answer.toBytes());
    }

    private SortedMap<Integer, byte[]> options(Kind kind, Optional<Long> address) {
      SortedMap<Integer, byte[]> options = new TreeMap<>();
      options.put(DhcpMessage.MESSAGE_TYPE, new byte[] {(byte) kind.code()});
      options.put(DhcpMessage.SERVER, Ipv4.bytes(pool.server()));
      Optional.ofNullable(message.options().get(DhcpMessage.CLIENT_ID))
          .ifPresent(id -> options.put(DhcpMessage.CLIENT_ID, id)); // RFC 6842
      if (kind == Kind.NAK) {
        return options;
      }
      options.put(DhcpMessage.SUBNET_MASK, Ipv4.bytes(pool.mask()));
      pool.router().ifPresent(router -> options.put(DhcpMessage.ROUTER, Ipv4.bytes(router)));
      if (!pool.dns().isEmpty()) {
        ByteBuffer servers = ByteBuffer.allocate(4 * pool.dns().size());
        pool.dns().forEach(server -> servers.put(Ipv4.bytes(server)));
        options.put(DhcpMessage.DNS, servers.array());
      }
      if (address.isPresent()) {
        int lease = pool.leaseSeconds();
        options.put(DhcpMessage.LEASE_SECONDS, Ipv4.bytes(lease));
        options.put(DhcpMessage.RENEWAL_SECONDS, Ipv4.bytes(lease / 2));
        options.put(DhcpMessage.REBINDING_SECONDS, Ipv4.bytes(lease - lease / 8));
      }
      return options;
    }
  }

  DhcpResponder(InternalContext context) {
    this.context = context;
    leases = new Leases(context.map("leases", Lease::text, Lease::parse), context.clock());
    rateLimiter =
        new PortRateLimiter(
            "DHCP messages", DhcpServer.BURST, RATE_LIMIT_INTERVAL, context::nanoTime);
  }

  void start() {
    context.configure(DhcpSettings.DEFAULT, this::applySettings);
    context.onPacketIn(PacketKind.ORDINARY, this::handle);
  }

  /**
   * Asks for the packets that the server must answer, because the switches would only forward them.
   */
  private void applySettings(DhcpSettings settings) {
    scopes = settings.scopes();
    List<NetworkView.Subscription> before = requests;
    requests =
        scopes.stream()
            .flatMap(scope -> requestedPackets(scope.pool()))
            .distinct()
            .map(match -> context.requestPackets(match, dpid -> true))
            .toList();
    before.forEach(NetworkView.Subscription::close);
  }

  private static Stream<Match> requestedPackets(Pool pool) {
    IpPrefix server = IpPrefix.of(Ipv4.of(pool.server()));
    Match dhcp =
        Match.of(MatchField.IPV4, MatchField.UDP, Field.UDP_DST.is(DhcpMessage.SERVER_PORT));
    Match arp = Match.of(MatchField.ARP, Field.ARP_OP.is(Arp.REQUEST), Field.ARP_TPA.is(server));
    return Stream.concat(
        Stream.of(
            dhcp.and(Field.ETH_DST.is(MacAddress.BROADCAST)), dhcp.and(Field.IP_DST.is(server))),
        Stream.of(arp).filter(any -> pool.answersArp()));
  }

  private boolean handle(PacketIn packet, Switch from) {
    ConnectPoint port = packet.receivedAt();
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    Optional<Pool> pool =
        parsed
            .flatMap(frame ->
                scopes.stream()
                    .filter(scope -> scope.serves(port, frame.vlan(), context.network().topology()))
                    .findFirst())
            .map(Scope::pool);
    if (pool.isEmpty() || !context.isEdge(port)) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    if (frame.payload() instanceof Arp arp) {
      // A client renews its lease by unicast, so it needs the server's MAC address.
      return asksForServer(arp, pool.get())
          && from.packetOut(
              Neighbours.answer(frame, DhcpServer.MAC), List.of(new Action.Output(port.port())));
    }
    boolean isForServer =
        frame.dst().isMulticast()
            || (frame.payload() instanceof Payload.Ip ip
                && ip.dst().equals(Ipv4.of(pool.get().server())));
    return isForServer
        && DhcpMessage.parse(packet.data(), frame)
            .filter(message -> !message.reply() && message.relay().isAnyLocalAddress())
            .filter(message ->
                !rateLimiter.tryAcquire(port)
                    || handleMessage(new Request(message, frame, port, pool.get())))
            .isPresent();
  }

  private static boolean asksForServer(Arp arp, Pool pool) {
    return pool.answersArp()
        && arp.operation() == Arp.REQUEST
        && Ipv4.number(arp.targetAddress()) == pool.server()
        && !arp.senderAddress().equals(arp.targetAddress());
  }

  /** Handles a message. Returns false if it is not of a type that clients send. */
  private boolean handleMessage(Request request) {
    switch (request.message().kind()) {
      case DISCOVER -> offer(request);
      case REQUEST -> acquireLease(request);
      case RELEASE ->
          request.currentAddress().ifPresent(address -> leases.release(request.client(), address));
      case DECLINE ->
          request
              .requestedAddress()
              .ifPresent(address -> leases.decline(request.client(), address, request.pool()));
      case INFORM -> answer(request, Kind.ACK, Optional.empty());
      default -> {
        return false;
      }
    }
    return true;
  }

  private void offer(Request request) {
    leases
        .offer(request.client(), request.requestedAddress(), request.pool(), unavailable(request))
        .ifPresent(address -> {
          leases.assignToPort(address, request.port(), request.pool());
          answer(request, Kind.OFFER, Optional.of(address));
        });
  }

  private void acquireLease(Request request) {
    boolean choseOtherServer =
        request
            .message()
            .address(DhcpMessage.SERVER)
            .filter(server -> Ipv4.number(server) != request.pool().server())
            .isPresent();
    Optional<Long> address = request.currentAddress().or(request::requestedAddress);
    if (choseOtherServer || address.isEmpty()) {
      return;
    }
    leases.assignToPort(address.get(), request.port(), request.pool());
    // If the commit fails, no answer is sent, and the client will ask again.
    leases
        .acquire(request.client(), address.get(), request.pool(), unavailable(request))
        .thenAccept(isLeased -> {
          if (isLeased) {
            learn(request, address.get());
          }
          answer(request, isLeased ? Kind.ACK : Kind.NAK, isLeased ? address : Optional.empty());
        });
  }

  /**
   * Returns a test for the addresses that a client must not get. An address that the client has
   * already leased is exempt from this test.
   */
  private LongPredicate unavailable(Request request) {
    if (!leases.hasReachedLimit(request.port(), request.pool())) {
      return address -> isUsed(address, request);
    }
    rateLimiter.warn(request.port(), "DHCP addresses: the rest of the pool is for other ports");
    return address -> !leases.isOfferedTo(request.client(), address) || isUsed(address, request);
  }

  /** Returns whether another host of the client's broadcast domain is known to have an address. */
  private boolean isUsed(long address, Request request) {
    Topology topology = context.network().topology();
    return topology.hostsWith(Ipv4.of(address)).stream()
        .filter(host -> host.vlan() == request.frame().vlan())
        .filter(host -> topology.areJoined(host.location().dpid(), request.port().dpid()))
        .anyMatch(host -> !host.mac().equals(request.message().hardware()));
  }

  /** Records the client as a host, so that it is known before it sends any other packet. */
  private void learn(Request request, long address) {
    MacAddress mac = request.message().hardware();
    if (!mac.isMulticast() && mac.equals(request.frame().src())) {
      context.learn(
          new Host(
              mac,
              request.frame().vlan(),
              Set.of(Ipv4.of(address)),
              request.port(),
              context.clock().millis()));
    }
  }

  private void answer(Request request, Kind kind, Optional<Long> address) {
    context.send(request.port(), request.answer(kind, address));
  }
}
