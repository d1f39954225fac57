package io.vantage.cluster.raft.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Handles append requests (Raft's AppendEntries) on a follower, so that the follower never loses a
 * committed entry and never commits an entry that the cluster has not committed.
 *
 * <p>The dangerous case is an append that does not name a previous entry. A leader sends such an
 * append at the start of its log, or after a snapshot. The engine resets the follower's log for
 * such an append, even if it is a delayed duplicate. All methods run on the Raft thread unless
 * noted.
 */
final class AppendHandler {
  private final RaftReplica replica;

  AppendHandler(RaftReplica replica) {
    this.replica = replica;
  }

  /** Checks an append and passes it to the engine. Runs on a network thread. */
  CompletableFuture<AppendResponse> handle(
      AppendRequest request, Function<AppendRequest, CompletableFuture<AppendResponse>> engine) {
    if (replica.hasDiverged()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the log conflicts with that of the leader"));
    }
    if (request.prevLogTerm() != 0) {
      return engine
          .apply(request)
          .thenCompose(response ->
              response.status() != Status.OK || response.succeeded()
                  ? completedFuture(response)
                  : supplyAsync(() -> skipBack(request, response), replica.getThreadContext()));
    }

    if (request.entries().isEmpty()) {
      if (request.term() >= replica.getTerm()) {
        // An outdated leader may not know later commits.
        replica.recordLeaderCommit(request.commitIndex());
      }
      return engine.apply(withoutCommit(request));
    }
    return supplyAsync(
            () -> replica.disk.watch(() -> appendWithoutPreviousEntry(request)),
            replica.getThreadContext())
        .thenCompose(response -> response);
  }

  /**
   * Handles an append without a previous entry, for which the engine would reset the log. If our
   * log already has the append's first entry, it matches the leader's log up to that entry (Raft,
   * section 5.3). Our later entries may already count towards a majority, so only entries that
   * conflict may be removed. No other append may run between this check and the change.
   */
  private CompletableFuture<AppendResponse> appendWithoutPreviousEntry(AppendRequest request) {
    List<RaftLogEntry> entries = request.entries();
    long first = request.prevLogIndex() + 1;
    long term = entries.get(0).term();
    if (replica.hasEntry(first, term)) {
      return replica
          .getRaftRole()
          .onAppend(
              new AppendRequest(
                  request.term(),
                  request.leader().id(),
                  first,
                  term,
                  entries.subList(1, entries.size()),
                  request.commitIndex()));
    }
    return wouldLoseCommitted(request)
        ? completedFuture(refusal(replica.getLogWriter().getLastIndex()))
        : replica.getRaftRole().onAppend(request);
  }

  /**
   * Returns whether resetting the log for this append would drop committed entries. Entries before
   * the start of our log count as committed too, even if this replica has just started and its
   * commit index is still 0.
   */
  private boolean wouldLoseCommitted(AppendRequest request) {
    long precedingIndex = replica.getLogReader().getFirstIndex() - 1;
    return replica.getLogWriter().getLastEntry() != null
        && Math.max(replica.getCommitIndex(), precedingIndex) > request.prevLogIndex();
  }

  /**
   * Speeds up the leader's search for the last matching entry. The engine goes back one entry per
   * round trip. This method doubles the step each time, but does not go back past committed
   * entries. Going back too far is harmless.
   */
  private AppendResponse skipBack(AppendRequest request, AppendResponse refusal) {
    long precedingIndex = request.prevLogIndex() - 1;
    long rejectedEntries = replica.getLogWriter().getLastIndex() - precedingIndex;
    if (rejectedEntries <= 0 || refusal.lastLogIndex() != precedingIndex) {
      return refusal; // entries are missing, or the leader is outdated
    }
    long lastCommonIndex =
        Math.max(replica.getCommitIndex(), replica.getLogReader().getFirstIndex());
    return refusal(
        Math.max(precedingIndex - rejectedEntries, Math.min(lastCommonIndex, precedingIndex)));
  }

  private AppendResponse refusal(long lastIndex) {
    return new AppendResponse(Status.OK, null, replica.getTerm(), false, lastIndex);
  }

  /**
   * Returns the append with its commit index set to 0. An append with no entries and no previous
   * entry does not prove that our log matches the leader's. The engine would still use its commit
   * index, and commit an old leader's entries that the cluster never agreed on.
   */
  static AppendRequest withoutCommit(AppendRequest request) {
    return new AppendRequest(
        request.term(),
        request.leader().id(),
        request.prevLogIndex(),
        request.prevLogTerm(),
        request.entries(),
        0);
  }
}
