package io.vantage.cluster.raft.atomix;

import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Backoff;
import io.vantage.concurrent.Repeater;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the state machine from the leader's snapshot when the log can no longer be applied to
 * it. The state then counts as lost. This happens when a snapshot is missing or damaged, when the
 * state machine failed halfway through an update, or when committed entries have not been applied
 * for a long time.
 *
 * <p>During recovery the replica does not lead. It keeps storing entries and voting, because
 * neither needs the state. It asks the leader for a snapshot that is newer than all applied
 * entries, and continues from there.
 *
 * <pre>{@code
 * follows the log --- state lost ---> asks the leader --- newer snapshot ---> restores it
 *        ^                                                                        |
 *        +---------------------- the next entry is applied -----------------------+
 * }</pre>
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class Recovery {
  private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

  /** Asks the leader for a snapshot with at least the given index. */
  private static final Rpc<Long, Rpc.Empty> SEND_SNAPSHOT = Rpc.of("state", Long.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RECOVERY_CHECK_INTERVAL = Duration.ofMillis(100);

  /**
   * The number of checks without progress after which the state counts as lost. Checks are counted
   * instead of time, because the whole process may have been suspended.
   */
  private static final int MAX_STALLED_CHECKS = 10;

  /**
   * The factor by which {@link #MAX_STALLED_CHECKS} is multiplied while the apply thread is busy.
   * One step may be slow, such as restoring a large snapshot.
   */
  private static final int BUSY_FACTOR = 12;

  private final RaftReplica replica;

  /** Checks the state periodically, until it is intact and has all committed entries. */
  final Repeater checks;

  /** Whether the state is lost. If so, this replica must not lead or apply entries. */
  volatile boolean lost;

  private volatile String fault;

  /** The pauses before asking the same leader again. */
  private final Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));

  private long nextRequestNanos;
  private long requestTerm;
  private long lastApplied;
  private int stalledChecks;
  private long lostSnapshotIndex;
  private long restoredSnapshotIndex;
  private boolean resuming;
  private volatile boolean applyThreadFree = true;

  Recovery(RaftReplica replica) {
    this.replica = replica;
    this.checks = new Repeater(this::runAfterInterval, this::check);
    replica.serve(SEND_SNAPSHOT, this::sendSnapshot);
  }

  /** Returns whether there is another voter that could send a snapshot. */
  public boolean isPossible() {
    return !replica.voters.others().isEmpty();
  }

  /**
   * Starts watching the state. The first check runs before any election, because a leader without
   * its snapshot would make its followers drop the start of their logs too. Thread-safe.
   */
  public void start() {
    replica.getThreadContext().execute(this::checkThatSnapshotCoversLogStart);
  }

  private void checkThatSnapshotCoversLogStart() {
    long first = replica.getLogReader().getFirstIndex();
    if (isPossible() && replica.snapshotIndex() < first - 1) {
      begin(new IllegalStateException("no snapshot covers the log before entry " + first));
    }
  }

  /** Returns why the log cannot be applied, or empty if it can. Thread-safe. */
  public Optional<String> fault() {
    return Optional.ofNullable(fault);
  }

  /** Starts the recovery of a state that cannot continue. Thread-safe. */
  public void begin(Throwable cause) {
    LOG.error(
        "{}: the local state is lost, requesting a snapshot from the leader",
        replica.partition,
        cause);
    fault = "its state is lost and is being restored from the leader: " + cause.getMessage();
    lost = true;
    replica.getThreadContext().execute(this::stepDown);
  }

  /** Continues to apply entries. */
  private void regainState() {
    lost = false;
    replica.manager.applyCommitted();
  }

  private void stepDown() {
    checks.wake();
    lostSnapshotIndex = replica.snapshotIndex();
    if (replica.getRole() == RaftServer.Role.LEADER
        || replica.getRole() == RaftServer.Role.CANDIDATE) {
      replica.transition(RaftServer.Role.FOLLOWER);
    }
  }

  private void runAfterInterval(Runnable task) {
    Duration interval = fault == null ? CHECK_INTERVAL : RECOVERY_CHECK_INTERVAL;
    replica.getThreadContext().schedule(interval, task);
  }

  /** Returns whether another check is needed. */
  private boolean check() {
    if (replica.isRetired()) {
      return false;
    } else if (lost) {
      if (wasOnlySlow()) {
        regainState();
      } else if (applyThreadFree) {
        fetchSnapshot();
      }
    } else if (fault != null && hasResumed()) {
      LOG.info("{}: the state has been recovered", replica.partition);
      fault = null;
    } else if (isPossible()) {
      checkProgress();
    }
    return fault != null || replica.getLastApplied() < replica.getCommitIndex();
  }

  /** In an idle partition, the snapshot may cover the whole log, so that no entry follows it. */
  private boolean hasResumed() {
    return replica.getLastApplied() > restoredSnapshotIndex
        || replica.visibleIndex() >= replica.getLogWriter().getLastIndex();
  }

  private void checkProgress() {
    int weight = applyThreadFree ? BUSY_FACTOR : 1;
    if (applyThreadFree) {
      applyThreadFree = false;
      replica.onApplyThread(() -> applyThreadFree = true);
    }
    long applied = replica.getLastApplied();
    long committed = Math.min(replica.getCommitIndex(), replica.getLogWriter().getLastIndex());
    stalledChecks = applied == lastApplied && applied < committed ? stalledChecks + weight : 0;
    lastApplied = applied;
    if (stalledChecks >= MAX_STALLED_CHECKS * BUSY_FACTOR) {
      stalledChecks = 0;
      begin(
          new IllegalStateException(
              "nothing was applied after entry %d, though %d is committed"
                  .formatted(applied, committed)));
    }
  }

  /**
   * Returns whether entries have been applied since the state was declared lost, which means that
   * the apply thread was only slow. The recovery must then end without a snapshot. If the apply
   * thread is equally slow on every replica, all of them are recovering, and no leader is left that
   * could send one.
   */
  private boolean wasOnlySlow() {
    return fault != null
        && !resuming
        && replica.service.stopped == null
        && replica.getLastApplied() > lastApplied;
  }

  private void fetchSnapshot() {
    // The snapshot must cover every entry that was handed to the state machine or counted as
    // applied.
    long minSnapshotIndex =
        Longs.max(lostSnapshotIndex + 1, replica.getLastApplied(), replica.manager.handedOver());
    long snapshot = replica.snapshotIndex();
    if (snapshot >= minSnapshotIndex) {
      resume(snapshot);
      return;
    }
    Leadership current = replica.leadership();
    if (current.term() != requestTerm) {
      backoff.reset();
      nextRequestNanos = System.nanoTime();
    }
    if (current.leader().isPresent() && System.nanoTime() - nextRequestNanos >= 0) {
      requestTerm = current.term();
      nextRequestNanos = System.nanoTime() + backoff.next().toNanos();
      replica.call(current.leader().get(), SEND_SNAPSHOT, minSnapshotIndex);
    }
  }

  /**
   * Resumes applying entries once the apply thread is free. The first entry restores the snapshot.
   */
  private void resume(long snapshot) {
    if (resuming) {
      return;
    }
    resuming = true;
    Runnable reapply =
        () -> {
          resuming = false;
          restoredSnapshotIndex = snapshot;
          replica.manager.restartAtFirstEntry();
          regainState();
        };
    replica.onApplyThread(() -> {
      replica.service.forget();
      replica.getThreadContext().execute(reapply);
    });
  }

  /**
   * Sends this leader's snapshot to a replica that asked for it. If the snapshot is too old, this
   * takes a new one first.
   */
  private Rpc.Empty sendSnapshot(ReplicaId to, long minSnapshotIndex) {
    RaftMemberContext member = replica.getCluster().getMemberState(EngineMembers.idOf(to));
    if (!replica.isUpToDateLeader() || member == null) {
      return Rpc.EMPTY;
    }
    long snapshot = replica.snapshotIndex();
    if (snapshot < minSnapshotIndex) {
      replica.compactor.compactNow();
    } else if (member.getSnapshotIndex() > 0
        || member.getLogReader().getNextIndex() != snapshot + 1) {
      // The engine sends a snapshot to a member that lacks it and whose reader is just after it.
      // The response to an append in flight can move that reader, so check it on every request.
      member.setSnapshotIndex(0);
      member.getLogReader().reset(snapshot + 1);
    }
    // The snapshot may have to be newer than every entry so far, and one entry must follow it.
    replica.appender.appendEmpty();
    return Rpc.EMPTY;
  }
}
