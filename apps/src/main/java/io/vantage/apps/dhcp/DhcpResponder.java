package io.vantage.apps.dhcp;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.DhcpMessage;
import io.vantage.model.packet.DhcpMessage.Kind;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.northbound.AppContext;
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

/**
 * Runs the {@link DhcpServer} app on one replica. It handles each packet on the event loop of its
 * switch, without a lock.
 */
final class DhcpResponder {

  private static final InetAddress NONE = Address.of(0);
  private static final InetAddress EVERYBODY = Address.of(0xffff_ffffL);

  private static final Duration INTERVAL = Duration.ofMillis(50);

  private volatile Optional<Pool> pool = Optional.empty();
  private final AppContext context;
  private final Leases leases;
  private final PortRateLimiter messages;

  /** A client's message and the port by which it came in. */
  private record Request(DhcpMessage message, EthernetFrame frame, ConnectPoint at, Pool pool) {
    String client() {
      return message.clientId();
    }

    Optional<Long> requested() {
      return message.address(DhcpMessage.REQUESTED_ADDRESS).map(Address::number);
    }

    Optional<Long> current() {
      return message.current().isAnyLocalAddress()
          ? Optional.empty()
          : Optional.of(Address.number(message.current()));
    }

    /**
     * Returns the frame that answers the message.
     *
     * @param address address given to the client; empty for a refusal and for a client that already
     *     has one
     */
    byte[] answer(Kind kind, Optional<Long> address) {
      boolean has = current().isPresent();
      boolean toAll = kind == Kind.NAK || (!has && (message.broadcast() || address.isEmpty()));
      InetAddress given = address.map(Address::of).orElse(NONE);
      DhcpMessage answer =
          new DhcpMessage(
              true,
              message.transaction(),
              message.broadcast(),
              kind == Kind.NAK ? NONE : message.current(),
              given,
              NONE,
              message.hardware(),
              options(kind, address));
      return Frames.udp(
          toAll ? MacAddress.BROADCAST : message.hardware(),
          DhcpServer.MAC,
          frame.vlan(),
          new Endpoint(Address.of(pool.server()), DhcpMessage.SERVER_PORT),
          new Endpoint(
              toAll ? EVERYBODY : has ? message.current() : given, DhcpMessage.CLIENT_PORT),
          answer.toBytes());
    }

    private SortedMap<Integer, byte[]> options(Kind kind, Optional<Long> address) {
      SortedMap<Integer, byte[]> options = new TreeMap<>();
      options.put(DhcpMessage.MESSAGE_TYPE, new byte[] {(byte) kind.code()});
      options.put(DhcpMessage.SERVER, Address.bytes(pool.server()));
      Optional.ofNullable(message.options().get(DhcpMessage.CLIENT_ID))
          .ifPresent(id -> options.put(DhcpMessage.CLIENT_ID, id)); // RFC 6842
      if (kind == Kind.NAK) {
        return options;
      }
      options.put(DhcpMessage.SUBNET_MASK, Address.bytes(pool.mask()));
      pool.router().ifPresent(router -> options.put(DhcpMessage.ROUTER, Address.bytes(router)));
      if (!pool.dns().isEmpty()) {
        ByteBuffer servers = ByteBuffer.allocate(4 * pool.dns().size());
        pool.dns().forEach(server -> servers.put(Address.bytes(server)));
        options.put(DhcpMessage.DNS, servers.array());
      }
      if (address.isPresent()) {
        int lease = pool.leaseSeconds();
        options.put(DhcpMessage.LEASE_SECONDS, Address.bytes(lease));
        options.put(DhcpMessage.RENEWAL_SECONDS, Address.bytes(lease / 2));
        options.put(DhcpMessage.REBINDING_SECONDS, Address.bytes(lease - lease / 8));
      }
      return options;
    }
  }

  DhcpResponder(AppContext context) {
    this.context = context;
    leases = new Leases(context.map("leases", Lease::text, Lease::parse), context.clock());
    messages = new PortRateLimiter("DHCP messages", DhcpServer.BURST, INTERVAL, context::nanoTime);
  }

  void start() {
    context.configure(DhcpSettings.DEFAULT, settings -> pool = settings.pool());
    context.onPacketIn(this::handle);
  }

  private boolean handle(PacketIn packet, Switch from) {
    Optional<Pool> now = pool;
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    ConnectPoint at = packet.receivedAt();
    if (now.isEmpty() || parsed.isEmpty() || !context.isEdge(at)) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    if (frame.payload() instanceof Arp arp) {
      // A client renews its lease by unicast, so it needs the server's DhcpServer.MAC address.
      return asksForServer(arp, now.get())
          && from.packetOut(
              Neighbours.answer(frame, DhcpServer.MAC), List.of(new Action.Output(at.port())));
    }
    boolean forUs = frame.dst().isMulticast() || frame.dst().equals(DhcpServer.MAC);
    return forUs
        && DhcpMessage.parse(packet.data(), frame)
            .filter(message -> !message.reply() && message.relay().isAnyLocalAddress())
            .filter(
                message ->
                    !messages.tryAcquire(at) || serve(new Request(message, frame, at, now.get())))
            .isPresent();
  }

  private static boolean asksForServer(Arp arp, Pool pool) {
    return arp.operation() == Arp.REQUEST
        && Address.number(arp.targetAddress()) == pool.server()
        && !arp.senderAddress().equals(arp.targetAddress());
  }

  /** Returns false if the message is not from a client. */
  private boolean serve(Request request) {
    switch (request.message().kind()) {
      case DISCOVER -> offer(request);
      case REQUEST -> lease(request);
      case RELEASE -> request.current().ifPresent(mine -> leases.release(request.client(), mine));
      case DECLINE ->
          request
              .requested()
              .ifPresent(mine -> leases.decline(request.client(), mine, request.pool()));
      case INFORM -> answer(request, Kind.ACK, Optional.empty());
      default -> {
        return false;
      }
    }
    return true;
  }

  private void offer(Request request) {
    leases
        .offer(request.client(), request.requested(), request.pool(), unavailable(request))
        .ifPresent(
            address -> {
              leases.charge(address, request.at(), request.pool());
              answer(request, Kind.OFFER, Optional.of(address));
            });
  }

  private void lease(Request request) {
    boolean othersOffer =
        request
            .message()
            .address(DhcpMessage.SERVER)
            .filter(server -> Address.number(server) != request.pool().server())
            .isPresent();
    Optional<Long> address = request.current().or(request::requested);
    if (othersOffer || address.isEmpty()) {
      return;
    }
    leases.charge(address.get(), request.at(), request.pool());
    leases
        .take(request.client(), address.get(), request.pool(), unavailable(request))
        .thenAccept(
            done -> {
              if (done) {
                learn(request, address.get());
              }
              answer(request, done ? Kind.ACK : Kind.NAK, done ? address : Optional.empty());
            }); // If it fails, the lease may not be committed: the client will ask again.
  }

  /** Returns the addresses that a client cannot get, unless it has a lease for them. */
  private LongPredicate unavailable(Request request) {
    if (!leases.hasItsShare(request.at(), request.pool())) {
      return address -> isUsed(address, request);
    }
    messages.warn(request.at(), "DHCP addresses: the rest of the pool is for other ports");
    return address -> !leases.isOfferedTo(request.client(), address) || isUsed(address, request);
  }

  /** Returns whether another host of the client's broadcast domain is known to have an address. */
  private boolean isUsed(long address, Request request) {
    return context.network().topology().hostsWith(Address.of(address)).stream()
        .filter(host -> host.vlan() == request.frame().vlan())
        .filter(host -> context.paths().areJoined(host.location().dpid(), request.at().dpid()))
        .anyMatch(host -> !host.mac().equals(request.message().hardware()));
  }

  /** Makes the host known to others before it has sent any other packet. */
  private void learn(Request request, long address) {
    MacAddress mac = request.message().hardware();
    if (!mac.isMulticast() && mac.equals(request.frame().src())) {
      context.learn(
          new Host(
              mac,
              request.frame().vlan(),
              Set.of(Address.of(address)),
              request.at(),
              context.clock().millis()));
    }
  }

  private void answer(Request request, Kind kind, Optional<Long> address) {
    context.send(request.at(), request.answer(kind, address));
  }
}
