package io.vantage.devtools.faults;

import java.util.Locale;

/**
 * A moment at which consensus is most likely to go wrong. A fault can be aimed at one, and a long
 * test fails if one of them never occurs.
 */
enum RareSituation {
  /** A replica asks for votes. */
  CANDIDATE,
  /** A replica has sent its vote. */
  VOTED,

  /** Two replicas stand for election in the same term. */
  SPLIT_VOTE,
  /** A replica has won an election. */
  ELECTED,
  /** A replica still leads in an earlier term, after another has been elected. */
  STALE_LEADER,
  /** A leader asks its successor to stand for election. */
  TRANSFER,
  /** A follower has answered a successor that wants it to leave its leader's term. */
  FENCED,
  /** A replica has stored entries that are not committed yet. */
  APPENDED,
  /** A replica has replaced entries that a former leader did not commit. */
  LOG_TRUNCATED,
  /** A leader has committed an entry of an earlier term (Raft, figure 8). */
  OLD_ENTRY_COMMITTED,
  /** A follower has confirmed a part of a snapshot. */
  SNAPSHOT_CHUNK,
  /** A follower has stored a snapshot that is ahead of its log. */
  SNAPSHOT_INSTALLED,
  /** A replica has dropped the beginning of its log. */
  LOG_COMPACTED,
  /** A replica has found that its state is lost. */
  STATE_LOST,
  /** A replica has started, and has not heard from the others yet. */
  STARTED,
  /** A replica has started with a snapshot, but without any log entry. */
  STARTED_WITH_EMPTY_LOG,
  /** A replica that has started knows a leader, but has not caught up yet. */
  CATCHING_UP,
  /** A replica has learned of a change of the voters. */
  VOTERS_CHANGED,
  /** A replica is about to flush a file. */
  FLUSHING,
  /** A replica has renamed a file. */
  FILE_RENAMED,
  /** A replica has deleted a file. */
  FILE_DELETED,
  /** A client has given up on an update. */
  UPDATE_TIMED_OUT;

  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
