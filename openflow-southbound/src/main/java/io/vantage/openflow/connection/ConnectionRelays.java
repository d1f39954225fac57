package io.vantage.openflow.connection;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.reachability.SwitchRelays;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays switch connections between replicas, so that a leader can control a switch that is not
 * connected to it. This class serves both ends of a relay.
 *
 * <pre>{@code
 * switch <--TCP--> RelayHandler <--cluster messages--> RelayedChannel <--> Connection
 *               (relaying replica)                        (leader)
 * }</pre>
 *
 * <p>An empty message ends a relay, and so does any failure to send a message. The relaying replica
 * then handles the switch's messages itself again.
 */
public final class ConnectionRelays implements SwitchRelays {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionRelays.class);

  private final OpenFlowServer server;
  private final ReplicaId local;
  private final ClusterMessaging messaging;
  private final BiPredicate<ReplicaId, DatapathId> leads;
  private final Reachability reachability;
  // Relay IDs start from the current time, so that a restarted replica does not reuse them.
  private final AtomicLong lastNumber = new AtomicLong(System.currentTimeMillis() << 16);
  private final Map<Relay, RelayedChannel> incoming = new ConcurrentHashMap<>();
  private final Map<DatapathId, RelayHandler> outgoing = new ConcurrentHashMap<>();

  /**
   * Starts to answer requests from other replicas immediately.
   *
   * @param leads returns whether a replica leads the partition of a switch, according to this
   *     replica's view
   * @param reachability is notified of relayed connections and their round-trip times
   */
  public ConnectionRelays(
      OpenFlowServer server,
      ReplicaId local,
      ClusterMessaging messaging,
      BiPredicate<ReplicaId, DatapathId> leads,
      Reachability reachability) {
    this.server = server;
    this.local = local;
    this.messaging = messaging;
    this.leads = leads;
    this.reachability = reachability;
    Relay.OPEN.serve(messaging, this::startRelaying);
    Relay.TO_SWITCH.serve(messaging, this::toSwitch);
    Relay.FROM_SWITCH.serve(messaging, this::fromSwitch);
  }

  @Override
  public boolean hasHandshakes() {
    return server.handshakes.get() > 0;
  }

  @Override
  public boolean hasWaitingConnections() {
    return server.admission.hasWaiting();
  }

  @Override
  public CompletableFuture<Void> open(DatapathId dpid, ReplicaId via) {
    if (via.equals(local)) {
      Optional.ofNullable(outgoing.get(dpid)).ifPresent(RelayHandler::endSoon);
      return CompletableFuture.completedFuture(null);
    }
    Relay relay =
        new Relay(
            messaging, Relay.TO_SWITCH, via, new Relay.Id(dpid, lastNumber.incrementAndGet()));
    RelayedChannel channel = new RelayedChannel(relay);
    incoming.put(relay, channel);
    CompletableFuture<Void> finished = new CompletableFuture<>();
    channel
        .closeFuture()
        .addListener(closed -> {
          incoming.remove(relay);
          finished.complete(null);
        });
    Relay.OPEN
        .call(messaging, via, relay.id(), OPEN_TIMEOUT)
        .thenAccept(version -> server.serveRelayed(channel, version))
        .whenComplete((done, error) -> {
          if (error != null) {
            incoming.remove(relay);
            finished.completeExceptionally(error);
            channel.unsafe().closeForcibly();
          }
        });
    return finished;
  }

  @Override
  public Optional<String> relayedAddress(DatapathId dpid) {
    return Optional.ofNullable(outgoing.get(dpid)).map(relay -> Connection.address(relay.channel));
  }

  private CompletableFuture<OpenFlowVersion> startRelaying(ReplicaId to, Relay.Id id) {
    Relay relay = new Relay(messaging, Relay.FROM_SWITCH, to, id);
    DatapathId dpid = relay.dpid();
    if (!leads.test(to, dpid)) {
      return refused(to + " does not lead the partition of switch " + dpid);
    }
    RelayHandler existing = outgoing.get(dpid);
    if (existing != null) {
      return existing.redirectTo(relay);
    }
    Optional<Connection> direct = server.ownConnection(dpid);
    if (direct.isEmpty()) {
      return refused("switch " + dpid + " is not connected to " + local);
    }
    return CompletableFuture.supplyAsync(
        () -> startRelaying(direct.get(), relay), direct.get().eventLoop());
  }

  /**
   * Starts to relay a connection, and returns the switch's OpenFlow version.
   *
   * @throws CompletionException if the connection is busy. This type is used because a future would
   *     wrap any other exception, and so add its class name to the message.
   */
  private OpenFlowVersion startRelaying(Connection connection, Relay relay) {
    DatapathId dpid = relay.dpid();
    RelayHandler handler =
        new RelayHandler(
            connection.channel,
            connection.version(),
            relay,
            () -> server.ownConnection(dpid).isPresent(),
            rtt -> reachability.measured(dpid, rtt),
            this::ended);
    reachability.relayed(dpid, true);
    if (!server.handOver(connection, handler)) {
      // Another request may have started a relay first.
      reachability.relayed(dpid, outgoing.containsKey(dpid));
      throw new CompletionException("switch " + dpid + " is busy", null);
    }
    LOG.info("Relaying switch {} to {}, which leads its partition", dpid, relay.peer());
    outgoing.put(dpid, handler);
    return handler.version;
  }

  private void ended(RelayHandler handler, boolean connected) {
    DatapathId dpid = handler.relay().dpid();
    outgoing.remove(dpid, handler);
    reachability.relayed(dpid, false);
    if (server.ownConnection(dpid).isEmpty()) {
      // The switch has not reconnected meanwhile.
      reachability.gone(dpid);
    }
    if (connected) {
      server.resume(handler);
    }
  }

  private CompletableFuture<Rpc.Empty> toSwitch(ReplicaId from, Relay.Chunk chunk) {
    Relay relay = new Relay(messaging, Relay.FROM_SWITCH, from, chunk.relay());
    RelayHandler handler = outgoing.get(relay.dpid());
    return handler == null ? refused("the relay has ended") : handler.write(relay, chunk.bytes());
  }

  private CompletableFuture<Rpc.Empty> fromSwitch(ReplicaId from, Relay.Chunk chunk) {
    RelayedChannel channel =
        incoming.get(new Relay(messaging, Relay.TO_SWITCH, from, chunk.relay()));
    return channel == null ? refused("the relay has ended") : channel.receive(chunk.bytes());
  }

  private static <T> CompletableFuture<T> refused(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }
}
