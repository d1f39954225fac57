package io.vantage.cluster.raft.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Sends the leader's snapshot to followers that need entries from before the start of its log. It
 * uses the engine's messages, but replaces the engine's logic. The engine would send every new
 * snapshot to every follower that lags at all, one chunk per round trip. It would also start over
 * after each lost chunk and each new snapshot. All methods run on the Raft thread.
 */
final class SnapshotSender {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final int MAX_WINDOW = 32;

  /**
   * The snapshot index that makes the engine believe that a follower needs no snapshot. With the
   * index 0, the engine sends a snapshot.
   */
  private static final long NO_SNAPSHOT_NEEDED = Long.MAX_VALUE;

  private final RaftReplica replica;
  private final BiFunction<MemberId, InstallRequest, CompletableFuture<InstallResponse>> install;
  private final Map<MemberId, Transfer> transfers = new HashMap<>();

  /** The index of the snapshot that each follower has received in this term. */
  private final Map<MemberId, Long> deliveredSnapshotIndex = new HashMap<>();

  SnapshotSender(
      RaftReplica replica,
      BiFunction<MemberId, InstallRequest, CompletableFuture<InstallResponse>> install) {
    this.replica = replica;
    this.install = install;
  }

  /** Resets all state when this replica becomes the leader. */
  void begin() {
    end();
    replica
        .getCluster()
        .getRemoteMemberStates()
        .forEach(each -> each.setSnapshotIndex(NO_SNAPSHOT_NEEDED));
  }

  void end() {
    transfers.clear();
    deliveredSnapshotIndex.clear();
  }

  /**
   * Checks the response to an append. A follower whose log ends before ours starts needs the
   * snapshot.
   */
  void onAppendResponse(MemberId from, AppendResponse response) {
    boolean refused = response.status() == Status.OK && !response.succeeded();
    if (refused && member(from) != null && response.lastLogIndex() < firstIndex()) {
      deliveredSnapshotIndex.remove(from);
      member(from).setSnapshotIndex(0);
    }
  }

  /**
   * Returns whether the follower needs the snapshot before this append, and cancels the append if
   * so. An append without a previous entry resets the follower's log, so the follower must have a
   * snapshot of all earlier entries.
   */
  boolean cancelIfSnapshotIsNeeded(MemberId to, AppendRequest append) {
    long previousIndex = append.prevLogIndex();
    if (append.prevLogTerm() != 0
        || append.entries().isEmpty()
        || deliveredSnapshotIndex.getOrDefault(to, 0L) >= previousIndex
        || replica.snapshotIndex() < previousIndex) {
      return false;
    }
    member(to).completeAppend();
    member(to).getLogReader().reset(previousIndex + 1);
    member(to).setSnapshotIndex(0);
    return true;
  }

  /**
   * Sends a snapshot. An interrupted snapshot transfer is resumed if the log still has the entries
   * after its snapshot.
   *
   * @return for the engine, the response to the last chunk or the first failure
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
    attempt.fillWindow();
    return attempt.outcome;
  }

  private long firstIndex() {
    return replica.getLogReader().getFirstIndex();
  }

  /** Returns the engine's state of a follower, or null if it is no longer a member. */
  private RaftMemberContext member(MemberId id) {
    return replica.getCluster().getMemberState(id);
  }

  /**
   * A snapshot that is being sent. It is kept in memory, because the next snapshot deletes its
   * file.
   */
  private static final class Transfer {
    private final Snapshot snapshot;
    private final byte[] content;
    private final int chunks;

    /** The number of chunks that the follower has confirmed. */
    private int confirmedChunks;

    Transfer(Snapshot snapshot) {
      this.snapshot = snapshot;
      content = SnapshotFiles.content(snapshot);
      chunks = Math.max(1, (content.length + CHUNK_BYTES - 1) / CHUNK_BYTES);
    }
  }

  /**
   * Sends chunks until one fails. The window of chunks in flight starts at one and grows with each
   * response. It shrinks when chunks queue up on the link, because heartbeats would wait behind
   * them.
   */
  private final class Attempt {
    private final CompletableFuture<InstallResponse> outcome = new CompletableFuture<>();
    private final MemberId to;
    private final Transfer transfer;
    private final int first;
    private int nextChunk;
    private int inFlight;
    private int window = 1;
    private long fastestNanos = Long.MAX_VALUE;

    Attempt(MemberId to, Transfer transfer) {
      this.to = to;
      this.transfer = transfer;
      first = transfer.confirmedChunks;
      nextChunk = first;
    }

    void fillWindow() {
      for (; inFlight < window && nextChunk < transfer.chunks; inFlight++) {
        int number = nextChunk++;
        long sentNanos = System.nanoTime();
        var _ =
            install
                .apply(to, chunk(number))
                .whenCompleteAsync(
                    (response, error) -> onResponse(number, sentNanos, response, error),
                    replica.getThreadContext());
      }
    }

    private InstallRequest chunk(int number) {
      int from = number * CHUNK_BYTES;
      int end = Math.min(from + CHUNK_BYTES, transfer.content.length);
      return new InstallRequest(
          replica.getTerm(),
          replica.localMemberId(),
          transfer.snapshot.index(),
          transfer.snapshot.timestamp().unixTimestamp(),
          transfer.snapshot.version(),
          number,
          Arrays.copyOfRange(transfer.content, from, end),
          number == transfer.chunks - 1);
    }

    private void onResponse(int number, long sentNanos, InstallResponse response, Throwable error) {
      RaftMemberContext member = member(to);
      if (outcome.isDone() || transfers.get(to) != transfer || member == null) {
        return; // the engine starts over in each term
      }
      if (error != null) {
        outcome.completeExceptionally(error);
      } else if (response.status() != Status.OK) {
        if (number == first) {
          // The follower has lost the earlier chunks.
          transfer.confirmedChunks = 0;
        }
        outcome.complete(response);
      } else if (number == transfer.chunks - 1) {
        transfers.remove(to);
        deliveredSnapshotIndex.put(to, transfer.snapshot.index());
        member.setSnapshotIndex(NO_SNAPSHOT_NEEDED);
        member.setNextSnapshotIndex(0);
        outcome.complete(response);
      } else {
        transfer.confirmedChunks = Math.max(transfer.confirmedChunks, number + 1);
        replica.maintenance.followers.onResponse(to);
        member.resetFailureCount();
        adjustWindow(System.nanoTime() - sentNanos);
        fillWindow();
      }
    }

    private void adjustWindow(long roundTripNanos) {
      inFlight--;
      fastestNanos = Math.min(fastestNanos, roundTripNanos);
      boolean linkIsCongested =
          roundTripNanos - fastestNanos > replica.getHeartbeatInterval().toNanos() / 2;
      window = Math.max(1, Math.min(MAX_WINDOW, window + (linkIsCongested ? -1 : 1)));
    }
  }
}
