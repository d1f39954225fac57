package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.raft.atomix.Batch.Response;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Applies committed entries and snapshots, in order and without gaps. A long backlog, for example
 * after a restart, goes to the apply thread in slices of a few dozen entries. This keeps the Raft
 * thread free for votes and heartbeats, and limits memory use. All methods run on the Raft thread
 * unless noted.
 */
public final class ApplyManager extends RaftServiceManager {
  private static final int ENTRIES_PER_SLICE = 64;
  private static final int MAX_PENDING = 512;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final EngineField READER = EngineField.of(RaftServiceManager.class, "reader");

  private final RaftReplica replica;
  private final ReplicatedService service;

  /**
   * Reads the entries that the apply thread has not received yet. It does not stop at the commit
   * index, although the engine opens it in the mode for that.
   */
  private final RaftLogReader reader;

  /** The number of entries that wait for the apply thread. */
  private final AtomicInteger pending = new AtomicInteger();

  /** The proposers that wait for entries of this leader, by index. */
  private final Map<Long, Waiter> waiters = new HashMap<>();

  private long handedOver;
  private boolean sliceScheduled;

  private record Waiter(long term, CompletableFuture<Response> response) {}

  ApplyManager(RaftReplica replica, ThreadContext applyThread) {
    super(replica, applyThread, RaftReplica.NO_SESSIONS);
    this.replica = replica;
    this.service = replica.service;
    this.reader = (RaftLogReader) READER.get(this);
    restartAtFirstEntry();
  }

  /**
   * Starts again at the first entry of the log. Entries that the newest snapshot covers are
   * skipped.
   */
  void restartAtFirstEntry() {
    handedOver = replica.getLogReader().getFirstIndex() - 1;
    reader.reset(handedOver + 1);
  }

  /** Returns the future response to an entry that this leader has just appended. */
  CompletableFuture<Response> responseTo(long index, long term) {
    Waiter waiter = new Waiter(term, new CompletableFuture<>());
    waiters.put(index, waiter);
    return waiter.response;
  }

  /**
   * Tells the waiting proposers to ask the next leader, which may or may not have their entries.
   */
  void endLeadership() {
    waiters.values().forEach(waiter -> waiter.response.complete(new Response.Retry()));
    waiters.clear();
  }

  /** Hands the committed entries to the apply thread. */
  void applyCommitted() {
    if (sliceScheduled || replica.recovery.lost || replica.isClosed()) {
      return;
    }
    if (pending.get() > MAX_PENDING) {
      continueAfter(POLL_INTERVAL);
      return;
    }
    List<Runnable> slice = new ArrayList<>();
    while (slice.size() < ENTRIES_PER_SLICE
        && reader.getNextIndex() <= replica.getCommitIndex()
        && reader.hasNext()) {
      slice.add(handOver(reader.next()));
    }
    pending.addAndGet(slice.size());
    executor().execute(() -> slice.forEach(Runnable::run));
    if (slice.size() == ENTRIES_PER_SLICE) {
      continueAfter(Duration.ZERO);
    }
  }

  private void continueAfter(Duration delay) {
    sliceScheduled = true;
    replica
        .getThreadContext()
        .schedule(
            delay,
            () -> {
              sliceScheduled = false;
              applyCommitted();
            });
  }

  private Runnable handOver(Indexed<RaftLogEntry> entry) {
    handedOver = entry.index();
    replica.compactor.count(entry);
    Waiter waiter = waiters.remove(entry.index());
    return () -> {
      Response response = applyOrStop(entry);
      pending.decrementAndGet();
      replica.setLastApplied(entry.index());
      if (waiter != null) {
        waiter.response.complete(
            waiter.term == entry.entry().term() ? response : new Response.Retry());
      }
    };
  }

  /** Brings the state up to an entry, or stops the service. Runs on the apply thread. */
  public Response applyOrStop(Indexed<? extends RaftLogEntry> entry) {
    try {
      if (service.stopped == null) {
        restoreNewerSnapshot();
        if (entry.index() > service.stateIndex) {
          return applyNext(entry);
        }
      }
    } catch (RuntimeException | Error e) {
      service.stop(e);
    }
    return new Response.Retry();
  }

  private Response applyNext(Indexed<? extends RaftLogEntry> entry) {
    long index = entry.index();
    checkState(
        index == service.stateIndex + 1,
        "the log continues at entry %s, but entry %s is missing",
        index,
        service.stateIndex + 1);
    Response response =
        entry.entry() instanceof LogEntries.BatchEntry full
            ? applyBatch(index, full)
            : new Response.Retry();
    service.stateIndex = index;
    return response;
  }

  private Response applyBatch(long index, LogEntries.BatchEntry entry) {
    Optional<Batch> batch = service.read(index, entry);
    if (batch.isPresent() && !batch.get().isMarker()) {
      return service.apply(index, entry.term(), batch.get());
    }
    batch.ifPresent(marker -> replica.comparison.capture(index, marker.sequence()));
    return new Response.Retry();
  }

  private void restoreNewerSnapshot() {
    while (replica.snapshotIndex() > service.stateIndex) {
      Snapshot snapshot = replica.getSnapshotStore().getCurrentSnapshot();
      byte[] content;
      try {
        content = SnapshotFiles.content(snapshot);
      } catch (RuntimeException e) {
        if (replica.snapshotIndex() > snapshot.index()) {
          continue; // A newer snapshot has just replaced the file.
        }
        throw new IllegalStateException(
            "the snapshot at " + snapshot.index() + " cannot be read", e);
      }
      service.restore(content);
      service.stateIndex = snapshot.index();
    }
  }

  /** Returns the index of the last entry handed to the apply thread. */
  public long handedOver() {
    return handedOver;
  }

  /**
   * Does nothing, because {@link RaftReplica#setCommitIndex} has handed the entries over already.
   */
  @Override
  public void applyAll(long index) {}

  /** Does nothing, like {@link #applyAll}. The engine ignores the result. */
  @Override
  public <T> CompletableFuture<T> apply(long index) {
    return completedFuture(null);
  }
}
