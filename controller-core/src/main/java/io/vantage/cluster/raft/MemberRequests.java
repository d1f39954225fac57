package io.vantage.cluster.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.base.Throwables;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.raft.engine.Reconfiguration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Forwards requests to change members or partitions to the leader of the system partition.
 * Thread-safe.
 */
final class MemberRequests {
  private static final String SUBJECT = "change-members";
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /**
   * A refused request is retried for this long, because the leader's knowledge of the other
   * replicas may be out of date.
   */
  private static final Duration REFUSAL_RETRY_TIME = Duration.ofSeconds(1);

  /** The leader's response. If the request was neither accepted nor refused, it must be retried. */
  private record Response(boolean accepted, Optional<String> refusal) {}

  private static final Response RETRY = new Response(false, Optional.empty());
  private static final RecordCodec CODEC =
      RecordCodec.forMessages(MemberChange.class, Response.class, PartitionId.class);

  private final RaftReplica system;
  private final Reconfiguration reconfiguration;

  MemberRequests(RaftReplica system, Reconfiguration reconfiguration) {
    this.system = system;
    this.reconfiguration = reconfiguration;
    system.messaging.handleInternal(
        SUBJECT,
        (from, change) ->
            handleOnLeader(CODEC.decode(change, Object.class)).thenApply(CODEC::encode));
  }

  /**
   * Requests a membership change, as described at {@link io.vantage.cluster.Cluster#changeMembers}.
   */
  CompletableFuture<Void> submit(MemberChange change) {
    Optional<String> exclusion = system.messaging.peers.exclusionReason();
    if (exclusion.isPresent()) {
      return failedFuture(new MemberChangeException(exclusion.get()));
    }
    ClusterMembership membership = system.messaging.peers.membership();
    return change
        .joining()
        .filter(
            added ->
                membership.find(added.id()).isEmpty() && !membership.removed().contains(added.id()))
        .map(added -> retry(() -> probe(added), System.nanoTime()))
        .orElse(completedFuture(null))
        .thenCompose(reachable -> retry(() -> sendToLeader(change), System.nanoTime()));
  }

  /** Requests a new partition, and completes when a majority knows of it. */
  CompletableFuture<Void> addPartition(PartitionId partition) {
    return retry(() -> sendToLeader(partition), System.nanoTime());
  }

  private CompletableFuture<Response> probe(Replica added) {
    return reconfiguration
        .probe(added)
        .thenApply(done -> new Response(true, Optional.empty()))
        .exceptionally(
            error ->
                refusal(
                    "%s at %s. Start it there, with an empty data directory and join = true"
                        .formatted(
                            Throwables.getCausalChain(error).get(1).getMessage(),
                            added.address())));
  }

  private CompletableFuture<Void> retry(
      Supplier<CompletableFuture<Response>> attempt, long startNanos) {
    return attempt
        .get()
        .thenCompose(
            response -> {
              Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
              if (response.accepted) {
                return completedFuture(null);
              } else if (response.refusal.isPresent()
                  && elapsed.compareTo(REFUSAL_RETRY_TIME) > 0) {
                return failedFuture(new MemberChangeException(response.refusal.get()));
              } else if (elapsed.compareTo(system.settings.timing().proposal()) > 0) {
                return failedFuture(new TimeoutException("no majority has confirmed the change"));
              }
              return new CompletableFuture<Void>()
                  .completeOnTimeout(null, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                  .thenCompose(later -> retry(attempt, startNanos));
            });
  }

  private CompletableFuture<Response> sendToLeader(Object change) {
    Duration timeout = system.settings.timing().command();
    return system
        .leadership()
        .leader()
        .map(
            leader ->
                leader.equals(system.settings.local())
                    ? handleOnLeader(change).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    : system
                        .messaging
                        .requestInternal(leader, SUBJECT, CODEC.encode(change), timeout)
                        .thenApply(response -> CODEC.decode(response, Response.class)))
        .orElse(completedFuture(RETRY))
        .exceptionally(error -> RETRY);
  }

  /**
   * Handles a request on the leader. The request is a {@link MemberChange}, or the ID of a
   * partition to add.
   */
  private CompletableFuture<Response> handleOnLeader(Object change) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Response(
                change instanceof PartitionId id
                    ? reconfiguration.addPartition(id)
                    : reconfiguration.begin((MemberChange) change),
                Optional.empty());
          } catch (MemberChangeException e) {
            return refusal(e.getMessage());
          }
        },
        system.getThreadContext());
  }

  private static Response refusal(String reason) {
    return new Response(false, Optional.of(reason));
  }
}
