package io.vantage.cluster.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.base.Throwables;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.Reconfiguration;
import io.vantage.concurrent.Async;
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
  private static final Rpc<Request, Response> RECONFIGURE =
      Rpc.of("change-members", Request.class, Response.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /**
   * A refused request is retried for this long, because the leader's knowledge of the other
   * replicas may be out of date.
   */
  private static final Duration REFUSAL_RETRY_TIME = Duration.ofSeconds(1);

  private sealed interface Request {}

  /**
   * A change of the members.
   *
   * @param tenure how many members with the name of the joining replica had been removed when the
   *     change was requested
   */
  private record ChangeMembers(MemberChange change, int tenure) implements Request {}

  private record AddPartition(PartitionId partition) implements Request {}

  /** The leader's response. If the request was neither accepted nor refused, it must be retried. */
  private record Response(boolean accepted, Optional<String> refusal) {}

  private static final Response RETRY = new Response(false, Optional.empty());

  private final RaftReplica system;
  private final Reconfiguration reconfiguration;

  MemberRequests(RaftReplica system, Reconfiguration reconfiguration) {
    this.system = system;
    this.reconfiguration = reconfiguration;
    RECONFIGURE.serve(system.messaging.raft, (from, request) -> handleOnLeader(request));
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
    Request request = new ChangeMembers(change, tenureOfJoining(change));
    return change
        .joining()
        .filter(added -> membership.find(added.id()).isEmpty())
        .map(added -> retry(() -> probe(added), System.nanoTime()))
        .orElse(completedFuture(null))
        .thenCompose(reachable -> retry(() -> sendToLeader(request), System.nanoTime()));
  }

  private int tenureOfJoining(MemberChange change) {
    return change
        .joining()
        .map(added -> system.messaging.peers.membership().tenureOf(added.id()))
        .orElse(0);
  }

  /** Requests a new partition, and completes when a majority knows of it. */
  CompletableFuture<Void> addPartition(PartitionId partition) {
    return retry(() -> sendToLeader(new AddPartition(partition)), System.nanoTime());
  }

  private CompletableFuture<Response> probe(Replica added) {
    // The address in the settings overrides the stored one, and would lead to the removed member.
    Replica listed = ClusterMembership.of(system.settings.members()).find(added.id()).orElse(added);
    if (system.messaging.peers.membership().isRemoved(added.id()) && !listed.equals(added)) {
      return completedFuture(
          refusal(
              "the setting 'members' still lists the former %s at %s. Use that address, or another name"
                  .formatted(added.id(), listed.address())));
    }
    return reconfiguration
        .probe(added)
        .thenApply(done -> new Response(true, Optional.empty()))
        .exceptionally(error ->
            refusal(
                "%s at %s. Start it there, with an empty data directory and join = true"
                    .formatted(
                        Throwables.getCausalChain(error).get(1).getMessage(), added.address())));
  }

  private CompletableFuture<Void> retry(
      Supplier<CompletableFuture<Response>> attempt, long startNanos) {
    return attempt
        .get()
        .thenCompose(response -> {
          Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
          if (response.accepted) {
            return completedFuture(null);
          } else if (response.refusal.isPresent() && elapsed.compareTo(REFUSAL_RETRY_TIME) > 0) {
            return failedFuture(new MemberChangeException(response.refusal.get()));
          } else if (elapsed.compareTo(system.settings.timing().proposal()) > 0) {
            return failedFuture(new TimeoutException("no majority has confirmed the change"));
          }
          return Async.after(RETRY_DELAY).thenCompose(later -> retry(attempt, startNanos));
        });
  }

  private CompletableFuture<Response> sendToLeader(Request request) {
    Duration timeout = system.settings.timing().command();
    return system
        .leadership()
        .leader()
        .map(leader ->
            leader.equals(system.settings.local())
                ? handleOnLeader(request).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                : callLeader(leader, request, timeout))
        .orElse(completedFuture(RETRY))
        .exceptionally(error -> RETRY);
  }

  /** Also fetches the leader's membership, so that the caller sees its own change. */
  private CompletableFuture<Response> callLeader(
      ReplicaId leader, Request request, Duration timeout) {
    return RECONFIGURE
        .call(system.messaging.raft, leader, request, timeout)
        .thenCompose(response -> system.voters.exchange(leader).thenApply(done -> response));
  }

  private CompletableFuture<Response> handleOnLeader(Request request) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Response(
                request instanceof AddPartition add
                    ? reconfiguration.addPartition(add.partition)
                    : begin((ChangeMembers) request),
                Optional.empty());
          } catch (MemberChangeException e) {
            return refusal(e.getMessage());
          }
        },
        system.getThreadContext());
  }

  /** A retry must not begin a change again that somebody has cancelled in the meantime. */
  private boolean begin(ChangeMembers request) {
    if (tenureOfJoining(request.change) > request.tenure) {
      throw new MemberChangeException(
          "%s was removed while this request was waiting"
              .formatted(request.change.joining().orElseThrow().id()));
    }
    return reconfiguration.begin(request.change);
  }

  private static Response refusal(String reason) {
    return new Response(false, Optional.of(reason));
  }
}
