package io.vantage.cluster.raft.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.roles.RaftRole;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.TransferOutcome.AlreadyThere;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.cluster.TransferOutcome.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Transfers a partition's leadership by asking the target replica to start an election.
 *
 * <pre>{@code
 * any replica --- "transfer" ---> leader --- "elect" ---> target
 * }</pre>
 */
public final class LeadershipTransfer {
  private static final Duration RETRY_DELAY = Duration.ofMillis(10);
  private static final Duration STEP_INTERVAL = Duration.ofMillis(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final long MAX_LAG = 5000;

  private static final Rpc<Request, TransferOutcome> TRANSFER =
      Rpc.of("transfer", Request.class, TransferOutcome.class);
  public static final Rpc<ElectionRequest, Candidacy> ELECT =
      Rpc.of("elect", ElectionRequest.class, Candidacy.class);

  /** A transfer request that a follower forwards to the leader. */
  private record Request(ReplicaId target, long limitMillis) {}

  /** Asks the target to start an election, if it has the leader's log up to this index. */
  public record ElectionRequest(long term, long lastIndex) {}

  enum Candidacy {
    STARTED,
    ENTRIES_MISSING,
    REFUSED
  }

  private final RaftReplica replica;
  private final ClusterSettings settings;
  private final ReplicaMessaging messaging;
  private final PartitionId id;
  private final ReplicaId local;

  public LeadershipTransfer(RaftReplica replica) {
    this.replica = replica;
    this.settings = replica.settings;
    this.messaging = replica.messaging;
    this.id = replica.partition;
    this.local = settings.local();
    TRANSFER
        .in(id)
        .serve(
            messaging.raft,
            (from, request) ->
                transferAsLeader(request.target, Duration.ofMillis(request.limitMillis)));
    replica.serve(ELECT, (from, request) -> startElection(request));
  }

  /** Starts a transfer from any replica. Thread-safe. */
  public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
    if (messaging.peers.membership().find(target).isEmpty()) {
      return completedFuture(
          new Aborted(id, Reason.UNKNOWN_TARGET, target + " is not in the cluster"));
    }
    CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
    transferWithRetries(target, limit, System.nanoTime() + limit.toNanos(), outcome);
    return outcome;
  }

  private void transferWithRetries(
      ReplicaId target, Duration limit, long deadline, CompletableFuture<TransferOutcome> outcome) {
    attempt(target, limit)
        .exceptionally(error -> new Aborted(id, Reason.NO_LEADER, "the leader does not answer"))
        .thenAccept(result -> {
          if (result instanceof Aborted aborted
              && aborted.reason() == Reason.NO_LEADER
              && System.nanoTime() - deadline < 0) {
            CompletableFuture.delayedExecutor(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> transferWithRetries(target, limit, deadline, outcome));
          } else {
            outcome.complete(result);
          }
        });
  }

  private CompletableFuture<TransferOutcome> attempt(ReplicaId target, Duration limit) {
    Leadership current = replica.leadership();
    if (current.isLedBy(local)) {
      return transferAsLeader(target, limit);
    }
    return current
        .leader()
        .map(leader -> forwardToLeader(leader, target, limit))
        .orElseGet(() -> completedFuture(new Aborted(id, Reason.NO_LEADER, "no leader is known")));
  }

  private CompletableFuture<TransferOutcome> transferAsLeader(ReplicaId target, Duration limit) {
    return new Transfer(target, limit)
        .start()
        .completeOnTimeout(
            new Aborted(
                id,
                Reason.TIMEOUT,
                "the transfer did not finish within twice " + limit.toMillis() + " ms"),
            2 * limit.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /**
   * Starts an election at once if the caller's term is still the latest. Runs on the target's Raft
   * thread.
   */
  private Candidacy startElection(ElectionRequest request) {
    if (replica.isClosed()
        || !replica.mayLead()
        || replica.hasLargeBacklog()
        || replica.getTerm() != request.term
        || replica.getRole() != RaftServer.Role.FOLLOWER) {
      return Candidacy.REFUSED;
    }
    if (replica.getLogWriter().getLastIndex() < request.lastIndex) {
      return Candidacy.ENTRIES_MISSING;
    }
    replica.transition(RaftServer.Role.CANDIDATE);
    return Candidacy.STARTED;
  }

  private CompletableFuture<TransferOutcome> forwardToLeader(
      ReplicaId leader, ReplicaId target, Duration limit) {
    Duration timeout = limit.multipliedBy(2).plus(settings.timing().command());
    return TRANSFER
        .in(id)
        .call(messaging.raft, leader, new Request(target, limit.toMillis()), timeout);
  }

  /**
   * One leadership transfer, run by the old leader. New requests are held by their proposers while
   * the target catches up and runs its election. The old leader does not step down by itself, so
   * aborting a transfer only means releasing the requests.
   *
   * <pre>{@code
   * old leader                            target
   *     | waits if the target lags          |
   *     | holds requests                    |
   *     |----- last entries --------------->|
   *     |----- "start an election" -------->|
   *     |<---- leader of a later term ------|
   *     | releases requests                 |
   * }</pre>
   *
   * <p>All methods run on the Raft thread unless noted.
   */
  private final class Transfer {
    private final ReplicaId target;
    private final Duration limit;
    private final CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
    private RaftMemberContext member;
    private RaftRole role;
    private long term;
    private long requestedNanos;
    private long holdStartNanos;
    private boolean isHoldingRequests;
    private boolean electionRequested;
    private boolean targetLackedEntries;

    Transfer(ReplicaId target, Duration limit) {
      this.target = target;
      this.limit = limit;
    }

    /**
     * Starts the transfer, and must be called only once. Cancelling the future does not stop the
     * transfer. Thread-safe.
     */
    CompletableFuture<TransferOutcome> start() {
      replica.getThreadContext().execute(this::begin);
      return outcome.copy();
    }

    private void begin() {
      requestedNanos = System.nanoTime();
      term = replica.getTerm();
      role = replica.getRaftRole();
      member = replica.getCluster().getMemberState(EngineMembers.idOf(target));
      if (role.role() != RaftServer.Role.LEADER || !replica.isUpToDateLeader()) {
        abort(
            Reason.NO_LEADER,
            local + " does not lead, or has not applied the first entry of its term yet");
      } else if (target.equals(local)) {
        finish(new AlreadyThere(id, local, term));
      } else if (member == null) {
        abort(Reason.UNKNOWN_TARGET, target + " is not in the cluster");
      } else if (!replica.voters.mayBecomeLeader(target)) {
        abort(Reason.TARGET_REFUSED, target + " is joining or leaving the cluster");
      } else {
        awaitTarget();
      }
    }

    /**
     * Waits briefly for a target that lags or has just missed a request. Requests are not held yet,
     * so that a dead target causes no pause.
     */
    private void awaitTarget() {
      if (replica.getRaftRole() != role || replica.appender.isHeldForTransfer) {
        abort(
            Reason.TRANSFER_IN_PROGRESS,
            "the leader has changed, or another transfer is in progress");
      } else if (member.getFailureCount() == 0 && member.canInstall() && lag() <= MAX_LAG) {
        isHoldingRequests = true;
        replica.appender.isHeldForTransfer = true;
        holdStartNanos = System.nanoTime();
        step();
      } else if (System.nanoTime() - requestedNanos < limit.toNanos() / 3) {
        replica.getThreadContext().schedule(POLL_INTERVAL, this::awaitTarget);
      } else {
        abortBecauseTargetIsNotReady();
      }
    }

    private long lag() {
      return replica.getLogWriter().getLastIndex() - member.getMatchIndex();
    }

    private void step() {
      if (outcome.isDone()) {
        return;
      }
      Leadership current = replica.leadership();
      long pauseNanos = System.nanoTime() - holdStartNanos;
      if (current.term() > term && current.isLedBy(target)) {
        finish(new Moved(id, local, target, current.term(), pauseNanos));
      } else if (current.term() > term && current.leader().isPresent()) {
        abort(Reason.OTHER_LEADER, current.leader().get() + " was elected");
      } else if (pauseNanos > limit.toNanos() && electionRequested) {
        abort(
            Reason.TIMEOUT,
            "no new leader within " + limit.toMillis() + " ms, but the target may still take over");
      } else if (pauseNanos > limit.toNanos()) {
        abortBecauseTargetIsNotReady();
      } else if (replica.isClosed() || (!electionRequested && replica.getRaftRole() != role)) {
        abort(Reason.OTHER_LEADER, local + " lost the leadership meanwhile");
      } else {
        replica.getThreadContext().schedule(STEP_INTERVAL, this::step);
        if (!electionRequested && (lag() <= 0 || isLikelyToCatchUpAtOnce())) {
          requestElection();
        }
      }
    }

    /**
     * A stalled target must not be asked early, because it would later depose a leader whose log
     * has moved on.
     */
    private boolean isLikelyToCatchUpAtOnce() {
      return !targetLackedEntries
          && member.getMatchIndex() > 0
          && replica.maintenance.followers.hasFollowedWithin(target, settings.timing().heartbeat());
    }

    /**
     * Asks the target to start an election for the next term. The first request follows the last
     * entries without waiting for their acknowledgement, which saves a round trip.
     */
    private void requestElection() {
      electionRequested = true;
      Duration timeout = settings.timing().command();
      ElectionRequest request = new ElectionRequest(term, replica.getLogWriter().getLastIndex());
      ELECT
          .in(id)
          .call(messaging.raft, target, request, timeout)
          .whenCompleteAsync(
              (candidacy, error) -> {
                if (outcome.isDone() || replica.getTerm() > term) {
                  return;
                }
                if (error != null) {
                  abort(Reason.TARGET_UNREACHABLE, target + ": " + error.getMessage());
                } else if (candidacy == Candidacy.ENTRIES_MISSING) {
                  electionRequested = false;
                  targetLackedEntries = true;
                } else if (candidacy == Candidacy.REFUSED) {
                  abort(
                      Reason.TARGET_REFUSED,
                      target
                          + " is not a follower of this term or has too many entries left to apply");
                }
              },
              replica.getThreadContext());
    }

    private void abortBecauseTargetIsNotReady() {
      // The match index is 0 while the target receives a snapshot.
      if (member.getFailureCount() > 0 || (isHoldingRequests && member.getMatchIndex() == 0)) {
        abort(Reason.TARGET_UNREACHABLE, target + " does not answer");
      } else {
        abort(Reason.TARGET_LAGS, target + " is " + lag() + " entries behind");
      }
    }

    private void abort(Reason reason, String detail) {
      finish(new Aborted(id, reason, detail));
    }

    private void finish(TransferOutcome result) {
      if (isHoldingRequests) {
        replica.appender.isHeldForTransfer = false;
      }
      outcome.complete(result);
    }
  }
}
