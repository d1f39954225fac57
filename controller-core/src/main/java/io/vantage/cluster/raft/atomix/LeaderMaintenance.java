package io.vantage.cluster.raft.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.utils.concurrent.Scheduled;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.ReopeningLogReader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Performs the housekeeping that the engine omits while a replica leads and when it stops leading.
 * All methods run on the Raft thread unless noted.
 */
public final class LeaderMaintenance {
  private static final EngineField READER = EngineField.of(RaftMemberContext.class, "reader");

  private final RaftReplica replica;

  private Runnable heartbeatTask = () -> {};
  private Scheduled timer;
  private long clockAheadMillis;
  private long uncommittedIndex;
  private long uncommittedSinceNanos;

  LeaderMaintenance(RaftReplica replica) {
    this.replica = replica;
  }

  public void begin() {
    clockAheadMillis = clockAhead();
    replica.getCluster().getRemoteMemberStates().forEach(this::prepareFollower);
    Duration interval = replica.getHeartbeatInterval();
    timer =
        replica
            .getThreadContext()
            .schedule(
                interval,
                interval,
                () -> {
                  checkLeader();
                  heartbeatTask.run();
                });
  }

  /** Prepares for sending entries to a follower. */
  void prepareFollower(RaftMemberContext member) {
    RaftLogReader opened = member.getLogReader();
    READER.set(member, new ReopeningLogReader(replica.getLog(), replica.disk, opened));
  }

  /** Sets an extra task to run once per heartbeat. Must be called before the start. */
  void onHeartbeat(Runnable task) {
    heartbeatTask = task;
  }

  public void end() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
      if (member.getLogReader() != null) {
        member.getLogReader().close();
      }
    }
  }

  private void checkLeader() {
    if (replica.getRole() == RaftServer.Role.LEADER && !resignIfClockWasSetBack()) {
      forceStalledCommit();
    }
  }

  /**
   * Steps down if the wall clock was set back, and returns whether it did. The engine uses the wall
   * clock to notice that a leader is cut off. If the clock goes back by an hour, an isolated leader
   * would keep leading for an hour. A new term resets the engine's timestamps.
   */
  private boolean resignIfClockWasSetBack() {
    long ahead = clockAhead();
    clockAheadMillis = Math.max(clockAheadMillis, ahead);
    boolean setBack = clockAheadMillis - ahead > replica.getElectionTimeout().toMillis();
    if (!setBack || replica.getCluster().getRemoteMemberStates().isEmpty()) {
      return false;
    }
    replica.setLeader(null);
    replica.transition(RaftServer.Role.FOLLOWER);
    return true;
  }

  /** Returns how far the wall clock is ahead of the monotonic clock, in milliseconds. */
  private static long clockAhead() {
    return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * Appends an empty entry if a commit has gone unnoticed. The engine advances the commit index
   * only when a follower confirms an append with entries. If those confirmations are lost, the
   * commit waits for the next entry. At the start of a term no next entry comes, because all
   * requests wait for the first commit.
   */
  private void forceStalledCommit() {
    long last = replica.getLogWriter().getLastIndex();
    long commit = replica.getCommitIndex();
    if (commit >= last || commit + 1 != uncommittedIndex) {
      uncommittedIndex = commit + 1;
      uncommittedSinceNanos = System.nanoTime();
      return;
    }
    if (System.nanoTime() - uncommittedSinceNanos > replica.getElectionTimeout().toNanos() / 2) {
      uncommittedSinceNanos = System.nanoTime();
      replica.appender.appendEmpty();
    }
  }
}
