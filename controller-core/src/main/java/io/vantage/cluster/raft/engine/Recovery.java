package io.vantage.cluster.raft.engine;

import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recovery of a state that can no longer follow its log: a snapshot is missing or damaged, the
 * state machine failed halfway, or nothing has been applied for long although entries are
 * committed. The replica keeps storing entries and voting, which needs no state, but does not lead.
 * It asks the leader for a snapshot newer than everything it had, and continues from there.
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
  private static final String SUBJECT = "state";
  private static final Duration WATCH = Duration.ofSeconds(1);
  private static final Duration GLANCE = Duration.ofMillis(100);

  /** Pause before asking the same leader again; doubles up to {@link #LONGEST_PAUSE}. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  /** Counted rather than timed, since the whole process may have been suspended. */
  private static final int STALLED_WATCHES = 10;

  /** How many times longer the apply thread may take for one step, such as a large snapshot. */
  private static final int PATIENCE = 12;

  private final RaftReplica replica;

  /** Whether the state does not follow the log; this replica must not lead or apply entries. */
  volatile boolean lost;

  private volatile String fault;
  private Duration pause = FIRST_PAUSE;
  private long askAgain;
  private long askedTerm;
  private long lastApplied;
  private int watches;
  private long lostSnapshotIndex;
  private long restored;
  private boolean resuming;
  private volatile boolean applyThreadFree = true;

  Recovery(RaftReplica replica) {
    this.replica = replica;
    replica.answer(SUBJECT, (from, payload) -> give(from, ByteBuffer.wrap(payload).getLong()));
  }

  /** Returns whether there may be a leader that can help. */
  public boolean isPossible() {
    return !replica.voters.others().isEmpty();
  }

  /**
   * Starts watching the state. Thread-safe. A state that is already lost is noticed before an
   * election: as leader, this replica would make followers begin their logs where its own begins.
   */
  public void start() {

    replica.getThreadContext().execute(this::checkBeginning);
    replica.getThreadContext().schedule(WATCH, this::look);
  }

  private void checkBeginning() {
    long first = replica.getLogReader().getFirstIndex();
    if (isPossible() && replica.snapshotIndex() < first - 1) {
      begin(new IllegalStateException("no snapshot holds what was before entry " + first));
    }
  }

  /** Returns why the state does not follow its log, if that is so. Thread-safe. */
  public Optional<String> fault() {
    return Optional.ofNullable(fault);
  }

  /** Starts the recovery of a state that cannot continue. Thread-safe. */
  public void begin(Throwable cause) {
    LOG.error("{}: the state is lost here, asks the leader for its own", replica.partition, cause);
    fault = "its state is lost here and comes anew from the leader: " + cause.getMessage();
    lost = true;
    replica.getThreadContext().execute(this::stepDown);
  }

  /** Continues to apply entries. */
  private void regainState() {
    lost = false;
    replica.manager.applyAll(replica.getCommitIndex());
  }

  private void stepDown() {
    lostSnapshotIndex = replica.snapshotIndex();
    if (replica.getRole() == RaftServer.Role.LEADER
        || replica.getRole() == RaftServer.Role.CANDIDATE) {
      replica.transition(RaftServer.Role.FOLLOWER);
    }
  }

  private void look() {
    if (replica.isClosed()) {
      return;
    }
    replica.getThreadContext().schedule(fault == null ? WATCH : GLANCE, this::look);
    if (replica.getRole() == RaftServer.Role.INACTIVE) {
      watches = 0;
    } else if (lost) {
      if (wasOnlySlow()) {
        regainState();
      } else if (applyThreadFree) {
        seek();
      }
    } else if (fault != null && replica.getLastApplied() > restored) {
      LOG.info("{}: the state follows its log again", replica.partition);
      fault = null;
    } else if (isPossible()) {
      watch();
    }
  }

  private void watch() {
    int weight = applyThreadFree ? PATIENCE : 1;
    if (applyThreadFree) {
      applyThreadFree = false;
      replica.onApplyThread(() -> applyThreadFree = true);
    }
    long applied = replica.getLastApplied();
    long committed = Math.min(replica.getCommitIndex(), replica.getLogWriter().getLastIndex());
    watches = applied == lastApplied && applied < committed ? watches + weight : 0;
    lastApplied = applied;
    if (watches >= STALLED_WATCHES * PATIENCE) {
      watches = 0;
      begin(
          new IllegalStateException(
              "nothing was applied after entry %d, though %d is committed"
                  .formatted(applied, committed)));
    }
  }

  /**
   * Returns whether the state has followed its log since it counted as lost. If one step takes
   * minutes, it may do so on every replica, which leaves no leader to ask.
   */
  private boolean wasOnlySlow() {
    return fault != null
        && !resuming
        && replica.service.stopped == null
        && replica.getLastApplied() > lastApplied;
  }

  private void seek() {
    // Whatever may have reached the state, or counts as if it had, must be in the snapshot.
    long needed =
        Longs.max(lostSnapshotIndex + 1, replica.getLastApplied(), replica.manager.handedOver());
    long snapshot = replica.snapshotIndex();
    if (snapshot >= needed) {
      resume(snapshot);
      return;
    }
    Leadership now = replica.leadership();
    if (now.term() != askedTerm) {
      pause = FIRST_PAUSE;
      askAgain = System.nanoTime();
    }
    if (now.leader().isPresent() && System.nanoTime() - askAgain >= 0) {
      askedTerm = now.term();
      askAgain = System.nanoTime() + pause.toNanos();
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
      byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(needed).array();
      replica.ask(now.leader().get(), SUBJECT, payload);
    }
  }

  /** Continues after the apply thread's current work; the entry after the snapshot restores it. */
  private void resume(long snapshot) {
    if (resuming) {
      return;
    }
    resuming = true;
    Runnable reapply =
        () -> {
          resuming = false;
          restored = snapshot;
          replica.manager.restartAtFirstEntry();
          regainState();
        };
    replica.onApplyThread(
        () -> {
          replica.service.forget();
          replica.getThreadContext().execute(reapply);
        });
  }

  /** Sends this leader's snapshot to a replica that needs it, or takes one that is new enough. */
  private byte[] give(ReplicaId to, long needed) {
    RaftMemberContext member = replica.getCluster().getMemberState(EngineMembers.idOf(to));
    if (!replica.isSettled() || member == null) {
      return new byte[0];
    }
    long snapshot = replica.snapshotIndex();
    if (snapshot < needed) {
      replica.compactor.compactNow();
    } else if (member.getSnapshotIndex() > 0
        || member.getLogReader().getNextIndex() != snapshot + 1) {
      // The engine sends it to a member that does not have it and whose reader is right after it.
      // The response to an append in flight can move that reader on.
      member.setSnapshotIndex(0);
      member.getLogReader().reset(snapshot + 1);
    }
    // A snapshot is completed and restored only when the entry after it is applied.
    LeaderMaintenance.appendEmpty(replica);
    return new byte[0];
  }
}
