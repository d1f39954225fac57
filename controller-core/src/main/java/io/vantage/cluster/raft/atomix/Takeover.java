package io.vantage.cluster.raft.atomix;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.raft.atomix.LeadershipTransfer.ElectionRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Replaces a leader that still runs, without its help (ADR 60).
 *
 * <p>A follower that simply started an election would often lose it, because the leader keeps
 * sending entries, and another follower may get them first. The partition would then have no leader
 * until the election timeout. So the successor first <em>fences</em> the leader: the other
 * followers enter the next term, in which they refuse its entries. Their logs now stand still, and
 * the newest log of a majority wins the election.
 *
 * <pre>{@code
 * successor                               other followers
 *     |-------- "leave this term" ------------->|
 *     |<------- end of the log -----------------|
 *     | starts an election, or asks the follower with a newer log to do so
 * }</pre>
 *
 * <p>This is safe, because a Raft replica may enter a later term at any time, and the election has
 * all the usual checks of logs and votes. It only skips the pre-vote. All methods run on the Raft
 * thread unless noted.
 */
public final class Takeover {
  private static final Rpc<FenceRequest, FenceResponse> FENCE =
      Rpc.of("fence", FenceRequest.class, FenceResponse.class);

  /** The order of "up to date" in section 5.4.1 of the Raft paper. */
  private static final Comparator<LogEnd> NEWEST_LAST =
      Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index);

  /** Asks a follower to leave a term. */
  private record FenceRequest(long term) {}

  /** The end of the follower's log, or empty if it refuses. */
  private record FenceResponse(Optional<LogEnd> log) {}

  private record LogEnd(long term, long index) {}

  /** A takeover by this replica, with the followers that have left the term so far. */
  private record Attempt(long term, long deadlineNanos, Map<ReplicaId, LogEnd> fenced) {}

  private final RaftReplica replica;
  private Optional<Attempt> attempt = Optional.empty();

  public Takeover(RaftReplica replica) {
    this.replica = replica;
    replica.serve(FENCE, this::fence);
  }

  /** Starts to take over, as {@link io.vantage.cluster.PartitionLog#takeOver} says. Thread-safe. */
  public void start(Leadership from) {
    replica.getThreadContext().execute(() -> askFollowers(from));
  }

  private void askFollowers(Leadership from) {
    if (!from.equals(replica.leadership())
        || !canEnd(from.term())
        || isEnding(from.term())
        || replica.hasLargeBacklog()
        || !replica.voters.mayBecomeLeader(replica.settings.local())) {
      return;
    }
    long deadline = System.nanoTime() + replica.settings.timing().peer().toNanos();
    attempt = Optional.of(new Attempt(from.term(), deadline, new TreeMap<>()));
    for (ReplicaId other : replica.voters.others()) {
      if (!from.isLedBy(other)) {
        var _ =
            replica
                .call(other, FENCE, new FenceRequest(from.term()))
                .thenAcceptAsync(
                    response -> response.log.ifPresent(log -> onFenced(from.term(), other, log)),
                    replica.getThreadContext());
      }
    }
  }

  /** If two successors start at once, the one with the higher ID yields, to avoid a split vote. */
  private FenceResponse fence(ReplicaId successor, FenceRequest request) {
    if (!canEnd(request.term)
        || (isEnding(request.term) && replica.settings.local().compareTo(successor) < 0)) {
      return new FenceResponse(Optional.empty());
    }
    attempt = Optional.empty();
    replica.setTerm(request.term + 1);
    return new FenceResponse(Optional.of(logEnd()));
  }

  private void onFenced(long term, ReplicaId follower, LogEnd log) {
    if (attempt.isEmpty() || attempt.get().term != term || !canEnd(term)) {
      return;
    }
    Map<ReplicaId, LogEnd> fenced = attempt.get().fenced;
    fenced.put(follower, log);
    if (2 * (fenced.size() + 1) > replica.voters.ids().size()) {
      attempt = Optional.empty();
      elect(term, Collections.max(fenced.entrySet(), Map.Entry.comparingByValue(NEWEST_LAST)));
    }
  }

  private void elect(long oldTerm, Map.Entry<ReplicaId, LogEnd> newestOther) {
    if (NEWEST_LAST.compare(logEnd(), newestOther.getValue()) >= 0) {
      replica.transition(RaftServer.Role.CANDIDATE);
    } else {
      replica.setTerm(oldTerm + 1);
      var _ =
          replica.call(
              newestOther.getKey(), LeadershipTransfer.ELECT, new ElectionRequest(oldTerm + 1, 0));
    }
  }

  private boolean isEnding(long term) {
    return attempt
        .filter(own -> own.term == term && System.nanoTime() - own.deadlineNanos < 0)
        .isPresent();
  }

  /**
   * Returns whether this is a voting follower of the term, or has left it for no other replica yet.
   */
  private boolean canEnd(long term) {
    boolean isUndecided =
        replica.getTerm() == term + 1
            && replica.getLeader() == null
            && replica.getLastVotedFor() == null;
    return replica.getRole() == RaftServer.Role.FOLLOWER
        && replica.mayLead()
        && (replica.getTerm() == term || isUndecided);
  }

  private LogEnd logEnd() {
    Indexed<RaftLogEntry> last = replica.getLogWriter().getLastEntry();
    return last == null ? new LogEnd(0, 0) : new LogEnd(last.entry().term(), last.index());
  }
}
