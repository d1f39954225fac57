package io.vantage.cluster.raft.engine;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.utils.concurrent.ComposableFuture;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A window of appends in flight that gets new entries to distant followers without delay. The
 * engine allows two appends in flight per follower, heartbeats included, the second no sooner than
 * half a round trip after the first; on a wide-area network, an entry would wait for responses that
 * say nothing about it. So appends to a distant follower that has the whole log before them do not
 * count as in flight, up to a limit. Near followers, where fuller batches matter more, and those
 * that lag or have just refused or missed an append keep the engine's pace.
 *
 * <p>Raft does not depend on this number: a follower checks the preceding entry, and a leader
 * resends what was refused. Responses reach the engine in order of arrival, all by the same path.
 * All methods run on the Raft thread.
 */
final class AppendWindow {
  /** More gains little, and a leader short of CPU needs entries to fill up batches (ADR 16). */
  private static final int MOST_UNDER_WAY = 4;

  private static final long FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int SMOOTHING = 32;

  private final RaftReplica replica;
  private final long halfHeartbeatNanos;
  private final Map<MemberId, Follower> followers = new HashMap<>();

  private static final class Follower {
    private int uncounted;

    /** Whether an uncounted heartbeat is in flight. */
    private boolean heartbeat;

    /** Shortest round trip; adapts slowly, so that a busy machine does not seem distant. */
    private long roundTripNanos;

    /** Whether an append sent after the last failure has succeeded. */
    private boolean steady;

    private long troubleNanos = System.nanoTime();

    /** The last successful append, if it was a heartbeat, and the time it was sent. */
    private AppendRequest confirmed;

    private long confirmedNanos;

    private boolean isFar() {
      return roundTripNanos > FAR_NANOS;
    }

    /** Returns whether this heartbeat would only repeat one that has just been confirmed. */
    private boolean knows(AppendRequest heartbeat, long sinceNanos) {
      return confirmed != null
          && confirmedNanos - sinceNanos > 0
          && confirmed.term() == heartbeat.term()
          && confirmed.prevLogIndex() == heartbeat.prevLogIndex()
          && confirmed.commitIndex() == heartbeat.commitIndex();
    }

    private void answered(AppendRequest request, long sentNanos, AppendResponse response) {
      long now = System.nanoTime();
      if (response == null || response.status() != Status.OK || !response.succeeded()) {
        steady = false;
        troubleNanos = now;
        confirmed = null;
        return;
      }
      confirmed = request.entries().isEmpty() ? request : null;
      confirmedNanos = sentNanos;
      long took = now - sentNanos;
      long longer = (took - roundTripNanos) / SMOOTHING;
      roundTripNanos = took < roundTripNanos ? took : roundTripNanos + longer;
      steady |= sentNanos - troubleNanos > 0;
    }
  }

  AppendWindow(RaftReplica replica) {
    this.replica = replica;
    this.halfHeartbeatNanos = replica.getHeartbeatInterval().toNanos() / 2;
  }

  /**
   * Sends an append that the engine has just counted as in flight.
   *
   * @return the response, for the engine; never completes for a heartbeat that is skipped. One is
   *     skipped while another is in flight, since the engine sends the next with every response as
   *     long as it needs one; and if it says nothing new, since the engine sends each heartbeat
   *     twice if its clock has not advanced by a millisecond between the timer and the first
   */
  CompletableFuture<AppendResponse> send(
      MemberId to, AppendRequest request, Supplier<CompletableFuture<AppendResponse>> sending) {
    Follower follower = followers.computeIfAbsent(to, id -> new Follower());
    RaftMemberContext state = replica.getCluster().getMemberState(to);
    boolean uncounted =
        follower.steady
            && follower.isFar()
            && follower.uncounted < MOST_UNDER_WAY
            && !state.getLogReader().hasNext();
    boolean heartbeat = request.entries().isEmpty();
    ComposableFuture<AppendResponse> answer = new ComposableFuture<>();
    long sentNanos = System.nanoTime();
    if (heartbeat && follower.knows(request, sentNanos - halfHeartbeatNanos)) {
      state.completeAppend();
      return answer;
    }
    if (uncounted) {
      state.completeAppend();
      if (heartbeat && follower.heartbeat) {
        return answer;
      }
      follower.heartbeat |= heartbeat;
      follower.uncounted++;
    }
    var unused =
        sending
            .get()
            .whenCompleteAsync(
                (response, error) -> {
                  boolean knownTrouble = error != null && sentNanos - follower.troubleNanos < 0;
                  follower.answered(request, sentNanos, response);
                  if (uncounted) {
                    follower.uncounted--;
                    follower.heartbeat &= !heartbeat;
                  }
                  if (request.term() != replica.getTerm()
                      || replica.getCluster().getMemberState(to) != state
                      || (uncounted && knownTrouble)) {
                    // The engine starts to count anew in each term that it leads in. It backs off
                    // for longer with each failure, and expects no more than two at once.
                    return;
                  }
                  if (uncounted) {
                    state.startAppend();
                  }
                  answer.accept(response, error);
                },
                replica.getThreadContext());
    return answer;
  }
}
