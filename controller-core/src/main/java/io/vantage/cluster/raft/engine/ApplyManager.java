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
 * A service manager that applies committed entries in order and without gaps, and tells the service
 * the term of each entry. It hands a long backlog, as after a restart, to the apply thread in
 * slices, so that votes and heartbeats are not delayed on the Raft thread and memory stays bounded.
 * All methods run on the Raft thread.
 */
public final class ApplyManager extends RaftServiceManager {
  private static final int SLICE = 64;
  private static final int MAX_UNDER_WAY = 512;
  private static final Duration LOOK_AGAIN = Duration.ofMillis(1);
  private static final EngineField READER = EngineField.of(RaftServiceManager.class, "reader");
  private static final EngineField LAST_ENQUEUED =
      EngineField.of(RaftServiceManager.class, "lastEnqueued");

  private final RaftReplica replica;
  private final ReplicatedService service;
  private long term = -1;
  private long lastIndex;
  private long before;
  private long wanted;
  private long handedOver;
  private boolean feeding;
  private final Map<Long, ComposableFuture<Object>> waiting = new HashMap<>();

  ApplyManager(RaftReplica replica, ThreadContext applyThread) {
    super(replica, applyThread, replica.shared.sessionThreads());
    this.replica = replica;
    this.service = replica.service;
    restartAtFirstEntry();
  }

  /**
   * Restarts with the first entry of the log. Entries covered by the newest snapshot are skipped;
   * the entry after them restores the state.
   */
  void restartAtFirstEntry() {
    long first = replica.getLogReader().getFirstIndex();
    ((RaftLogReader) READER.get(this)).reset(first);
    before = first - 1;
    LAST_ENQUEUED.set(this, before);
    wanted = before;
    handedOver = before;
    lastIndex = 0;
    term = -1;
    waiting
        .values()
        .forEach(each -> each.completeExceptionally(new IllegalStateException("passed over")));
    waiting.clear();
  }

  @Override
  public <T> CompletableFuture<T> apply(Indexed<? extends RaftLogEntry> entry) {
    if (lacksEntriesBefore(entry.index())) {
      return refuse(entry.index());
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
    executor().execute(service::takeRestored);
    CompletableFuture<T> applied = super.apply(entry); // restores the snapshot first
    executor().execute(() -> requireRestored(before));
    return applied;
  }

  /** The engine would go on without the snapshot if it cannot be opened. */
  private void requireRestored(Snapshot snapshot) {
    if (!service.takeRestored()
        && replica.getSnapshotStore().getCurrentSnapshot() == snapshot
        && !isEmpty(snapshot)) {
      service.stop(
          new IllegalStateException("the snapshot at " + snapshot.index() + " cannot be read"));
    }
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
    wanted = Math.max(wanted, Math.min(index, replica.getLogWriter().getLastIndex()));
    feed();
  }

  @Override
  @SuppressWarnings("unchecked") // the caller knows the type of its result
  public <T> CompletableFuture<T> apply(long index) {
    wanted = Math.max(wanted, index);
    if (index <= handedOver) {
      return super.apply(index);
    }
    ComposableFuture<Object> answer = waiting.computeIfAbsent(index, i -> new ComposableFuture<>());
    feed();
    return (CompletableFuture<T>) answer;
  }

  private void feed() {
    if (feeding || handedOver >= wanted || replica.recovery.lost) {
      return;
    }
    if (underWay() > MAX_UNDER_WAY) {
      feeding = true;
      replica.getThreadContext().schedule(LOOK_AGAIN, this::feedOn);
      return;
    }
    long end = Math.min(wanted, handedOver + SLICE);
    while (handedOver < end) {
      handOver(++handedOver);
    }
    if (handedOver < wanted) {
      feeding = true;
      replica.getThreadContext().execute(this::feedOn);
    }
  }

  private void feedOn() {
    feeding = false;
    feed();
  }

  private void handOver(long index) {
    ComposableFuture<Object> answer = waiting.remove(index);
    if (answer == null) {
      super.applyAll(index);
    } else {
      super.apply(index).whenComplete(answer);
    }
  }

  /** Returns the number of entries handed to the apply thread but not yet applied. */
  private long underWay() {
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
  void skipWhatTheSnapshotHolds() {
    if (replica.getLogReader().getFirstIndex() > wanted + 1) {
      restartAtFirstEntry();
    }
  }

  private boolean lacksEntriesBefore(long index) {
    return index > lastIndex + 1 && replica.snapshotIndex() < index - 1;
  }

  private <T> CompletableFuture<T> refuse(long index) {
    IllegalStateException cause =
        new IllegalStateException(
            "the log goes on with " + index + " where " + (lastIndex + 1) + " is missing");
    // At once: the engine counts the entry as applied before the service learns of its end.
    replica.recovery.lost = true;
    executor().execute(() -> service.stop(cause));
    return CompletableFuture.failedFuture(cause);
  }
}
