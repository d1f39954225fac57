package io.vantage.cluster.raft.atomix;

import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Repeater;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots and deletes the log entries that they cover. A snapshot is taken every few
 * thousand entries and at shutdown, so that a restart has little to replay. Unlike the engine's own
 * compaction, this also works under load.
 *
 * <p>The apply thread only captures the state, and another thread writes it. All methods run on the
 * Raft thread unless noted.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final long CLOSE_SECONDS = 3;

  /**
   * A snapshot is due after this many entries, or once the entries fill {@link #SHARE_OF_LIMIT} of
   * {@link #logSizeLimit}.
   */
  private static final int ENTRIES_PER_SNAPSHOT = 4096;

  private static final double SHARE_OF_LIMIT = 1.0 / 16;

  /** A shutdown takes a snapshot if {@link #progress} has reached this value. */
  private static final double SHUTDOWN_THRESHOLD = 1.0 / 4;

  /**
   * Limits the time spent on snapshots. While the log is below its size limit, the pause after a
   * snapshot is the time for writing the snapshot, multiplied by this factor.
   */
  private static final int PAUSE_FACTOR = 20;

  /**
   * The size that the log may reach while a follower still needs its entries, as a multiple of the
   * normal size limit.
   */
  private static final int MAX_RETENTION_FACTOR = 4;

  /** Entries are not kept for a follower that has missed this many requests in a row. */
  private static final int MAX_MISSED_REQUESTS = 3;

  private final RaftReplica replica;
  private final Path directory;
  private final ExecutorService writer;
  private final Repeater checks;
  private CompletableFuture<Void> inProgress = CompletableFuture.completedFuture(null);
  private volatile long pauseEndNanos = System.nanoTime();

  /** The number of entries applied since the last snapshot. */
  private long entriesSinceSnapshot;

  /** The size of those entries. */
  private long bytesSinceSnapshot;

  /** The index of the newest snapshot that this replica took itself. */
  private long ownSnapshotIndex;

  private boolean isDeletionPaused;

  /** The number of snapshots taken since the start. */
  public final LongAdder snapshots = new LongAdder();

  Compactor(RaftReplica replica) {
    this.replica = replica;
    this.directory = replica.shared.directory(replica.partition);
    this.checks =
        new Repeater(task -> replica.getThreadContext().schedule(INTERVAL, task), this::check);
    this.writer = Async.thread("snapshots-" + replica.settings.local() + "-" + replica.partition);
  }

  /** Returns the size of a partition's log files or snapshots, in bytes. Thread-safe. */
  public static long bytes(Path directory, String suffix) {
    File[] files = directory.toFile().listFiles((parent, name) -> name.endsWith(suffix));
    // Files and the directory may be deleted concurrently. They then count as 0 bytes.
    return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
  }

  /** Counts an entry that a restart would have to apply again. */
  void count(Indexed<?> entry) {
    if (entry.index() > replica.snapshotIndex()) {
      entriesSinceSnapshot++;
      bytesSinceSnapshot += entry.size();
      checks.wake();
    }
  }

  /** Takes a snapshot and drops the log. Returns whether either of them still has to wait. */
  private boolean check() {
    if (replica.isRetired()) {
      return false;
    }
    if (progress() >= 1
        && (System.nanoTime() - pauseEndNanos >= 0 || bytesSinceSnapshot >= logSizeLimit())) {
      compactNow();
    }
    dropLog();
    return progress() >= 1 || replica.getLog().isCompactable(ownSnapshotIndex);
  }

  /** Returns the progress towards the next snapshot. At 1 or more, a snapshot is due. */
  private double progress() {
    return Math.max(
        (double) entriesSinceSnapshot / ENTRIES_PER_SNAPSHOT,
        bytesSinceSnapshot / (SHARE_OF_LIMIT * logSizeLimit()));
  }

  /**
   * Returns the size limit of the log: the configured size, or the size of the snapshot if that is
   * larger.
   */
  private long logSizeLimit() {
    return Math.max(replica.settings.limits().compactBytes(), bytes(directory, ".snapshot"));
  }

  /** Takes a snapshot, unless one is in progress. */
  public void compactNow() {
    if (!inProgress.isDone()) {
      return;
    }
    entriesSinceSnapshot = 0;
    bytesSinceSnapshot = 0;
    CompletableFuture<Void> done = new CompletableFuture<>();
    inProgress = done;
    replica.onApplyThread(step(done, () -> capture(done)));
  }

  /** Wraps one step of taking a snapshot, so that a failure aborts the snapshot. Thread-safe. */
  private Runnable step(CompletableFuture<Void> done, Runnable work) {
    return () -> {
      try {
        work.run();
      } catch (RuntimeException | Error e) {
        if (!writer.isShutdown()) {
          replica.disk.check(e);
          LOG.error("{}: cannot take a snapshot", replica.partition, e);
        }
        done.complete(null);
      }
    };
  }

  /** Captures the state. Runs on the apply thread. */
  private void capture(CompletableFuture<Void> done) {
    long index = replica.service.stateIndex;
    if (!hasState() || replica.snapshotIndex() >= index) {
      done.complete(null);
      return;
    }
    Supplier<byte[]> state = replica.service.capture();
    writer.execute(step(done, () -> write(state, index, done)));
  }

  private boolean hasState() {
    return !replica.recovery.lost && replica.service.stopped == null;
  }

  /** Writes the captured state to a draft file. Runs on the snapshot thread. */
  private void write(Supplier<byte[]> state, long index, CompletableFuture<Void> done) {
    long begin = System.nanoTime();
    Snapshot snapshot =
        replica.getSnapshotStore().newTemporarySnapshot(index, new WallClockTimestamp());
    try (SnapshotWriter out = snapshot.openWriter()) {
      out.write(state.get());
    }
    if (!writer.isShutdown()) {
      // After a shutdown, another process may own the directory.
      Snapshot draft = snapshot.persist();
      pauseEndNanos = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - begin);
      replica.getThreadContext().execute(step(done, () -> finish(draft, done)));
    }
  }

  private void finish(Snapshot draft, CompletableFuture<Void> done) {
    if (writer.isShutdown()) {
      return;
    } else if (!hasState()) {
      draft.delete();
    } else {
      draft.complete();
      ownSnapshotIndex = draft.index();
      snapshots.increment();
      dropLog();
      checks.wake();
    }
    done.complete(null);
  }

  /**
   * Deletes the log before the snapshot, but keeps entries that a responsive follower still needs.
   */
  private void dropLog() {
    if (isDeletionPaused
        || writer.isShutdown()
        || !replica.getLog().isCompactable(ownSnapshotIndex)) {
      return;
    }
    long index = ownSnapshotIndex;
    List<RaftLogReader> readers = new ArrayList<>(List.of(replica.getLogReader()));
    if (replica.getRole() == RaftServer.Role.LEADER) {
      boolean mayRetain = bytes(directory, ".log") < MAX_RETENTION_FACTOR * logSizeLimit();
      for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
        readers.add(member.getLogReader());
        if (mayRetain && member.getFailureCount() < MAX_MISSED_REQUESTS) {
          index =
              Longs.min(index, member.getMatchIndex(), member.getLogReader().getNextIndex() - 1);
        }
      }
    }
    deleteFilesBefore(index, readers);
  }

  /**
   * Deletes the oldest files first, and pauses if that takes long. The engine flushes each file
   * before it deletes it, so a slow disk would keep this replica silent for many seconds.
   */
  private void deleteFilesBefore(long index, List<RaftLogReader> readers) {
    RaftLog log = replica.getLog();
    Deque<Long> fileStarts = new ArrayDeque<>();
    for (long at = index; log.isCompactable(at); at = fileStarts.getFirst() - 1) {
      fileStarts.addFirst(log.getCompactableIndex(at));
    }
    Duration slice = replica.getHeartbeatInterval();
    long begin = System.nanoTime();
    while (!fileStarts.isEmpty() && System.nanoTime() - begin < slice.toNanos()) {
      compact(log, fileStarts.removeFirst(), readers);
    }
    isDeletionPaused = !fileStarts.isEmpty();
    if (isDeletionPaused) {
      replica.getThreadContext().schedule(slice, this::resumeDeletion);
    }
  }

  private void resumeDeletion() {
    isDeletionPaused = false;
    dropLog();
  }

  /**
   * Takes a last snapshot, if that saves the next start some work.
   *
   * @return a future that completes on the Raft thread within a few seconds. No file is accessed
   *     after that
   */
  CompletableFuture<Void> close() {
    ThreadContext raft = replica.getThreadContext();
    return inProgress
        .thenComposeAsync(
            earlier -> {
              if (!writer.isShutdown() && progress() >= SHUTDOWN_THRESHOLD) {
                compactNow();
              }
              return inProgress;
            },
            raft)
        .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
        .whenCompleteAsync((last, error) -> writer.shutdownNow(), raft);
  }

  /**
   * Deletes the segments before the one that contains the index. A reader at the end of a segment
   * still uses that segment, so this first calls {@code hasNext} to move each reader on.
   */
  public static void compact(RaftLog log, long index, List<RaftLogReader> readers) {
    for (RaftLogReader reader : readers) {
      var _ = reader.hasNext();
    }
    log.compact(index);
  }
}
