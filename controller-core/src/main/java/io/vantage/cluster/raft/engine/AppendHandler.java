package io.vantage.cluster.raft.engine;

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
 * Handles appends so that no committed entry is lost and none is committed that was never agreed
 * on. An append without a preceding entry is the leader's first after a snapshot, or the first of
 * all; the engine restarts the log for it, even if the append is old. All methods run on the Raft
 * thread unless noted.
 */
final class AppendHandler {
  private final RaftReplica replica;

  AppendHandler(RaftReplica replica) {
    this.replica = replica;
  }

  /** Runs on a network thread. */
  CompletableFuture<AppendResponse> handle(
      AppendRequest request, Function<AppendRequest, CompletableFuture<AppendResponse>> engine) {
    if (request.prevLogTerm() != 0) {
      return engine
          .apply(request)
          .thenCompose(
              response ->
                  response.status() != Status.OK || response.succeeded()
                      ? completedFuture(response)
                      : supplyAsync(() -> skipBack(request, response), replica.getThreadContext()));
    }

    if (request.entries().isEmpty()) {
      if (request.term() >= replica.getTerm()) { // an outdated leader may not know later commits
        replica.heardOfCommit(request.commitIndex());
      }
      return engine.apply(withoutCommit(request));
    }
    return supplyAsync(() -> replica.disk.watch(() -> begin(request)), replica.getThreadContext())
        .thenCompose(answer -> answer);
  }

  /**
   * Handles an append without a preceding entry, for which the engine restarts the log. If our log
   * has the first of its entries, it matches the leader's up to there (Raft, section 5.3), and may
   * hold later ones that count as committed through this replica: only those that differ may go.
   * Another append must not come between this check and the change.
   */
  private CompletableFuture<AppendResponse> begin(AppendRequest request) {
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
   * Returns whether this append would drop committed entries. Without a preceding entry, it
   * restarts the log at its position, which a delayed or duplicated append must not do. What was
   * before the log is committed too, although a replica that has just started knows no commit.
   */
  private boolean wouldLoseCommitted(AppendRequest request) {
    long before = replica.getLogReader().getFirstIndex() - 1;
    return replica.getLogWriter().getLastEntry() != null
        && Math.max(replica.getCommitIndex(), before) > request.prevLogIndex();
  }

  /**
   * Moves the leader back in doubling steps where logs differ, but not past committed entries. The
   * engine goes back one entry per round trip. Going back too far is harmless.
   */
  private AppendResponse skipBack(AppendRequest request, AppendResponse refusal) {
    long before = request.prevLogIndex() - 1;
    long refused = replica.getLogWriter().getLastIndex() - before;
    if (refused <= 0 || refusal.lastLogIndex() != before) {
      return refusal; // entries are missing, or the leader is outdated
    }
    long common = Math.max(replica.getCommitIndex(), replica.getLogReader().getFirstIndex());
    return refusal(Math.max(before - refused, Math.min(common, before)));
  }

  private AppendResponse refusal(long lastIndex) {
    return new AppendResponse(Status.OK, null, replica.getTerm(), false, lastIndex);
  }

  /**
   * Removes the commit index. An append without entries or a preceding entry says nothing about our
   * log; the engine would commit an old leader's entries that the cluster never agreed on.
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
