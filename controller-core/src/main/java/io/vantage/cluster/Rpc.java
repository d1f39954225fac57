package io.vantage.cluster;

import io.vantage.cluster.codec.WireFormat;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * A remote procedure call between replicas. Declare it as a constant, {@link #serve} it on every
 * replica, and {@link #call} it from anywhere:
 *
 * <pre>{@code
 * static final Rpc<Host, Boolean> PROBE = Rpc.of("probe-host", Host.class, Boolean.class);
 *
 * PROBE.serve(messaging, (from, host) -> probe(host));
 * CompletableFuture<Boolean> isThere = PROBE.call(messaging, replica, host, timeout);
 * }</pre>
 *
 * <p>Replicas of two releases work together during an upgrade. So do not change the types of a
 * released call, but add a new call. All methods are thread-safe and never block.
 *
 * @param subject the unique name of the call on the wire
 * @param <Q> the request
 * @param <R> the response
 */
public record Rpc<Q, R>(String subject, WireFormat<Q> requestFormat, WireFormat<R> responseFormat) {
  public static final Empty EMPTY = new Empty();

  /** A request without arguments, or a response that only acknowledges. */
  public record Empty() {}

  /** Declares a call whose messages have the {@linkplain WireFormat#binary binary format}. */
  public static <Q, R> Rpc<Q, R> of(String subject, Class<Q> request, Class<R> response) {
    return new Rpc<>(subject, WireFormat.binary(request), WireFormat.binary(response));
  }

  /** Declares a call whose response is only an acknowledgement. */
  public static <Q> Rpc<Q, Empty> of(String subject, Class<Q> request) {
    return of(subject, request, Empty.class);
  }

  /** Returns the response of a handler that has nothing to say. */
  public static CompletableFuture<Empty> acknowledge() {
    return CompletableFuture.completedFuture(EMPTY);
  }

  /** Returns this call for one partition, so that each partition can have its own handler. */
  public Rpc<Q, R> in(PartitionId partition) {
    return new Rpc<>(subject + "/" + partition, requestFormat, responseFormat);
  }

  /**
   * Answers this call on this replica from now on. A malformed request fails without reaching the
   * handler.
   *
   * @param handler gets the caller and the request. It runs on a network thread and must not block.
   *     The thread that completes its future encodes the response
   */
  public void serve(
      ClusterMessaging messaging, BiFunction<ReplicaId, Q, CompletableFuture<R>> handler) {
    messaging.handle(
        subject,
        (from, bytes) ->
            handler.apply(from, requestFormat.decode(bytes)).thenApply(responseFormat::encode));
  }

  /**
   * Calls any replica, including this one. The future fails with a {@link
   * java.util.concurrent.TimeoutException} at the timeout, and the request may then have been
   * handled. It fails sooner if the replica refuses the connection, or if its handler fails.
   */
  public CompletableFuture<R> call(
      ClusterMessaging messaging, ReplicaId to, Q request, Duration timeout) {
    return call(messaging, to, request, timeout, Runnable::run);
  }

  /**
   * Calls a replica, and decodes the response on an executor, because a large one would hold up a
   * network thread.
   */
  public CompletableFuture<R> call(
      ClusterMessaging messaging, ReplicaId to, Q request, Duration timeout, Executor decoder) {
    return messaging
        .request(to, subject, requestFormat.encode(request), timeout)
        .thenApplyAsync(responseFormat::decode, decoder);
  }

  /**
   * Sends a request with the next heartbeat, so that it costs no packet of its own. Use this for
   * everything that is sent periodically. The request may be lost, and its response is discarded.
   * This replica itself gets it at once.
   *
   * <p>The handler runs on the thread that carries Raft's messages. So keep it short.
   *
   * @throws IllegalArgumentException if the request takes more than 32 kB
   */
  public void piggyback(ClusterMessaging messaging, Collection<ReplicaId> to, Q request) {
    byte[] payload = requestFormat.encode(request);
    to.forEach(id -> messaging.piggyback(id, subject, payload));
  }

  /**
   * Calls all replicas, including this one. The future never fails, but it lacks the replicas whose
   * calls have failed.
   */
  public CompletableFuture<SortedMap<ReplicaId, R>> callAll(
      Cluster cluster, Q request, Duration timeout) {
    return Async.gather(cluster.ids(), id -> call(cluster.messaging(), id, request, timeout));
  }

  /**
   * Calls all other replicas. The future completes when a majority of the cluster has responded,
   * counting this replica, or when no call is left.
   *
   * @return whether each replica has responded. Replicas whose calls are still pending are missing
   */
  public CompletableFuture<Map<ReplicaId, Boolean>> callMajority(
      Cluster cluster, Q request, Duration timeout) {
    CompletableFuture<Map<ReplicaId, Boolean>> done = new CompletableFuture<>();
    Map<ReplicaId, Boolean> hasResponded = new ConcurrentHashMap<>();
    List<ReplicaId> others = cluster.others();
    for (ReplicaId id : others) {
      call(cluster.messaging(), id, request, timeout)
          .whenComplete((response, error) -> {
            hasResponded.put(id, error == null);
            int responses = 1 + Collections.frequency(hasResponded.values(), true);
            if (2 * responses > cluster.members().size() || hasResponded.size() == others.size()) {
              done.complete(Map.copyOf(hasResponded));
            }
          });
    }
    return others.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : done;
  }
}
