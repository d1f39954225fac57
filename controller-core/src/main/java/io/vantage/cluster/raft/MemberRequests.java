package io.vantage.cluster.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.base.Throwables;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.Roster;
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
 * Requests to change members or partitions, on their way to the leader of the system partition.
 * Thread-safe.
 */
final class MemberRequests {
  private static final String SUBJECT = "change-members";
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A refusal is final only after this long: what a leader knows of the others may lag. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** If neither accepted nor refused, the request is to be repeated. */
  private record Answer(boolean accepted, Optional<String> refusal) {}

  private static final Answer AGAIN = new Answer(false, Optional.empty());
  private static final RecordCodec CODEC =
      RecordCodec.forMessages(MemberChange.class, Answer.class, PartitionId.class);

  private final RaftReplica system;
  private final Reconfiguration steps;

  MemberRequests(RaftReplica system, Reconfiguration steps) {
    this.system = system;
    this.steps = steps;
    system.messaging.handleInternal(
        SUBJECT,
        (from, change) -> lead(CODEC.decode(change, Object.class)).thenApply(CODEC::encode));
  }

  /** See {@link io.vantage.cluster.Cluster#changeMembers}. */
  CompletableFuture<Void> submit(MemberChange change) {
    Optional<String> exclusion = system.messaging.peers.exclusion();
    if (exclusion.isPresent()) {
      return failedFuture(new MemberChangeException(exclusion.get()));
    }
    Roster roster = system.messaging.peers.roster();
    return change
        .joining()
        .filter(
            added -> roster.find(added.id()).isEmpty() && !roster.removed().contains(added.id()))
        .map(added -> repeat(() -> probe(added), System.nanoTime()))
        .orElse(completedFuture(null))
        .thenCompose(answers -> repeat(() -> ask(change), System.nanoTime()));
  }

  /** Completes when a majority knows of the partition. */
  CompletableFuture<Void> add(PartitionId partition) {
    return repeat(() -> ask(partition), System.nanoTime());
  }

  private CompletableFuture<Answer> probe(Replica added) {
    return steps
        .probe(added)
        .thenApply(done -> new Answer(true, Optional.empty()))
        .exceptionally(
            error ->
                refusal(
                    "%s at %s; start it there, with an empty data directory and join = true"
                        .formatted(
                            Throwables.getCausalChain(error).get(1).getMessage(),
                            added.address())));
  }

  private CompletableFuture<Void> repeat(Supplier<CompletableFuture<Answer>> attempt, long since) {
    return attempt
        .get()
        .thenCompose(
            answer -> {
              Duration spent = Duration.ofNanos(System.nanoTime() - since);
              if (answer.accepted) {
                return completedFuture(null);
              } else if (answer.refusal.isPresent() && spent.compareTo(PATIENCE) > 0) {
                return failedFuture(new MemberChangeException(answer.refusal.get()));
              } else if (spent.compareTo(system.settings.timing().proposal()) > 0) {
                return failedFuture(new TimeoutException("no majority has confirmed the change"));
              }
              return new CompletableFuture<Void>()
                  .completeOnTimeout(null, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                  .thenCompose(later -> repeat(attempt, since));
            });
  }

  private CompletableFuture<Answer> ask(Object change) {
    Duration deadline = system.settings.timing().command();
    return system
        .leadership()
        .leader()
        .map(
            leader ->
                leader.equals(system.settings.local())
                    ? lead(change).orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    : system
                        .messaging
                        .requestInternal(leader, SUBJECT, CODEC.encode(change), deadline)
                        .thenApply(answer -> CODEC.decode(answer, Answer.class)))
        .orElse(completedFuture(AGAIN))
        .exceptionally(error -> AGAIN);
  }

  /** Takes a {@link MemberChange}, or the ID of a partition to add. */
  private CompletableFuture<Answer> lead(Object change) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Answer(
                change instanceof PartitionId id
                    ? steps.addPartition(id)
                    : steps.begin((MemberChange) change),
                Optional.empty());
          } catch (MemberChangeException e) {
            return refusal(e.getMessage());
          }
        },
        system.getThreadContext());
  }

  private static Answer refusal(String reason) {
    return new Answer(false, Optional.of(reason));
  }
}
