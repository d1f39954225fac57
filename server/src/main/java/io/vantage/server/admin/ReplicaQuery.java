package io.vantage.server.admin;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.Json;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A question that every replica can answer about itself, for example about its health. Requests and
 * responses travel as JSON, so replicas of different versions understand each other.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class ReplicaQuery<Q, R> {
  private final Cluster cluster;
  private final String subject;
  private final Class<R> responseType;

  /** Starts to answer the question at this replica. The handler must not block. */
  ReplicaQuery(
      Cluster cluster,
      String subject,
      Class<Q> requestType,
      Class<R> responseType,
      Function<Q, CompletableFuture<R>> handler) {
    this.cluster = cluster;
    this.subject = subject;
    this.responseType = responseType;
    cluster
        .messaging()
        .handle(
            subject,
            (from, request) ->
                handler.apply(Json.read(request, requestType)).thenApply(Json::write));
  }

  CompletableFuture<R> ask(ReplicaId replica, Q request, Duration timeout) {
    return cluster
        .messaging()
        .request(replica, subject, Json.write(request), timeout)
        .thenApply(response -> Json.read(response, responseType));
  }

  /** Asks all replicas, including this one, and returns the responses that arrive in time. */
  SortedMap<ReplicaId, R> askAll(Q request, Duration timeout) {
    return Await.all(cluster.ids(), replica -> ask(replica, request, timeout), timeout);
  }
}
