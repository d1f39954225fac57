package io.vantage.cluster.raft.engine;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.PendingCommand;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.session.RaftSession;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.utils.concurrent.Scheduled;
import io.vantage.cluster.raft.storage.EngineField;
import io.vantage.cluster.raft.storage.ReopeningLogReader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * The duties that the engine neglects while a replica leads and when it stops leading. All methods
 * run on the Raft thread unless noted.
 */
public final class LeaderMaintenance {
  private static final EngineField READER = EngineField.of(RaftMemberContext.class, "reader");
  private static final Duration SOON = Duration.ofMillis(5);

  private final RaftReplica replica;

  /** How often a parked command had to be resubmitted. */
  public final LongAdder resubmittedCommands = new LongAdder();

  private final AtomicBoolean soon = new AtomicBoolean();
  private Runnable duty = () -> {};
  private Scheduled timer;
  private long clockAheadMillis;
  private long openIndex;
  private long openSince;

  LeaderMaintenance(RaftReplica replica) {
    this.replica = replica;
  }

  public void begin() {
    clockAheadMillis = clockAhead();
    replica.getCluster().getRemoteMemberStates().forEach(this::serve);
    Duration pause = replica.getHeartbeatInterval();
    timer =
        replica
            .getThreadContext()
            .schedule(
                pause,
                pause,
                () -> {
                  look();
                  duty.run();
                });
  }

  /** Prepares for sending entries to a follower. */
  void serve(RaftMemberContext member) {
    RaftLogReader opened = member.getLogReader();
    READER.set(member, new ReopeningLogReader(replica.getLog(), replica.disk, opened));
  }

  /** Sets a further duty, done once per heartbeat. Must be called before the start. */
  void onHeartbeat(Runnable newDuty) {
    duty = newDuty;
  }

  /** Schedules a check soon, since a new command may get stuck on this leader. Thread-safe. */
  void commandCame() {
    if (replica.getRole() == RaftServer.Role.LEADER && soon.compareAndSet(false, true)) {
      Runnable check =
          () -> {
            soon.set(false);
            look();
          };
      replica.getThreadContext().schedule(SOON, check);
    }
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

  private void look() {
    if (replica.getRole() == RaftServer.Role.LEADER && !resignIfClockWasSetBack()) {
      unstick();
      nudge();
    }
  }

  /**
   * The engine compares wall-clock times to notice that a leader is cut off. If the clock is set
   * back, it would lead on for as long; in a new term, the times begin anew.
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

  /** Returns how far the wall clock is ahead of the monotonic one, which nobody sets. */
  private static long clockAhead() {
    return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * Appends an empty entry if a commit has gone unnoticed. The engine advances the commit index
   * only when a follower confirms an append with entries. If those confirmations are lost, the
   * commit waits for the next entry, which never comes while requests wait for the first commit of
   * a term.
   */
  private void nudge() {
    long last = replica.getLogWriter().getLastIndex();
    long commit = replica.getCommitIndex();
    if (commit >= last || commit + 1 != openIndex) {
      openIndex = commit + 1;
      openSince = System.nanoTime();
      return;
    }
    if (System.nanoTime() - openSince > replica.getElectionTimeout().toNanos() / 2) {
      openSince = System.nanoTime();
      appendEmpty(replica);
    }
  }

  /** Makes the leader append an entry that changes nothing. */
  public static void appendEmpty(RaftReplica leader) {
    leader.getRaftRole().onKeepAlive(new KeepAliveRequest(new long[0], new long[0], new long[0]));
  }

  /**
   * Resubmits parked commands whose turn has come. Two threads of the engine set a session's
   * request sequence; if the older value wins, the next command is parked behind a gap.
   */
  private void unstick() {
    for (RaftSession session : replica.getSessions().getSessions()) {
      if (!session.getCommands().isEmpty()) {
        PendingCommand command = session.getCommand(session.nextRequestSequence());
        if (command != null) {
          resubmittedCommands.increment();
          replica.getRaftRole().onCommand(command.request());
        }
      }
    }
  }
}
