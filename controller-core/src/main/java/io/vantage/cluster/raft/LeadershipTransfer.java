package io.vantage.cluster.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.roles.RaftRole;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.TransferOutcome.AlreadyThere;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.cluster.TransferOutcome.Reason;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.raft.engine.EngineMembers;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.raft.engine.ReplicaMessaging;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Transfers of a partition's leadership to a replica that is asked to stand for election.
 *
 * <pre>{@code
 * any replica --- "transfer" ---> leader --- "elect" ---> target
 * }</pre>
 */
final class LeadershipTransfer {
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration STEP = Duration.ofMillis(1);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
  private static final long LARGEST_LAG = 5000;

  private static final RecordCodec CODEC =
      RecordCodec.forMessages(Request.class, TransferOutcome.class);

  /** A transfer that a follower passes to the leader. */
  private record Request(ReplicaId target, long limitMillis) {}

  private final RaftReplica replica;
  private final ClusterSettings settings;
  private final ReplicaMessaging messaging;
  private final PartitionId id;
  private final ReplicaId local;

  LeadershipTransfer(RaftReplica replica) {
    this.replica = replica;
    this.settings = replica.settings;
    this.messaging = replica.messaging;
    this.id = replica.partition;
    this.local = settings.local();
    messaging.handleInternal("transfer/" + id, (from, payload) -> lead(payload));
    messaging.handleInternal("elect/" + id, (from, term) -> stand(Longs.fromByteArray(term)));
  }

  /** Starts a transfer from any replica. Thread-safe. */
  CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
    if (messaging.peers.roster().find(target).isEmpty()) {
      return completedFuture(new Aborted(id, Reason.UNKNOWN_TARGET, target + " is not a member"));
    }
    CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
    seek(target, limit, System.nanoTime() + limit.toNanos(), outcome);
    return outcome;
  }

  private void seek(
      ReplicaId target, Duration limit, long deadline, CompletableFuture<TransferOutcome> outcome) {
    attempt(target, limit)
        .exceptionally(
            error -> new Aborted(id, Reason.NO_LEADER, "the leader does not answer: " + error))
        .thenAccept(
            end -> {
              if (end instanceof Aborted aborted
                  && aborted.reason() == Reason.NO_LEADER
                  && System.nanoTime() - deadline < 0) {
                CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> seek(target, limit, deadline, outcome));
              } else {
                outcome.complete(end);
              }
            });
  }

  private CompletableFuture<TransferOutcome> attempt(ReplicaId target, Duration limit) {
    Leadership now = replica.leadership();
    if (now.isLedBy(local)) {
      return move(target, limit);
    }
    return now.leader()
        .map(leader -> askLeader(leader, target, limit))
        .orElseGet(() -> completedFuture(new Aborted(id, Reason.NO_LEADER, "no leader is known")));
  }

  private CompletableFuture<TransferOutcome> move(ReplicaId target, Duration limit) {
    return new Move(target, limit)
        .start()
        .completeOnTimeout(
            new Aborted(id, Reason.TIMEOUT, "no end within twice " + limit.toMillis() + " ms"),
            2 * limit.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /** Runs on the target. Stands for election at once if the caller's term is still the latest. */
  private CompletableFuture<byte[]> stand(long term) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    replica
        .getThreadContext()
        .execute(
            () -> {
              boolean stands =
                  !replica.isClosed()
                      && replica.mayLead()
                      && !replica.hasMuchToApply()
                      && replica.getTerm() == term
                      && replica.getRole() == RaftServer.Role.FOLLOWER;
              answer.complete(new byte[] {(byte) (stands ? 1 : 0)});
              if (stands) {
                replica.transition(RaftServer.Role.CANDIDATE);
              }
            });
    return answer;
  }

  private CompletableFuture<TransferOutcome> askLeader(
      ReplicaId leader, ReplicaId target, Duration limit) {
    byte[] payload = CODEC.encode(new Request(target, limit.toMillis()));
    Duration deadline = limit.multipliedBy(2).plus(settings.timing().command());
    return messaging
        .requestInternal(leader, "transfer/" + id, payload, deadline)
        .thenApply(answer -> CODEC.decode(answer, TransferOutcome.class));
  }

  /** Runs on the leader. Performs a transfer that another replica requested. */
  private CompletableFuture<byte[]> lead(byte[] payload) {
    Request request = CODEC.decode(payload, Request.class);
    return move(request.target, Duration.ofMillis(request.limitMillis)).thenApply(CODEC::encode);
  }

  /**
   * A leadership transfer, as the old leader runs it. Requests wait while the target catches up and
   * stands for election. The old leader does not step down by itself, so aborting a transfer only
   * means releasing the requests.
   *
   * <pre>{@code
   * old leader                            target
   *     | waits if the target lags          |
   *     | holds requests                    |
   *     |----- last entries --------------->|
   *     |----- "stand for election" ------->|
   *     |<---- leader of a later term ------|
   *     | releases requests                 |
   * }</pre>
   *
   * <p>All methods run on the Raft thread unless noted.
   */
  private final class Move {
    private final ReplicaId target;
    private final Duration limit;
    private final CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
    private RaftMemberContext member;
    private RaftRole role;
    private long term;
    private long requested;
    private long begin;
    private boolean holds;
    private boolean asked;

    Move(ReplicaId target, Duration limit) {
      this.target = target;
      this.limit = limit;
    }

    /** Starts the transfer; cancelling the future does not end it. Call once. Thread-safe. */
    CompletableFuture<TransferOutcome> start() {
      replica.getThreadContext().execute(this::begin);
      return outcome.copy();
    }

    private void begin() {
      requested = System.nanoTime();
      term = replica.getTerm();
      role = replica.getRaftRole();
      member = replica.getCluster().getMemberState(EngineMembers.idOf(target));
      if (role.role() != RaftServer.Role.LEADER || !replica.isSettled()) {
        abort(Reason.NO_LEADER, local + " does not lead or has not settled");
      } else if (target.equals(local)) {
        finish(new AlreadyThere(id, local, term));
      } else if (member == null) {
        abort(Reason.UNKNOWN_TARGET, target + " is not a member");
      } else if (!replica.voters.mayTakeOver(target)) {
        abort(Reason.TARGET_REFUSED, target + " is joining or leaving the cluster");
      } else {
        await();
      }
    }

    /**
     * Waits a while for a target that lags or has just missed a request. Requests are not held yet,
     * so that a dead target causes no pause.
     */
    private void await() {
      if (replica.getRaftRole() != role || replica.waitQueue.isHeld()) {
        abort(Reason.TRANSFER_IN_PROGRESS, "another leader or transfer came first");
      } else if (member.getFailureCount() == 0 && member.canInstall() && lag() <= LARGEST_LAG) {
        holds = true;
        replica.waitQueue.hold(true);
        begin = System.nanoTime();
        step();
      } else if (System.nanoTime() - requested < limit.toNanos() / 3) {
        replica.getThreadContext().schedule(LOOK_AGAIN, this::await);
      } else {
        abortUnready();
      }
    }

    private long lag() {
      return replica.getLogWriter().getLastIndex() - member.getMatchIndex();
    }

    /**
     * Returns whether no request is between the wait queue and its response. Such a request could
     * still be appended, and the target would stand for election with a log that lacks it. The wait
     * is limited, since a response can get lost.
     */
    private boolean isQuiet() {
      return replica.waitQueue.inside() == 0 || System.nanoTime() - begin > limit.toNanos() / 2;
    }

    private void step() {
      if (outcome.isDone()) {
        return;
      }
      Leadership now = replica.leadership();
      long pause = System.nanoTime() - begin;
      if (now.term() > term && now.isLedBy(target)) {
        finish(new Moved(id, local, target, now.term(), pause));
      } else if (now.term() > term && now.leader().isPresent()) {
        abort(Reason.OTHER_LEADER, now.leader().get() + " was elected");
      } else if (pause > limit.toNanos() && asked) {
        abort(
            Reason.TIMEOUT,
            "no new leader within " + limit.toMillis() + " ms; one may still take over");
      } else if (pause > limit.toNanos()) {
        abortUnready();
      } else if (replica.isClosed() || (!asked && replica.getRaftRole() != role)) {
        abort(Reason.OTHER_LEADER, local + " lost the leadership meanwhile");
      } else {
        replica.getThreadContext().schedule(STEP, this::step);
        boolean committedAll = replica.getCommitIndex() >= replica.getLogWriter().getLastIndex();
        if (!asked && isQuiet() && lag() <= 0 && committedAll) {
          ask();
        }
      }
    }

    /** Asks the target to stand for election in the next term. */
    private void ask() {
      asked = true;
      Duration deadline = settings.timing().command();
      messaging
          .requestInternal(target, "elect/" + id, Longs.toByteArray(term), deadline)
          .thenApply(answer -> answer[0] == 1)
          .whenCompleteAsync(
              (stands, error) -> {
                if (outcome.isDone() || replica.getTerm() > term) {
                  return;
                }
                if (error != null) {
                  abort(Reason.TARGET_UNREACHABLE, target + ": " + error.getMessage());
                } else if (!stands) {
                  abort(
                      Reason.TARGET_REFUSED,
                      target + " is not a follower of this term or still has much to apply");
                }
              },
              replica.getThreadContext());
    }

    private void abortUnready() {
      // While the target receives a snapshot, nothing of its log matches yet.
      if (member.getFailureCount() > 0 || (holds && member.getMatchIndex() == 0)) {
        abort(Reason.TARGET_UNREACHABLE, target + " does not answer");
      } else {
        abort(Reason.TARGET_LAGS, target + " is " + lag() + " entries behind");
      }
    }

    private void abort(Reason reason, String detail) {
      finish(new Aborted(id, reason, detail));
    }

    private void finish(TransferOutcome end) {
      if (holds) {
        replica.waitQueue.hold(false);
      }
      outcome.complete(end);
    }
  }
}
