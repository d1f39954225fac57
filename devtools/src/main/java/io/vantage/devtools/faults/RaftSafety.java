package io.vantage.devtools.faults;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.storage.journal.Indexed;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.storage.WipingLogWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the safety of one Raft group after every task of every replica.
 *
 * <p>It checks the five properties of the Raft paper (Ongaro and Ousterhout 2014, figure 3). It
 * also checks the rules from which they follow, such as one vote per term (figure 2). A broken rule
 * shows much sooner than a broken property, which needs several faults at the right moments.
 */
final class RaftSafety {
  /** Identifies a log entry. The order is that of "at least as up to date" (section 5.4.1). */
  private record Position(long term, long index) {
    boolean isBehind(Position other) {
      return term != other.term ? term < other.term : index < other.index;
    }
  }

  /**
   * What the replicas have stored at one position.
   *
   * @param previousTerms the terms of the entry before it, wherever one was seen
   */
  private record Entry(int contentHash, Set<Long> previousTerms, Set<ReplicaId> holders) {}

  /** The term of a committed entry, and the term in which it was first seen to be committed. */
  private record Commit(long entryTerm, long inTerm) {}

  private record Ballot(ReplicaId voter, long term) {}

  /** What a replica looked like after its latest task. */
  private static final class Seen {
    RaftReplica process;
    long term;
    MemberId vote;
    boolean leads;
    long commit;
    long firstIndex;
    long snapshot;
    Indexed<RaftLogEntry> lastEntry;
    List<ReplicaId> voters;
    boolean hasLostState;
    boolean isCatchingUp;

    /** The index up to which the replica has flushed its log, or has claimed to. */
    long durable;

    /** The newest committed entry that the replica had flushed before its latest change. */
    Optional<Position> durableCommit = Optional.empty();

    /** The term of each entry in the log, by index. */
    final NavigableMap<Long, Long> log = new TreeMap<>();

    boolean has(Position position) {
      return snapshot >= position.index || Objects.equals(log.get(position.index), position.term);
    }
  }

  private final String partition;
  private final RunHistory history;
  private final Map<ReplicaId, Seen> replicas = new HashMap<>();
  private final NavigableMap<Long, ReplicaId> leaderByTerm = new TreeMap<>();
  private final Map<Position, Entry> entries = new HashMap<>();
  private final NavigableMap<Long, Commit> committed = new TreeMap<>();
  private final Map<Ballot, ReplicaId> votes = new HashMap<>();

  /** For each replica whose disk was damaged, the newest committed entry that it had before. */
  private final Map<ReplicaId, Position> lostWithDisk = new HashMap<>();

  private final Map<Ballot, Position> logsOfCandidates = new HashMap<>();

  RaftSafety(String partition, RunHistory history) {
    this.partition = partition;
    this.history = history;
  }

  private void require(boolean holds, String property, String what, Object... arguments) {
    if (!holds) {
      history.violation(property + " in " + partition + ": " + what.formatted(arguments));
    }
  }

  void forgetDisk(ReplicaId id) {
    Optional.ofNullable(replicas.remove(id))
        .flatMap(seen -> seen.durableCommit)
        .ifPresent(entry -> lostWithDisk.put(id, entry));
  }

  /**
   * Checks what a task of a replica has changed.
   *
   * @param mayLoseState whether a fault explains it if the replica has lost its state
   */
  void observe(ReplicaId id, RaftReplica raft, boolean mayLoseState) {
    Seen seen = replicas.computeIfAbsent(id, each -> new Seen());
    List<RareSituation> reached = new ArrayList<>(0);
    if (seen.process != raft) {
      onStart(seen, raft);
      reached.add(RareSituation.STARTED);
    }
    boolean staysLeader =
        seen.leads && seen.term == raft.getTerm() && raft.getRole() == Role.LEADER;
    checkTermAndVote(id, seen, raft);
    checkLog(id, seen, raft, staysLeader, reached);
    seen.leads = raft.getRole() == Role.LEADER;
    if (seen.leads && !staysLeader) {
      checkNewLeader(id, seen);
      reached.add(RareSituation.ELECTED);
    }
    checkCommit(id, seen, raft, reached);
    checkState(id, seen, raft, mayLoseState, reached);
    checkRightToVote(id, seen, raft);
    // A fault can end the process at once, so all checks come first.
    reached.forEach(situation -> history.reached(situation, id));
  }

  private static void onStart(Seen seen, RaftReplica raft) {
    seen.process = raft;
    seen.leads = false;
    seen.vote = null; // VoteGuard stores the votes across restarts, and checkOneVote checks it.
    seen.commit = 0;
    seen.firstIndex = -1; // so that the whole log is read
    seen.voters = raft.voters.ids();
    seen.hasLostState = false;
    seen.isCatchingUp = false;
  }

  // ---- elections

  private void checkTermAndVote(ReplicaId id, Seen seen, RaftReplica raft) {
    long term = raft.getTerm();
    MemberId vote = raft.getLastVotedFor();
    require(
        term >= seen.term,
        "Persistent State",
        "%s has gone back from term %d to %d",
        id,
        seen.term,
        term);
    boolean mustKeepVote =
        term == seen.term && seen.vote != null && raft.getCluster().getMember(seen.vote) != null;
    require(
        !mustKeepVote || seen.vote.equals(vote),
        "Persistent State",
        "%s has forgotten its vote for %s in term %d",
        id,
        seen.vote,
        term);
    seen.term = term;
    seen.vote = vote;
  }

  void onCandidate(ReplicaId candidate, long term, long lastIndex, long lastTerm) {
    checkOneVote(candidate, candidate, term);
    boolean hasRival = logsOfCandidates.keySet().stream().anyMatch(it -> it.term == term);
    if (logsOfCandidates.put(new Ballot(candidate, term), new Position(lastTerm, lastIndex))
        == null) {
      history.reached(hasRival ? RareSituation.SPLIT_VOTE : RareSituation.CANDIDATE, candidate);
    }
  }

  void onVote(ReplicaId voter, ReplicaId candidate, long term) {
    checkOneVote(voter, candidate, term);
    Seen seen = replicas.get(voter);
    Position offered = logsOfCandidates.get(new Ballot(candidate, term));
    if (seen == null || offered == null || seen.term != term || leaderByTerm.containsKey(term)) {
      return; // The voter may have got new entries since it has decided.
    }
    end(seen)
        .ifPresent(own ->
            require(
                !offered.isBehind(own),
                "Election Restriction",
                "%s has voted in term %d for %s, whose log ends at %s, although its own ends at %s",
                voter,
                term,
                candidate,
                offered,
                own));
    Position lost = lostWithDisk.get(voter);
    require(
        lost == null || !offered.isBehind(lost),
        "Election Restriction",
        "%s has voted in term %d for %s, which lacks the entry %s of its lost disk",
        voter,
        term,
        candidate,
        lost);
    history.reached(RareSituation.VOTED, voter);
  }

  /** Of two voters, the other one has all entries, so a vote for it is always safe. */
  private void checkRightToVote(ReplicaId id, Seen seen, RaftReplica raft) {
    Position lost = lostWithDisk.get(id);
    if (lost != null
        && raft.rejoin.done.isDone()
        && seen.voters.size() != 2
        && !remembersDiscardedEntry(raft, lost)) {
      require(
          seen.has(lost) || end(seen).filter(own -> !own.isBehind(lost)).isPresent(),
          "Durability",
          "%s may vote, although it lacks the entry %s of its damaged disk",
          id,
          lost);
      lostWithDisk.remove(id);
    }
  }

  /**
   * A log that a crash has emptied while it was being replaced still knows where it ended. It votes
   * only for candidates that have as much, which {@link #onVote} keeps checking.
   */
  private static boolean remembersDiscardedEntry(RaftReplica raft, Position entry) {
    return raft.getLogWriter() instanceof WipingLogWriter log
        && log.getLastEntry() == null
        && log.discardedNewerThan(entry.term, entry.index - 1);
  }

  /**
   * Returns the last entry of a replica's log. If a crash has emptied it, this is what it had
   * promised to keep.
   */
  private static Optional<Position> end(Seen seen) {
    return seen.log.isEmpty()
        ? seen.durableCommit
        : Optional.of(new Position(seen.log.lastEntry().getValue(), seen.log.lastKey()));
  }

  private void checkOneVote(ReplicaId voter, ReplicaId candidate, long term) {
    ReplicaId first = votes.computeIfAbsent(new Ballot(voter, term), ballot -> candidate);
    require(
        first.equals(candidate),
        "One Vote",
        "%s has voted for both %s and %s in term %d",
        voter,
        first,
        candidate,
        term);
  }

  private void checkNewLeader(ReplicaId id, Seen seen) {
    ReplicaId first = leaderByTerm.computeIfAbsent(seen.term, term -> id);
    require(
        first.equals(id),
        "Election Safety",
        "both %s and %s lead in term %d",
        first,
        id,
        seen.term);
    // By Log Matching, a log that has the newest of these entries has all of them.
    committed.descendingMap().entrySet().stream()
        .filter(commit -> commit.getValue().inTerm < seen.term)
        .findFirst()
        .map(commit -> new Position(commit.getValue().entryTerm, commit.getKey()))
        .ifPresent(newest ->
            require(
                seen.has(newest),
                "Leader Completeness",
                "%s leads in term %d without the committed entry %s",
                id,
                seen.term,
                newest));
    replicas.entrySet().stream()
        .filter(other -> other.getValue().leads && other.getValue().term < seen.term)
        .map(Map.Entry::getKey)
        .min(Comparator.comparing(ReplicaId::name))
        .ifPresent(stale -> history.reached(RareSituation.STALE_LEADER, stale));
  }

  // ---- logs

  private void checkLog(
      ReplicaId id, Seen seen, RaftReplica raft, boolean staysLeader, List<RareSituation> reached) {
    Indexed<RaftLogEntry> lastEntry = raft.getLogWriter().getLastEntry();
    long firstIndex = raft.getLogReader().getFirstIndex();
    Snapshot newest = raft.getSnapshotStore().getCurrentSnapshot();
    long snapshot = newest == null ? 0 : newest.index();
    if (lastEntry == seen.lastEntry && firstIndex == seen.firstIndex && snapshot == seen.snapshot) {
      return;
    }
    boolean wasRunning = seen.firstIndex >= 0;
    Optional<Position> oldEnd = end(seen);
    seen.durableCommit = newestDurableCommit(seen).or(() -> seen.durableCommit);
    long lastIndex = raft.getLogWriter().getLastIndex();
    if (wasRunning && snapshot > Math.max(seen.snapshot, lastIndex)) {
      reached.add(RareSituation.SNAPSHOT_INSTALLED);
    } else if (wasRunning && firstIndex > seen.firstIndex) {
      reached.add(RareSituation.LOG_COMPACTED);
    }
    seen.log.headMap(firstIndex).clear();
    seen.lastEntry = lastEntry;
    seen.firstIndex = firstIndex;
    seen.snapshot = snapshot;
    read(id, seen, raft, Math.max(firstIndex, Math.min(seen.commit, lastIndex)), lastIndex);

    boolean keepsEnd = oldEnd.map(seen::has).orElse(true);
    require(
        keepsEnd || !staysLeader, "Leader Append-Only", "%s has dropped its entry %s", id, oldEnd);
    seen.durableCommit.ifPresent(entry ->
        require(seen.has(entry), "Durability", "%s has lost the committed entry %s", id, entry));
    if (!wasRunning && lastEntry == null && snapshot > 0) {
      reached.add(RareSituation.STARTED_WITH_EMPTY_LOG);
    } else if (wasRunning && (!keepsEnd || lastIndex > raft.getCommitIndex())) {
      reached.add(keepsEnd ? RareSituation.APPENDED : RareSituation.LOG_TRUNCATED);
    }
    // A follower flushes before it responds, and a leader before it commits.
    seen.durable =
        raft.getRole() == Role.LEADER || !wasRunning || seen.leads
            ? Math.min(seen.durable, lastIndex)
            : lastIndex;
  }

  /**
   * Returns the newest committed entry that a replica has flushed. The leader of an earlier term
   * may still overwrite a copy that did not count for the commit, so such entries are left out.
   */
  private Optional<Position> newestDurableCommit(Seen seen) {
    for (Map.Entry<Long, Long> entry :
        seen.log.headMap(seen.durable, true).descendingMap().entrySet()) {
      Commit commit = committed.get(entry.getKey());
      if (commit != null && commit.entryTerm == entry.getValue() && commit.inTerm <= seen.term) {
        return Optional.of(new Position(commit.entryTerm, entry.getKey()));
      }
    }
    return Optional.empty();
  }

  /** Reads a part of the real log, and compares it with what other replicas have there. */
  private void read(ReplicaId id, Seen seen, RaftReplica raft, long from, long to) {
    seen.log.tailMap(from).clear();
    for (long index = from; index <= to; index++) {
      // The engine's reader leaves a file open whenever it crosses into the next one.
      try (RaftLogReader reader = raft.getLog().openReader(index)) {
        if (!reader.hasNext()) {
          require(false, "Durability", "%s cannot read its entry %d", id, index);
          return;
        }
        RaftLogEntry stored = reader.next().entry();
        int hash = stored instanceof TimestampedEntry it ? Long.hashCode(it.timestamp()) : 0;
        Position position = new Position(stored.term(), index);
        Entry entry =
            entries.computeIfAbsent(
                position, it -> new Entry(hash, new HashSet<>(), new HashSet<>()));
        Optional.ofNullable(seen.log.get(index - 1)).ifPresent(entry.previousTerms::add);
        entry.holders.add(id);
        require(
            entry.contentHash == hash && entry.previousTerms.size() <= 1,
            "Log Matching",
            "the log of %s differs from another one at or before %s",
            id,
            position);
        seen.log.put(index, stored.term());
      }
    }
  }

  private void checkCommit(ReplicaId id, Seen seen, RaftReplica raft, List<RareSituation> reached) {
    long commit = raft.getCommitIndex();
    if (commit <= seen.commit) {
      return;
    }
    boolean decides = false;
    for (Map.Entry<Long, Long> entry :
        seen.log.subMap(seen.commit, false, commit, true).entrySet()) {
      long term = entry.getValue();
      Commit first = committed.putIfAbsent(entry.getKey(), new Commit(term, seen.term));
      require(
          first == null || first.entryTerm == term,
          "State Machine Safety",
          "%s has committed an entry of term %d at index %d, where another has committed %s",
          id,
          term,
          entry.getKey(),
          first);
      decides |= first == null;
      if (first == null && term < seen.term) {
        reached.add(RareSituation.OLD_ENTRY_COMMITTED);
      }
    }
    if (decides) {
      // A follower is the first to show a commit if the leader has crashed right after it.
      Position newest = new Position(seen.log.get(commit), commit);
      List<ReplicaId> voters = raft.voters.ids();
      Set<ReplicaId> holders = entries.get(newest).holders;
      // What a replica without its disk has stored is unknown.
      long copies =
          voters.stream().filter(it -> holders.contains(it) || !replicas.containsKey(it)).count();
      boolean hasMajority = 2 * copies > voters.size();
      require(
          !seen.leads || (newest.term == seen.term && (hasMajority || !voters.equals(seen.voters))),
          "Commit Rule",
          "%s has committed %s in term %d, when %s of %s had it",
          id,
          newest,
          seen.term,
          holders,
          voters);
    }
    seen.commit = commit;
    seen.durable = Math.max(seen.durable, commit);
  }

  // ---- the state machine

  private void checkState(
      ReplicaId id,
      Seen seen,
      RaftReplica raft,
      boolean mayLoseState,
      List<RareSituation> reached) {
    Optional<String> fault = raft.recovery.fault();
    if (fault.isPresent() && !seen.hasLostState) {
      require(mayLoseState, "Unexplained Recovery", "%s reports that %s", id, fault.get());
      reached.add(RareSituation.STATE_LOST);
    }
    seen.hasLostState = fault.isPresent();
    if (!seen.isCatchingUp && raft.getLeader() != null && !raft.isCaughtUp()) {
      seen.isCatchingUp = true;
      reached.add(RareSituation.CATCHING_UP);
    }
    if (!raft.voters.ids().equals(seen.voters)) {
      seen.voters = raft.voters.ids();
      reached.add(RareSituation.VOTERS_CHANGED);
    }
  }
}
