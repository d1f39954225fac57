package io.vantage.devtools.faults;

import io.atomix.protocols.raft.RaftServer.Role;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.devtools.faults.Fault.Kind;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a leader commits its log soon after it has learned that a majority holds it. A check
 * at the end of a run cannot see such a stall, because any later entry ends it.
 */
final class CommitProgress {
  private static final int MAX_ELECTION_TIMEOUTS = 2;

  /** These faults can keep a leader or its followers from working. */
  private static final List<Kind> EXCUSES =
      List.of(
          Kind.HANGING_DISK,
          Kind.SLOW_DISK,
          Kind.FULL_DISK,
          Kind.FAILING_DISK,
          Kind.FREEZE,
          Kind.DELAY,
          Kind.LOW_BANDWIDTH);

  private record Stall(long term, long commitIndex, long sinceNanos) {}

  private final RunHistory history;
  private final Map<RaftReplica, Stall> stalls = new IdentityHashMap<>();

  CommitProgress(RunHistory history) {
    this.history = history;
  }

  void observe(ReplicaId id, RaftReplica raft, long nowNanos) {
    if (!couldCommit(raft)) {
      stalls.remove(raft);
      return;
    }
    Stall stall = stalls.get(raft);
    if (stall == null
        || stall.term != raft.getTerm()
        || stall.commitIndex != raft.getCommitIndex()) {
      stalls.put(raft, new Stall(raft.getTerm(), raft.getCommitIndex(), nowNanos));
    } else if (nowNanos - stall.sinceNanos
            > MAX_ELECTION_TIMEOUTS * raft.getElectionTimeout().toNanos()
        && EXCUSES.stream().noneMatch(history::has)
        && history.isClean()) {
      history.violation(
          "Commit Progress: %s stays at index %d, although a majority has its whole log"
              .formatted(id, stall.commitIndex));
    }
  }

  private static boolean couldCommit(RaftReplica raft) {
    long last = raft.getLogWriter().getLastIndex();
    if (raft.getRole() != Role.LEADER || raft.getCommitIndex() >= last) {
      return false;
    }
    List<ReplicaId> voters = raft.voters.ids();
    long followers =
        raft.getCluster().getRemoteMemberStates().stream()
            .filter(each -> voters.contains(new ReplicaId(each.getMember().memberId().id())))
            .filter(each -> each.getMatchIndex() >= last)
            .count();
    return 2 * (1 + followers) > voters.size();
  }
}
