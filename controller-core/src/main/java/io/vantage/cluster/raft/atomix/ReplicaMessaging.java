package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.SlowDisks;
import io.vantage.cluster.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Shares one {@link Transport.Endpoint} between the engine, which uses it as a {@link
 * ClusterCommunicationService}, and the rest of Vantage, which uses it as {@link ClusterMessaging}.
 * Their subjects have different prefixes, so they cannot collide. Thread-safe.
 */
public final class ReplicaMessaging
    implements ClusterCommunicationService, ClusterMessaging, Transport.Receiver {

  /** The prefix of the engine's subjects. */
  static final String ENGINE = "raft/";

  private static final String USER = Transport.USER_PREFIX;

  /** The maximum number of messages in one heartbeat. The oldest are dropped first. */
  private static final int MAX_ATTACHMENTS = 16;

  private static final int MAX_ATTACHMENT_BYTES = 32 << 10;

  /** A message that travels with a heartbeat. */
  public record Attachment(String subject, byte[] payload) {}

  private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
  private final List<Consumer<ReplicaId>> endListeners = new CopyOnWriteArrayList<>();
  private final Map<ReplicaId, BlockingQueue<Attachment>> attachments = new ConcurrentHashMap<>();
  private final ClusterSettings settings;
  public final Peers peers;
  public final Distances distances = new Distances();
  public final SlowDisks slowDisks = new SlowDisks();

  /**
   * Carries the Raft layer's own calls to other replicas. They use Raft's connections, so that
   * other calls cannot delay them.
   */
  public final ClusterMessaging raft =
      new ClusterMessaging() {
        @Override
        public CompletableFuture<byte[]> request(
            ReplicaId to, String subject, byte[] payload, Duration timeout) {
          return sendToPeer(to, subject, payload, timeout);
        }

        @Override
        public void handle(String subject, Handler handler) {
          handlers.put(subject, handler);
        }
      };

  /** Why replicas were just refused. They try again several times a second. */
  private final Cache<ReplicaId, String> incompatibilities =
      CacheBuilder.newBuilder().maximumSize(100).expireAfterWrite(Duration.ofSeconds(5)).build();

  private volatile Transport.Endpoint endpoint;
  private volatile Optional<PartitionId> partitionBeingOpened = Optional.empty();

  public ReplicaMessaging(ClusterSettings settings) {
    this.settings = settings;
    peers = new Peers(settings);
    peers.onChange(this::updateAddresses);
  }

  /** Connects this replica to the others, and returns the thread that carries Raft's messages. */
  public ScheduledExecutorService open(Transport transport) {
    endpoint = transport.open(settings.local(), peers.addresses(), this);
    updateAddresses();
    return endpoint.thread();
  }

  private synchronized void updateAddresses() {
    if (endpoint != null) {
      endpoint.update(peers.addresses());
    }
  }

  /**
   * Opens a partition, and rejects requests for it until that is done. Only one partition may be
   * opened at a time.
   */
  public void openPartition(PartitionId partition, Runnable opening) {
    partitionBeingOpened = Optional.of(partition);
    opening.run();
    partitionBeingOpened = Optional.empty();
  }

  private boolean isForPartitionBeingOpened(String subject) {
    return partitionBeingOpened
        .filter(id -> subject.endsWith("/" + id) || subject.startsWith(ENGINE + id + "-"))
        .isPresent();
  }

  public void close() {
    Transport.Endpoint open = endpoint;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public CompletableFuture<byte[]> receive(ReplicaId from, String subject, byte[] payload) {
    if (!peers.acceptsRequestsFrom(from) && isOnlyForMembers(subject)) {
      return refuse(from);
    }
    if (peers.tenure.hasEnded() && isOnlyForMembers(subject) && !from.equals(settings.local())) {
      return refuse(settings.local());
    }
    Handler handler = handlers.get(subject);
    if (handler == null || isForPartitionBeingOpened(subject)) {
      return CompletableFuture.failedFuture(new IllegalStateException("no handler for " + subject));
    }
    try {
      return handler.apply(from, payload);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Anybody may exchange voter lists, because that is how a replica learns that it was removed. */
  private static boolean isOnlyForMembers(String subject) {
    return !subject.startsWith(Voters.EXCHANGE.subject() + "/");
  }

  private static CompletableFuture<byte[]> refuse(ReplicaId outsider) {
    return CompletableFuture.failedFuture(
        new IllegalStateException(outsider + " is not in the cluster"));
  }

  /** Registers a listener for replicas whose process has ended. It runs on a network thread. */
  public void onProcessEnded(Consumer<ReplicaId> listener) {
    endListeners.add(listener);
  }

  @Override
  public void incompatible(ReplicaId replica, String problem) {
    incompatibilities.put(replica, problem);
  }

  /** See {@link io.vantage.cluster.Cluster#incompatibility}. */
  public Optional<String> incompatibility(ReplicaId other) {
    return Optional.ofNullable(incompatibilities.getIfPresent(other));
  }

  @Override
  public void processEnded(ReplicaId replica) {
    endListeners.forEach(listener -> listener.accept(replica));
  }

  @Override
  public CompletableFuture<byte[]> request(
      ReplicaId to, String subject, byte[] payload, Duration timeout) {
    return to.equals(settings.local())
        ? receive(to, USER + subject, payload).copy().orTimeout(timeout.toMillis(), MILLISECONDS)
        : sendToPeer(to, USER + subject, payload, timeout);
  }

  @Override
  public void handle(String subject, Handler handler) {
    handlers.put(USER + subject, handler);
  }

  @Override
  public void piggyback(ReplicaId to, String subject, byte[] payload) {
    checkArgument(payload.length <= MAX_ATTACHMENT_BYTES, "%s is too large to attach", subject);
    if (to.equals(settings.local())) {
      deliver(to, new Attachment(subject, payload));
      return;
    }
    BlockingQueue<Attachment> waiting =
        attachments.computeIfAbsent(to, first -> new ArrayBlockingQueue<>(MAX_ATTACHMENTS));
    while (!waiting.offer(new Attachment(subject, payload))) {
      waiting.poll();
    }
  }

  /** Passes a message that has come with a heartbeat to its handler. */
  public void deliver(ReplicaId from, Attachment attachment) {
    var _ = receive(from, USER + attachment.subject, attachment.payload);
  }

  /** Removes and returns the messages that wait for the next heartbeat to a replica. */
  public List<Attachment> takeAttachments(ReplicaId to) {
    List<Attachment> taken = new ArrayList<>();
    Optional.ofNullable(attachments.get(to)).ifPresent(waiting -> waiting.drainTo(taken));
    return taken;
  }

  /** Sends a message of the Raft layer that needs no response, and may be lost. */
  public void sendOneWay(ReplicaId to, String subject, byte[] payload) {
    Transport.Endpoint open = endpoint;
    if (open != null && !peers.tenure.hasEnded()) {
      open.send(to, subject, payload);
    }
  }

  private CompletableFuture<byte[]> sendToPeer(
      ReplicaId to, String subject, byte[] payload, Duration timeout) {
    Transport.Endpoint open = endpoint;
    if (open == null) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the cluster has not been started"));
    }
    if (peers.tenure.hasEnded() && isOnlyForMembers(subject)) {
      return refuse(settings.local()); // the receiver could take us for a new member of our name
    }
    long sentNanos = System.nanoTime();
    CompletableFuture<byte[]> response = open.request(to, subject, payload, timeout);
    var _ = response.thenRun(() -> distances.record(to, System.nanoTime() - sentNanos));
    return response;
  }

  @Override
  public <M, R> CompletableFuture<R> send(
      String subject,
      M message,
      Function<M, byte[]> encoder,
      Function<byte[], R> decoder,
      MemberId to,
      Duration timeout) {
    ReplicaId replica = EngineMembers.replicaOf(to);
    return slowDisks.request(
        replica,
        timeout != null ? timeout : timeoutOf(subject),
        extended ->
            sendToPeer(replica, ENGINE + subject, encoder.apply(message), extended)
                .thenApply(decoder));
  }

  /** Returns the timeout for an engine request. It is short, because Raft soon retries. */
  private Duration timeoutOf(String subject) {
    return switch (subject.substring(subject.lastIndexOf('-') + 1)) {
      case "vote", "poll" -> settings.timing().election();
      case "install" -> settings.timing().election().multipliedBy(4);
      default -> settings.timing().peer();
    };
  }

  @Override
  public <M, R> CompletableFuture<Void> subscribe(
      String subject,
      Function<byte[], M> decoder,
      Function<M, CompletableFuture<R>> handler,
      Function<R, byte[]> encoder) {
    handlers.put(
        ENGINE + subject,
        (from, payload) -> handler.apply(decoder.apply(payload)).thenApply(encoder));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void unsubscribe(String subject) {
    handlers.remove(ENGINE + subject);
  }

  /**
   * Ignores the subscription. The engine uses it to resend session events, and our service sends
   * none.
   */
  @Override
  public <M> CompletableFuture<Void> subscribe(
      String subject, Function<byte[], M> decoder, Consumer<M> handler, Executor executor) {
    return CompletableFuture.completedFuture(null);
  }

  // ---- not used by the engine's Raft

  @Override
  public <M> CompletableFuture<Void> subscribe(
      String subject,
      Function<byte[], M> decoder,
      BiConsumer<MemberId, M> handler,
      Executor executor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <M, R> CompletableFuture<Void> subscribe(
      String subject,
      Function<byte[], M> decoder,
      Function<M, R> handler,
      Function<R, byte[]> encoder,
      Executor executor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <M> CompletableFuture<Void> unicast(
      String subject, M message, Function<M, byte[]> encoder, MemberId to, boolean reliable) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <M> void multicast(
      String subject, M message, Function<M, byte[]> encoder, Set<MemberId> to, boolean reliable) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <M> void broadcast(
      String subject, M message, Function<M, byte[]> encoder, boolean reliable) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <M> void broadcastIncludeSelf(
      String subject, M message, Function<M, byte[]> encoder, boolean reliable) {
    throw new UnsupportedOperationException();
  }
}
