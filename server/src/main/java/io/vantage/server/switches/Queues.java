package io.vantage.server.switches;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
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
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The queues of Open vSwitch, which its database keeps. The replicas that a switch is connected to
 * are asked in turn; each looks for the database on its own machine, then at the switch's address.
 * Futures fail like those of {@link SwitchRequests}. Thread-safe; never blocks.
 */
public final class Queues {
  private static final String SUBJECT = "queue-request";
  private static final int OVSDB_PORT = 6640;
  private static final int MAX_WAITING = 48;
  private static final Duration DEADLINE = Duration.ofSeconds(9);
  private static final RecordCodec CODEC =
      RecordCodec.forMessages(QueueRequest.class, QueueAnswer.class);

  private sealed interface QueueRequest {
    Port port();
  }

  /** The port is any of the switch. */
  private record ListQueues(Port port) implements QueueRequest {}

  private record PutQueue(Port port, PortQueue queue) implements QueueRequest {}

  private record RemoveQueue(Port port, int id) implements QueueRequest {}

  private sealed interface QueueAnswer {}

  /**
   * The queues of a switch, before any change.
   *
   * @param inUserspace whether it has the userspace datapath, which uses only queue 0
   */
  public record QueuesFound(List<PortQueue> all, boolean inUserspace) implements QueueAnswer {}

  private record QueuesRefused(String reason) implements QueueAnswer {}

  private record NoDatabase(String reason) implements QueueAnswer {}

  private final ClusterMessaging messaging;
  private final Function<DatapathId, List<ReplicaId>> replicas;
  private final Function<DatapathId, Optional<InetAddress>> origins;
  private final Path socket;

  /** One thread while there is work, so that changes do not collide. */
  private final Executor sessions =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING),
          new ThreadFactoryBuilder().setNameFormat("ovsdb").setDaemon(true).build());

  /**
   * Immediately starts to serve requests of other replicas.
   *
   * @param replicas returns those that a switch is connected to
   * @param origins returns the address from which a switch is connected to this replica
   * @param socket of the database on this machine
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
    messaging.handle(
        SUBJECT,
        (from, bytes) ->
            CompletableFuture.supplyAsync(
                () -> CODEC.encode(serve(CODEC.decode(bytes, QueueRequest.class))), sessions));
  }

  /** Returns the socket that the tools of Open vSwitch use by default. */
  public static Path usualSocket() {
    return Path.of(System.getenv().getOrDefault("OVS_RUNDIR", "/var/run/openvswitch"), "db.sock");
  }

  /** Reads the queues of the switch that has this port, at all its ports. */
  public CompletableFuture<QueuesFound> list(Port any) {
    return ask(new ListQueues(any));
  }

  /** Adds or replaces a queue; the rate of the port stays unless the queue has one. */
  public CompletableFuture<QueuesFound> put(Port port, PortQueue queue) {
    return ask(new PutQueue(port, queue));
  }

  /** Deletes a queue, if it exists. */
  public CompletableFuture<QueuesFound> remove(Port port, int id) {
    return ask(new RemoveQueue(port, id));
  }

  private CompletableFuture<QueuesFound> ask(QueueRequest request) {
    DatapathId dpid = request.port().dpid();
    CompletableFuture<QueueAnswer> answer = completedFuture(new NoDatabase("it is not connected"));
    for (ReplicaId replica : replicas.apply(dpid)) {
      answer =
          answer.thenCompose(
              last ->
                  last instanceof NoDatabase
                      ? messaging
                          .request(replica, SUBJECT, CODEC.encode(request), DEADLINE)
                          .thenApply(bytes -> CODEC.decode(bytes, QueueAnswer.class))
                      : completedFuture(last));
    }
    return answer.thenApply(
        last -> {
          if (last instanceof QueuesFound found) {
            return found;
          }
          String reason =
              last instanceof NoDatabase none ? none.reason : ((QueuesRefused) last).reason;
          throw new RefusedException("switch " + dpid + ": " + reason);
        });
  }

  private QueueAnswer serve(QueueRequest request) {
    InetAddress origin =
        origins.apply(request.port().dpid()).orElse(InetAddress.getLoopbackAddress());
    List<String> failures = new ArrayList<>();
    for (SocketAddress address :
        List.of(UnixDomainSocketAddress.of(socket), new InetSocketAddress(origin, OVSDB_PORT))) {
      try (Ovsdb database = new Ovsdb(address)) {
        return serve(request, new QosTables(database, request.port()));
      } catch (RefusedException e) {
        return new QueuesRefused(e.getMessage());
      } catch (IOException e) {
        String place =
            address instanceof InetSocketAddress ? "port " + OVSDB_PORT : socket.toString();
        failures.add(place + ": " + Objects.requireNonNullElse(e.getMessage(), "no answer"));
      }
    }
    return new NoDatabase(
        ("queues need the database of Open vSwitch, which no replica reaches (%s). On the machine of"
                + " the switch, type: sudo ovs-appctl -t ovsdb-server ovsdb-server/add-remote ptcp:%d:%s"
                + " (whoever can reach that port then controls Open vSwitch)")
            .formatted(String.join("; ", failures), OVSDB_PORT, InetAddresses.toUriString(origin)));
  }

  private static QueuesFound serve(QueueRequest request, QosTables tables) {
    int port = request.port().number();
    List<PortQueue> queues = tables.of(port);
    long portKbps = queues.stream().mapToLong(PortQueue::portKbps).findFirst().orElse(0);
    try {
      if (request instanceof PutQueue put) {
        queues.removeIf(queue -> queue.id() == put.queue.id());
        queues.add(put.queue);
        tables.replace(port, queues, put.queue.portKbps() > 0 ? put.queue.portKbps() : portKbps);
      } else if (request instanceof RemoveQueue remove
          && queues.removeIf(queue -> queue.id() == remove.id)) {
        tables.replace(port, queues, portKbps);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e); // not a missing database: the change may have happened
    }
    return new QueuesFound(tables.all(), tables.isInUserspace());
  }
}
