package io.vantage.cluster.raft.engine;

import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ComposableFuture;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.raft.storage.EngineField;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Applies committed entries in order and without gaps, and passes the term of each entry to the
 * service. A long backlog, for example after a restart, goes to the apply thread in slices of a few
 * dozen entries. This keeps the Raft thread free for votes and heartbeats, and limits memory use.
 * All methods run on the Raft thread.
 */
public final class ApplyManager extends RaftServiceManager {
  private static final int ENTRIES_PER_SLICE = 64;
  private static final int MAX_PENDING = 512;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final EngineField READER = EngineField.of(RaftServiceManager.class, "reader");
  private static final EngineField LAST_ENQUEUED =
      EngineField.of(RaftServiceManager.class, "lastEnqueued");

  private final RaftReplica replica;
  private final ReplicatedService service;
  private long term = -1;
  private long lastIndex;

  /** The index just before the first entry of the log, at the last restart of applying. */
  private long before;

  /** The index up to which entries should be applied. */
  private long targetIndex;

  /** The index of the last entry that was handed to the apply thread. */
  private long handedOver;

  private boolean sliceScheduled;
  private final Map<Long, ComposableFuture<Object>> waiting = new HashMap<>();

  ApplyManager(RaftReplica replica, ThreadContext applyThread) {
    super(replica, applyThread, replica.shared.sessionThreads());
    this.replica = replica;
    this.service = replica.service;
    restartAtFirstEntry();
  }

  /**
   * Starts again at the first entry of the log. Entries that the newest snapshot covers are
   * skipped. The engine restores the snapshot when it applies the next entry.
   */
  void restartAtFirstEntry() {
    long first = replica.getLogReader().getFirstIndex();
    ((RaftLogReader) READER.get(this)).reset(first);
    before = first - 1;
    LAST_ENQUEUED.set(this, before);
    targetIndex = before;
    handedOver = before;
    lastIndex = 0;
    term = -1;
    waiting
        .values()
        .forEach(
            each -> each.completeExceptionally(new IllegalStateException("skipped by a snapshot")));
    waiting.clear();
  }

  @Override
  public <T> CompletableFuture<T> apply(Indexed<? extends RaftLogEntry> entry) {
    if (lacksEntriesBefore(entry.index())) {
      return stopBecauseOfGap(entry.index());
    }
    lastIndex = entry.index();
    replica.compactor.count(entry);
    long entryTerm = entry.entry().term();
    if (entryTerm != term) {
      term = entryTerm;
      executor().execute(() -> service.enterTerm(entryTerm));
    }
    CompletableFuture<T> applied = restoreAndApply(entry);
    replica.comparison.handedOver(entry);
    return applied;
  }

  private <T> CompletableFuture<T> restoreAndApply(Indexed<? extends RaftLogEntry> entry) {
    Snapshot before = replica.getSnapshotStore().getCurrentSnapshot();
    if (before == null || before.index() != entry.index() - 1) {
      return super.apply(entry);
    }
    executor().execute(() -> service.awaitsSnapshot = true);
    CompletableFuture<T> applied = super.apply(entry); // restores the snapshot first
    executor().execute(() -> requireRestored(before));
    return applied;
  }

  /**
   * Stops the service if the snapshot was not restored. The engine silently skips a snapshot that
   * it cannot open.
   */
  private void requireRestored(Snapshot snapshot) {
    if (!service.awaitsSnapshot) {
      return;
    }
    if (replica.getSnapshotStore().getCurrentSnapshot() == snapshot && !isEmpty(snapshot)) {
      service.stop(
          new IllegalStateException("the snapshot at " + snapshot.index() + " cannot be read"));
    }
    service.awaitsSnapshot = false;
    replica.observer.applied(replica.getLastApplied());
  }

  private static boolean isEmpty(Snapshot snapshot) {
    try (SnapshotReader reader = snapshot.openReader()) {
      return !reader.hasRemaining();
    } catch (RuntimeException e) {
      return false;
    }
  }

  /** Applies entries up to this index, except committed ones that are not in the log yet. */
  @Override
  public void applyAll(long index) {
    targetIndex = Math.max(targetIndex, Math.min(index, replica.getLogWriter().getLastIndex()));
    submitSlice();
  }

  @Override
  @SuppressWarnings("unchecked") // the caller knows the type of its result
  public <T> CompletableFuture<T> apply(long index) {
    targetIndex = Math.max(targetIndex, index);
    if (index <= handedOver) {
      return super.apply(index);
    }
    ComposableFuture<Object> result = waiting.computeIfAbsent(index, i -> new ComposableFuture<>());
    submitSlice();
    return (CompletableFuture<T>) result;
  }

  private void submitSlice() {
    if (sliceScheduled || handedOver >= targetIndex || replica.recovery.lost) {
      return;
    }
    if (pending() > MAX_PENDING) {
      sliceScheduled = true;
      replica.getThreadContext().schedule(POLL_INTERVAL, this::submitNextSlice);
      return;
    }
    long end = Math.min(targetIndex, handedOver + ENTRIES_PER_SLICE);
    while (handedOver < end) {
      handOver(++handedOver);
    }
    if (handedOver < targetIndex) {
      sliceScheduled = true;
      replica.getThreadContext().execute(this::submitNextSlice);
    }
  }

  private void submitNextSlice() {
    sliceScheduled = false;
    submitSlice();
  }

  private void handOver(long index) {
    ComposableFuture<Object> result = waiting.remove(index);
    if (result == null) {
      super.applyAll(index);
    } else {
      super.apply(index).whenComplete(result);
    }
  }

  /** Returns the number of entries handed to the apply thread but not yet applied. */
  private long pending() {
    return handedOver - Math.max(replica.getLastApplied(), before);
  }

  /** Returns the index of the last entry handed to the apply thread. */
  public long handedOver() {
    return handedOver;
  }

  /**
   * Skips the entries covered by a snapshot from the leader. The log then begins far ahead, and the
   * engine would queue one task for each index in between, perhaps millions.
   */
  void skipEntriesInSnapshot() {
    if (replica.getLogReader().getFirstIndex() > targetIndex + 1) {
      restartAtFirstEntry();
    }
  }

  private boolean lacksEntriesBefore(long index) {
    return index > lastIndex + 1 && replica.snapshotIndex() < index - 1;
  }

  private <T> CompletableFuture<T> stopBecauseOfGap(long index) {
    IllegalStateException cause =
        new IllegalStateException(
            "the log continues at entry "
                + index
                + ", but entry "
                + (lastIndex + 1)
                + " is missing");
    // Set this now, because the engine counts the entry as applied before the service is stopped.
    replica.recovery.lost = true;
    executor().execute(() -> service.stop(cause));
    return CompletableFuture.failedFuture(cause);
  }
}
