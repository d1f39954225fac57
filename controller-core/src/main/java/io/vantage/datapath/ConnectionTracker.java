package io.vantage.datapath;

import io.vantage.model.IpPrefix;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.IcmpBody;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Nat;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tracks connections and translates their addresses, like the action {@code ct} of Open vSwitch
 * (ovs-actions(7)).
 *
 * <p>It is simpler in three ways. Fragments are invalid, because it does not reassemble them. It
 * does not follow the states and sequence numbers of TCP. NAT takes the first address of a range.
 */
final class ConnectionTracker {
  private static final int MAX_CONNECTIONS = 65_536;
  private static final Duration TCP_TIMEOUT = Duration.ofDays(1);
  private static final Duration OTHER_TIMEOUT = Duration.ofSeconds(30);
  private static final int FIRST_UNPRIVILEGED_PORT = 1024;
  private static final int LAST_PORT = 65_535;

  private static final long NEW = state("+new");
  private static final long ESTABLISHED = state("+est");
  private static final long RELATED = state("+rel");
  private static final long REPLY = state("+rpl");
  private static final long INVALID = state("+inv");
  private static final long TRACKED = state("+trk");
  private static final long SOURCE_NAT = state("+snat");
  private static final long DESTINATION_NAT = state("+dnat");

  /** A committed connection. Without NAT, the key of its replies is its own key reversed. */
  private static final class Connection {
    final ConnectionKey original;
    final ConnectionKey reply;
    boolean hasSeenReply;
    long mark;
    long endNanos;

    Connection(ConnectionKey original, ConnectionKey reply) {
      this.original = original;
      this.reply = reply;
    }

    /** Returns the key that NAT gives to the packets of one direction. */
    ConnectionKey translated(ConnectionKey direction) {
      return (direction.equals(original) ? reply : original).reversed();
    }
  }

  /** Holds each connection twice, once for each direction. */
  private final Map<ConnectionKey, Connection> connections = new HashMap<>();

  private static long state(String flag) {
    return Field.CT_STATE.parse(flag).value();
  }

  /** Returns the packet with its state, zone and mark, and translated if the action has NAT. */
  PacketFields track(Action.Conntrack action, PacketFields packet, long nowNanos) {
    PacketFields inZone = packet.with(Field.CT_ZONE.is(action.zone()));
    Optional<PacketFields> tracked =
        packet.low(Field.IP_FRAG) != 0
            ? Optional.empty()
            : ConnectionKey.of(action.zone(), packet)
                .map(key -> trackMember(action, key, inZone, nowNanos))
                .orElseGet(() -> trackError(action, inZone));
    return tracked.orElseGet(() -> withState(inZone, INVALID, 0));
  }

  /** Forgets the connections that have been idle for too long. */
  void expire(long nowNanos) {
    connections.values().removeIf(connection -> nowNanos - connection.endNanos > 0);
  }

  /** Tracks a packet that belongs to a connection or opens one. Returns empty if it is invalid. */
  private Optional<PacketFields> trackMember(
      Action.Conntrack action, ConnectionKey key, PacketFields packet, long nowNanos) {
    Connection known = connections.get(key);
    if (known != null && action.force() && !key.equals(known.original)) {
      connections.remove(known.original);
      connections.remove(known.reply);
      known = null;
    }
    if (known == null && !mayOpen(packet)) {
      return Optional.empty();
    } else if (known == null && !action.commit()) {
      return Optional.of(withState(packet, NEW, 0));
    }
    return Optional.ofNullable(known)
        .or(() -> open(key, action.nat().orElse(Nat.EXISTING)))
        .map(connection -> update(connection, action, key, packet, nowNanos));
  }

  /** Returns false for a packet that can only be an answer. */
  private static boolean mayOpen(PacketFields packet) {
    int synAck = TcpSegment.SYN | TcpSegment.ACK;
    return (packet.low(Field.TCP_FLAGS) & synAck) != synAck
        && IcmpBody.of(packet).filter(IcmpBody::isEchoReply).isEmpty();
  }

  /** Commits a connection. Returns empty if the table is full, or if NAT finds no free port. */
  private Optional<Connection> open(ConnectionKey key, Nat nat) {
    Optional<Connection> opened =
        ports(key, nat)
            .mapToObj(port -> translate(key, nat, port).reversed())
            .filter(reply -> !connections.containsKey(reply))
            .findFirst()
            .filter(reply -> connections.size() < 2 * MAX_CONNECTIONS)
            .map(reply -> new Connection(key, reply));
    opened.ifPresent(connection -> {
      connections.put(connection.original, connection);
      connections.put(connection.reply, connection);
    });
    return opened;
  }

  /** Returns the ports that NAT tries in turn. It keeps the packet's own port if it can. */
  private static IntStream ports(ConnectionKey key, Nat nat) {
    boolean isSourceNat = nat.direction() == Nat.Direction.SOURCE;
    int own = (isSourceNat ? key.source() : key.destination()).port();
    if (own == 0 || (nat.ports().isEmpty() && !isSourceNat)) {
      return IntStream.of(own);
    } else if (nat.ports().isEmpty()) {
      return IntStream.concat(
          IntStream.of(own), IntStream.rangeClosed(FIRST_UNPRIVILEGED_PORT, LAST_PORT));
    }
    int first = nat.ports().get(0);
    int last = nat.ports().getLast();
    return IntStream.concat(
        IntStream.of(own).filter(port -> port >= first && port <= last),
        IntStream.rangeClosed(first, last));
  }

  private static ConnectionKey translate(ConnectionKey key, Nat nat, int port) {
    if (nat.addresses().isEmpty()) {
      return key;
    }
    Endpoint translated = new Endpoint(nat.addresses().get(0), port);
    return nat.direction() == Nat.Direction.SOURCE
        ? new ConnectionKey(key.zone(), key.protocol(), translated, key.destination())
        : new ConnectionKey(key.zone(), key.protocol(), key.source(), translated);
  }

  private static PacketFields update(
      Connection connection,
      Action.Conntrack action,
      ConnectionKey key,
      PacketFields packet,
      long nowNanos) {
    boolean isReply = !key.equals(connection.original);
    connection.hasSeenReply |= isReply;
    connection.endNanos =
        nowNanos + (packet.has(Field.TCP_SRC) ? TCP_TIMEOUT : OTHER_TIMEOUT).toNanos();
    PacketFields marked = packet.with(Field.CT_MARK.is(connection.mark));
    for (Action write : action.onCommit()) {
      marked = Pipeline.rewrite(marked, write);
    }
    connection.mark = marked.low(Field.CT_MARK);
    ConnectionKey leaving = action.nat().isPresent() ? connection.translated(key) : key;
    return withState(
        leaving.equals(key) ? packet : leaving.writeTo(packet),
        (connection.hasSeenReply ? ESTABLISHED : NEW)
            | (isReply ? REPLY : 0)
            | natState(key, leaving),
        connection.mark);
  }

  /**
   * Tracks an ICMP error, which travels in the opposite direction to the packet that it quotes.
   * Returns empty if that packet belongs to no connection.
   */
  private Optional<PacketFields> trackError(Action.Conntrack action, PacketFields packet) {
    Optional<IcmpBody> body = IcmpBody.of(packet);
    Optional<PacketFields> quoted = body.flatMap(IcmpBody::quotedPacket);
    Optional<ConnectionKey> direction =
        quoted
            .flatMap(cause -> ConnectionKey.of(action.zone(), cause))
            .map(ConnectionKey::reversed)
            .filter(connections::containsKey);
    if (direction.isEmpty()) {
      return Optional.empty();
    }
    ConnectionKey key = direction.get();
    Connection connection = connections.get(key);
    ConnectionKey leaving = action.nat().isPresent() ? connection.translated(key) : key;
    PacketFields translated =
        leaving.equals(key)
            ? packet
            : translateError(
                body.get().withQuotedPacket(leaving.reversed().writeTo(quoted.get())),
                key,
                leaving);
    long state = RELATED | (key.equals(connection.original) ? 0 : REPLY) | natState(key, leaving);
    return Optional.of(withState(translated, state, connection.mark));
  }

  /** Changes only the address that NAT changes, because a router on the way may be the sender. */
  private static PacketFields translateError(
      PacketFields error, ConnectionKey key, ConnectionKey leaving) {
    return natState(key, leaving) == SOURCE_NAT
        ? error.with(Field.IP_SRC.is(IpPrefix.of(leaving.source().address())))
        : error.with(Field.IP_DST.is(IpPrefix.of(leaving.destination().address())));
  }

  private static long natState(ConnectionKey arriving, ConnectionKey leaving) {
    return (arriving.source().equals(leaving.source()) ? 0 : SOURCE_NAT)
        | (arriving.destination().equals(leaving.destination()) ? 0 : DESTINATION_NAT);
  }

  private static PacketFields withState(PacketFields packet, long state, long mark) {
    return packet.with(Field.CT_STATE.is(TRACKED | state)).with(Field.CT_MARK.is(mark));
  }
}
