package io.vantage.server.switches;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads and changes the queues of Open vSwitch, which are stored in its database (OVSDB).
 *
 * <p>A request goes to the replicas that the switch is connected to, one after the other. Each
 * replica looks for the database on its own machine, and then at the address of the switch. The
 * futures fail in the same way as those of {@link SwitchRequests}. This class is thread-safe and
 * never blocks.
 */
public final class Queues {
  private static final Rpc<QueueRequest, QueueResponse> QUEUES =
      Rpc.of("queue-request", QueueRequest.class, QueueResponse.class);

  private static final int MAX_WAITING = 48;
  private static final Duration TIMEOUT = Duration.ofSeconds(9);

  private sealed interface QueueRequest {
    Port port();
  }

  /** Lists the queues of a switch. The port only identifies the switch. */
  private record ListQueues(Port port) implements QueueRequest {}

  /** Lists them too, but is refused if others have set up the queues of the port. */
  private record CheckPort(Port port) implements QueueRequest {}

  private record SetQueues(Port port, List<PortQueue> queues) implements QueueRequest {}

  private sealed interface QueueResponse {}

  /**
   * The queues that a switch had before the requested change.
   *
   * @param inUserspace whether the switch has the userspace datapath, which uses only queue 0
   */
  public record QueuesFound(List<PortQueue> all, boolean inUserspace) implements QueueResponse {}

  private record QueuesRefused(String reason) implements QueueResponse {}

  private record NoDatabase(String reason) implements QueueResponse {}

  private final ClusterMessaging messaging;
  private final Function<DatapathId, List<ReplicaId>> replicas;
  private final Function<DatapathId, Optional<InetAddress>> origins;
  private final Path socket;

  /** Runs the database sessions on a single thread, so that changes do not conflict. */
  private final Executor sessions = Async.workers("ovsdb", 1, MAX_WAITING);

  /**
   * Creates the service, which immediately starts to handle requests from other replicas.
   *
   * @param replicas returns the replicas that a switch is connected to
   * @param origins returns the address from which a switch is connected to this replica
   * @param socket the socket of the database on this machine
   */
  public Queues(
      ClusterMessaging messaging,
      Function<DatapathId, List<ReplicaId>> replicas,
      Function<DatapathId, Optional<InetAddress>> origins,
      Path socket) {
    this.messaging = messaging;
    this.replicas = replicas;
    this.origins = origins;
    this.socket = socket;
    QUEUES.serve(
        messaging,
        (from, request) -> CompletableFuture.supplyAsync(() -> serve(request), sessions));
  }

  /** Returns the socket that the tools of Open vSwitch use by default. */
  public static Path defaultSocket() {
    return Path.of(System.getenv().getOrDefault("OVS_RUNDIR", "/var/run/openvswitch"), "db.sock");
  }

  /**
   * Reads the queues of all ports of a switch.
   *
   * @param anyPort any port of the switch
   */
  public CompletableFuture<QueuesFound> list(Port anyPort) {
    return send(new ListQueues(anyPort));
  }

  /**
   * Reads the queues as {@link #list} does, but fails unless Vantage may change those of a port.
   */
  public CompletableFuture<QueuesFound> listForChange(Port port) {
    return send(new CheckPort(port));
  }

  /** Replaces all queues of a port, unless it has just these. They must agree on the total rate. */
  public CompletableFuture<QueuesFound> set(Port port, List<PortQueue> queues) {
    return send(new SetQueues(port, queues));
  }

  private CompletableFuture<QueuesFound> send(QueueRequest request) {
    DatapathId dpid = request.port().dpid();
    CompletableFuture<QueueResponse> response =
        completedFuture(new NoDatabase("it is not connected"));
    // All replicas ask in the same order, so that one thread makes the changes of a switch.
    for (ReplicaId replica : replicas.apply(dpid).stream().sorted().toList()) {
      response =
          response.thenCompose(last ->
              last instanceof NoDatabase
                  ? QUEUES.call(messaging, replica, request, TIMEOUT)
                  : completedFuture(last));
    }
    return response.thenApply(last -> {
      if (last instanceof QueuesFound found) {
        return found;
      }
      String reason = last instanceof NoDatabase none ? none.reason : ((QueuesRefused) last).reason;
      throw new RefusedException("switch " + dpid + ": " + reason);
    });
  }

  private QueueResponse serve(QueueRequest request) {
    InetAddress origin =
        origins.apply(request.port().dpid()).orElse(InetAddress.getLoopbackAddress());
    List<String> failures = new ArrayList<>();
    for (SocketAddress address : Ovsdb.addresses(socket, origin)) {
      try (Ovsdb database = new Ovsdb(address)) {
        return serve(
            request,
            new QosTables(database, request.port()),
            address instanceof UnixDomainSocketAddress);
      } catch (RefusedException e) {
        return new QueuesRefused(e.getMessage());
      } catch (IOException e) {
        String location =
            address instanceof InetSocketAddress ? "port " + Ovsdb.PORT : socket.toString();
        failures.add(location + ": " + Objects.requireNonNullElse(e.getMessage(), "no answer"));
      }
    }
    return new NoDatabase(
        ("queues need the database of Open vSwitch, which no replica reaches (%s). On the machine of"
                + " the switch, type: sudo ovs-appctl -t ovsdb-server ovsdb-server/add-remote ptcp:%d:%s"
                + " (whoever can reach that port then controls Open vSwitch)")
            .formatted(String.join(". ", failures), Ovsdb.PORT, InetAddresses.toUriString(origin)));
  }

  private static QueuesFound serve(
      QueueRequest request, QosTables tables, boolean isOnThisMachine) {
    int port = request.port().number();
    if (!(request instanceof ListQueues)) {
      tables.requireOwnQueues(port);
      if (isOnThisMachine && tables.of(port).isEmpty()) {
        LinkShaping.requireNone(request.port().name());
      }
    }
    try {
      if (request instanceof SetQueues set
          && !Set.copyOf(set.queues).equals(Set.copyOf(tables.of(port)))) {
        tables.replace(
            port, set.queues, set.queues.stream().mapToLong(PortQueue::portKbps).max().orElse(0));
      }
    } catch (IOException e) {
      // Do not report this as a missing database. The change may have been applied, so no other
      // replica should repeat it.
      throw new UncheckedIOException(e);
    }
    return new QueuesFound(tables.all(), tables.isInUserspace());
  }
}
