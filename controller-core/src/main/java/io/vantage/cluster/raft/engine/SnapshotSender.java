package io.vantage.cluster.raft.engine;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Sends a leader's snapshot to the followers that its log cannot serve. The engine would send each
 * new snapshot to every follower that lags at all, one piece per round trip, and start over after a
 * lost piece and with the next snapshot. The messages are the engine's. All methods run on the Raft
 * thread.
 */
final class SnapshotSender {
  private static final int PIECE_BYTES = 32 << 10;
  private static final int MOST_UNDER_WAY = 32;

  /** The snapshot that the engine takes a follower to have; 0 makes it send one. */
  private static final long NEEDS_NONE = Long.MAX_VALUE;

  private final RaftReplica replica;
  private final BiFunction<MemberId, InstallRequest, CompletableFuture<InstallResponse>> install;
  private final Map<MemberId, Transfer> transfers = new HashMap<>();

  /** The index of the snapshot that each follower has got in this term. */
  private final Map<MemberId, Long> delivered = new HashMap<>();

  SnapshotSender(
      RaftReplica replica,
      BiFunction<MemberId, InstallRequest, CompletableFuture<InstallResponse>> install) {
    this.replica = replica;
    this.install = install;
  }

  /** Begins a leadership. */
  void begin() {
    end();
    replica.getCluster().getRemoteMemberStates().forEach(each -> each.setSnapshotIndex(NEEDS_NONE));
  }

  void end() {
    transfers.clear();
    delivered.clear();
  }

  /** Notes the response to an append: a log that ends before ours begins needs the snapshot. */
  void note(MemberId from, AppendResponse response) {
    boolean refused = response.status() == Status.OK && !response.succeeded();
    if (refused && member(from) != null && response.lastLogIndex() < firstIndex()) {
      delivered.remove(from);
      member(from).setSnapshotIndex(0);
    }
  }

  /**
   * Returns whether this append must not be sent, and takes it back if so. Having no preceding
   * entry, it restarts the follower's log, which needs a snapshot of all before it.
   */
  boolean holdsBack(MemberId to, AppendRequest append) {
    long before = append.prevLogIndex();
    if (append.prevLogTerm() != 0
        || append.entries().isEmpty()
        || delivered.getOrDefault(to, 0L) >= before
        || replica.snapshotIndex() < before) {
      return false;
    }
    member(to).completeAppend();
    member(to).getLogReader().reset(before + 1);
    member(to).setSnapshotIndex(0);
    return true;
  }

  /**
   * Sends a whole snapshot, or the rest of one that broke off if the log still follows it.
   *
   * @return the response to the last piece, or the first failure; for the engine
   */
  CompletableFuture<InstallResponse> send(MemberId to) {
    Transfer transfer = transfers.get(to);
    if (transfer == null || transfer.snapshot.index() + 1 < firstIndex()) {
      try {
        transfer =
            replica.disk.watch(() -> new Transfer(replica.getSnapshotStore().getCurrentSnapshot()));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
      transfers.put(to, transfer);
    }
    Attempt attempt = new Attempt(to, transfer);
    attempt.fill();
    return attempt.outcome;
  }

  private long firstIndex() {
    return replica.getLogReader().getFirstIndex();
  }

  /** Returns null for a replica that is no member any more. */
  private RaftMemberContext member(MemberId id) {
    return replica.getCluster().getMemberState(id);
  }

  /** A snapshot on its way; in memory, since the next one deletes its file. */
  private static final class Transfer {
    private final Snapshot snapshot;
    private final byte[] content;
    private final int pieces;
    private int confirmed;

    Transfer(Snapshot snapshot) {
      this.snapshot = snapshot;
      try (SnapshotReader reader = snapshot.openReader()) {
        content = new byte[reader.remaining()];
        reader.read(content);
      }
      pieces = Math.max(1, (content.length + PIECE_BYTES - 1) / PIECE_BYTES);
    }
  }

  /**
   * Sends pieces until one fails. The first goes alone. More are under way with each answer, but
   * fewer when they queue up on the link, where heartbeats would wait behind them.
   */
  private final class Attempt {
    private final CompletableFuture<InstallResponse> outcome = new CompletableFuture<>();
    private final MemberId to;
    private final Transfer transfer;
    private final int first;
    private int next;
    private int underWay;
    private int window = 1;
    private long fastestNanos = Long.MAX_VALUE;

    Attempt(MemberId to, Transfer transfer) {
      this.to = to;
      this.transfer = transfer;
      first = transfer.confirmed;
      next = first;
    }

    void fill() {
      for (; underWay < window && next < transfer.pieces; underWay++) {
        int number = next++;
        long sentNanos = System.nanoTime();
        var unused =
            install
                .apply(to, piece(number))
                .whenCompleteAsync(
                    (response, error) -> answered(number, sentNanos, response, error),
                    replica.getThreadContext());
      }
    }

    private InstallRequest piece(int number) {
      int from = number * PIECE_BYTES;
      int end = Math.min(from + PIECE_BYTES, transfer.content.length);
      return new InstallRequest(
          replica.getTerm(),
          replica.localMemberId(),
          transfer.snapshot.index(),
          transfer.snapshot.timestamp().unixTimestamp(),
          transfer.snapshot.version(),
          number,
          Arrays.copyOfRange(transfer.content, from, end),
          number == transfer.pieces - 1);
    }

    private void answered(int number, long sentNanos, InstallResponse response, Throwable error) {
      RaftMemberContext member = member(to);
      if (outcome.isDone() || transfers.get(to) != transfer || member == null) {
        return; // the engine starts anew in each term that it leads in
      }
      if (error != null) {
        outcome.completeExceptionally(error);
      } else if (response.status() != Status.OK) {
        if (number == first) { // the follower has lost what came before
          transfer.confirmed = 0;
        }
        outcome.complete(response);
      } else if (number == transfer.pieces - 1) {
        transfers.remove(to);
        delivered.put(to, transfer.snapshot.index());
        member.setSnapshotIndex(NEEDS_NONE);
        member.setNextSnapshotIndex(0);
        outcome.complete(response);
      } else {
        transfer.confirmed = Math.max(transfer.confirmed, number + 1);
        // The engine sends no heartbeats meanwhile, and would take itself for cut off.
        member.setHeartbeatTime(System.currentTimeMillis());
        member.setResponseTime(System.currentTimeMillis());
        member.resetFailureCount();
        pace(System.nanoTime() - sentNanos);
        fill();
      }
    }

    private void pace(long roundTripNanos) {
      underWay--;
      fastestNanos = Math.min(fastestNanos, roundTripNanos);
      boolean queued = roundTripNanos - fastestNanos > replica.getHeartbeatInterval().toNanos() / 2;
      window = Math.max(1, Math.min(MOST_UNDER_WAY, window + (queued ? -1 : 1)));
    }
  }
}
