package io.vantage.cluster.raft.engine;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/**
 * The workarounds for defects of the engine. All are always on; a test switches one off to show
 * that it is needed.
 */
public enum Workaround {
  /** {@code VoteGuard}: casts at most one vote per term, even across restarts. */
  VOTE_GUARD,
  /** Restores the vote that the engine forgets when it loses a leader of the same term. */
  KEEP_VOTE,
  /**
   * Makes a leader step down when it learns of a later term from another's configuration or
   * snapshot. The engine would keep leading and send its entries as that term's.
   */
  STEP_DOWN,
  /**
   * Lets a follower stand for election before it has applied what was committed when it joined. The
   * engine does not, and checks on its leader only once; a majority like that never gets a leader.
   */
  STAND,
  /**
   * Hands a long backlog to the state machine in slices; the engine's thread takes it all at once.
   */
  SLICES,
  /** {@code ReopeningLogReader}: opens the log at an index instead of walking there. */
  REOPEN_READER,
  /** Closes the readers of followers when a leadership ends. */
  CLOSE_READERS,
  /** Resubmits parked commands whose gap has closed. */
  UNSTICK,
  /** Makes a leader whose clock is set back resign; it would not notice a cut for as long. */
  CLOCK_SET_BACK,
  /** Appends an empty entry if the last commit has gone unnoticed. */
  NUDGE,
  /** Holds requests while no leader is known or leadership is moving, instead of rejecting them. */
  HOLD,
  /** {@link Compactor}: replaces the engine's own compaction, which pauses under load. */
  COMPACT,
  /** Does not reapply updates that were applied through a lost session. */
  REQUEST_IDS,
  /**
   * {@link NonVotingRejoin}: a replica whose disk was lost or rolled back has no vote until it has
   * caught up.
   */
  EMPTY_DISK,
  /** Sends the snapshot to exactly those followers that need it, also after a lost disk. */
  LOST_SNAPSHOT,
  /** {@code LogFiles}: does not consider a log empty because its newest file is. */
  LOG_FILES,
  /** Refuses candidates that lack entries covered by the snapshot, even if the log is empty. */
  EMPTY_LOG,
  /** {@code LogStrings}: reads the log without writing into it. */
  LOG_STRINGS,
  /** {@code SnapshotFiles}: keeps two snapshots of the same index in separate files. */
  SNAPSHOT_FILES,
  /** Does not continue a snapshot that another leader began to send. */
  RESTART_INSTALL,
  /** Stops rather than apply entries to a state that lacks earlier ones. */
  GAP,
  /** {@link Recovery}: gets a state that cannot follow its log from the leader. */
  LOST_STATE,
  /** Refuses a stale first append that would wipe a log, and takes no commit from an empty one. */
  STALE_APPEND,
  /** {@code WipingLogWriter}: erases truncated entries, so that they do not come back. */
  WIPE;

  private static volatile Set<Workaround> disabled = Set.of();

  /**
   * Switches exactly these off in the replicas that this JVM creates from now on, to see what
   * {@code vantage hunt} finds without them.
   */
  public static void disable(Collection<Workaround> workarounds) {
    disabled = Set.copyOf(workarounds);
  }

  public static Set<Workaround> all() {
    Set<Workaround> workarounds = EnumSet.allOf(Workaround.class);
    workarounds.removeAll(disabled);
    return workarounds;
  }
}
