package io.vantage.cluster.raft.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.utils.concurrent.ComposableFuture;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Allows more appends in flight to distant followers, so that new entries are sent without delay.
 *
 * <p>The engine allows two appends in flight per follower, and sends the second no sooner than half
 * a round trip after the first. On a wide-area network, a new entry would often wait for an
 * unrelated response. So this class hides a limited number of appends from the engine's count, if
 * the follower is distant and up to date. The engine's limit still applies to nearby followers,
 * where larger batches matter more, and to followers that lag or have just failed an append.
 *
 * <p>Raft's safety does not depend on the number of appends in flight, because a follower checks
 * the previous entry and the leader resends what was refused. Responses reach the engine in the
 * order of their arrival. All methods run on the Raft thread.
 */
final class AppendWindow {
  /**
   * The maximum number of appends that are hidden from the engine's count. More would gain little,
   * and a leader that is short of CPU time needs larger batches (ADR 59).
   */
  private static final int MAX_UNCOUNTED = 8;

  private final RaftReplica replica;
  private final Map<MemberId, Follower> followers = new HashMap<>();

  private static final class Follower {
    private int uncounted;

    /** Whether an append sent after the last failure has succeeded. */
    private boolean healthy;

    private long lastFailureNanos = System.nanoTime();

    private void onResponse(long sentNanos, AppendResponse response) {
      long now = System.nanoTime();
      if (response == null || response.status() != Status.OK || !response.succeeded()) {
        healthy = false;
        lastFailureNanos = now;
        return;
      }

      healthy |= sentNanos - lastFailureNanos > 0;
    }
  }

  AppendWindow(RaftReplica replica) {
    this.replica = replica;
  }

  /**
   * Sends an append that the engine has just counted as in flight.
   *
   * @return the response for the engine
   */
  CompletableFuture<AppendResponse> send(
      MemberId to, AppendRequest request, Supplier<CompletableFuture<AppendResponse>> sending) {
    Follower follower = followers.computeIfAbsent(to, id -> new Follower());
    RaftMemberContext state = replica.getCluster().getMemberState(to);
    boolean uncounted =
        follower.healthy
            && !request.entries().isEmpty()
            && replica.messaging.distances.isDistant(EngineMembers.replicaOf(to))
            && follower.uncounted < MAX_UNCOUNTED
            && !state.getLogReader().hasNext();
    ComposableFuture<AppendResponse> result = new ComposableFuture<>();
    long sentNanos = System.nanoTime();
    if (uncounted) {
      state.completeAppend();
      follower.uncounted++;
    }
    var _ =
        sending
            .get()
            .whenCompleteAsync(
                (response, error) -> {
                  boolean knownFailure = error != null && sentNanos - follower.lastFailureNanos < 0;
                  follower.onResponse(sentNanos, response);
                  if (uncounted) {
                    follower.uncounted--;
                  }
                  if (request.term() != replica.getTerm()
                      || replica.getCluster().getMemberState(to) != state
                      || (uncounted && knownFailure)) {
                    // Hide this response. The engine restarts its count in each term. It also backs
                    // off further with each failure, and expects at most two failures at once.
                    return;
                  }
                  if (uncounted) {
                    state.startAppend();
                  }
                  result.accept(response, error);
                },
                replica.getThreadContext());
    return result;
  }
}
