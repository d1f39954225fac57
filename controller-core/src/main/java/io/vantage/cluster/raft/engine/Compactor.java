package io.vantage.cluster.raft.engine;

import com.google.common.primitives.Longs;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.service.RaftServiceContext;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.journal.Indexed;
import io.atomix.utils.concurrent.ThreadContext;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.concurrent.Async;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A compactor that takes a snapshot every few thousand entries and at shutdown, so that a restart
 * has little to apply, and drops the log before it. It also works under load, when the engine's own
 * compaction pauses. The apply thread only captures the state; another thread writes it. All
 * methods run on the Raft thread unless noted.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(20);
  private static final long CLOSE_SECONDS = 3;

  /** A snapshot is due after this many entries, or once they fill this share of {@link #limit}. */
  private static final int ENTRIES = 4096;

  private static final double SHARE = 1.0 / 16;

  /** A shutdown waits for a snapshot if this much of one is due. */
  private static final double WORTH_WAITING = 1.0 / 4;

  /** Up to the limit, the pause after a snapshot is this many times as long as writing it took. */
  private static final int PAUSE = 20;

  /** How many times the limit the log may grow to while a follower still needs it. */
  private static final int PATIENCE = 4;

  /** A follower that has missed this many requests in a row is not waited for. */
  private static final int SILENT = 3;

  private final RaftReplica replica;
  private final Path directory;
  private final ExecutorService writer;
  private CompletableFuture<Void> taking = CompletableFuture.completedFuture(null);
  private volatile long pauseEndNanos = System.nanoTime();

  /** What has been applied since the last snapshot. */
  private long entries;

  private long bytes;

  /** The index of the newest snapshot taken here. */
  private long taken;

  /** Snapshots taken since the start. */
  public final LongAdder snapshots = new LongAdder();

  Compactor(RaftReplica replica) {
    this.replica = replica;
    this.directory = replica.shared.directory(replica.partition);
    this.writer = Async.thread("snapshots-" + replica.settings.local() + "-" + replica.partition);
  }

  /** Starts checking the log. Thread-safe. */
  public void start() {
    replica.getThreadContext().schedule(INTERVAL, INTERVAL, this::look);
  }

  /** Returns the size of a partition's log files or snapshots, in bytes. Thread-safe. */
  public static long bytes(Path directory, String suffix) {
    File[] files = directory.toFile().listFiles((parent, name) -> name.endsWith(suffix));
    // A file that was deleted meanwhile has length 0, and so has a directory that is gone.
    return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
  }

  /** Counts an entry that a restart would have to apply again. */
  void count(Indexed<?> entry) {
    if (entry.index() > replica.snapshotIndex()) {
      entries++;
      bytes += entry.size();
    }
  }

  private void look() {
    if (replica.getRole() == RaftServer.Role.INACTIVE) {
      return;
    }
    if (due() >= 1 && (System.nanoTime() - pauseEndNanos >= 0 || bytes >= limit())) {
      compactNow();
    }
    dropLog();
  }

  /** Returns how many times over a snapshot is due. */
  private double due() {
    return Math.max((double) entries / ENTRIES, bytes / (SHARE * limit()));
  }

  private long limit() {
    return Math.max(replica.settings.limits().compactBytes(), bytes(directory, ".snapshot"));
  }

  /** Takes a snapshot, unless one is in progress. */
  public void compactNow() {
    if (!taking.isDone()) {
      return;
    }
    entries = 0;
    bytes = 0;
    CompletableFuture<Void> done = new CompletableFuture<>();
    taking = done;
    replica.onApplyThread(step(done, () -> capture(done)));
  }

  /** Returns a step of a snapshot, whose failure ends the snapshot. Thread-safe. */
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

  /** Begins a snapshot as the engine's installer reads it. Runs on the apply thread. */
  private void capture(CompletableFuture<Void> done) {
    long index = replica.getLastApplied();
    RaftServiceContext service = replica.getServices().getService(ServiceType.NAME);
    if (service == null || !hasState() || replica.snapshotIndex() >= index) {
      done.complete(null);
      return;
    }
    Snapshot snapshot =
        replica.getSnapshotStore().newTemporarySnapshot(index, new WallClockTimestamp());
    SnapshotWriter out = snapshot.openWriter();
    out.writeInt(0); // becomes the length of what follows
    out.writeLong(service.serviceId().id());
    out.writeString(service.serviceType().name());
    out.writeString(service.serviceName());
    byte[] config = ServiceType.SERIALIZER.encode(new ServiceConfig());
    out.writeInt(config.length).writeBytes(config);
    Runnable state = replica.service.deferBackup(() -> service.takeSnapshot(out));
    writer.execute(step(done, () -> write(state, out, done)));
  }

  private boolean hasState() {
    return !replica.recovery.lost && replica.service.stopped == null;
  }

  /** Runs on the thread for snapshots. */
  private void write(Runnable state, SnapshotWriter out, CompletableFuture<Void> done) {
    long begin = System.nanoTime();
    state.run();
    out.buffer().writeInt(0, out.buffer().position() - Integer.BYTES);
    out.close();
    if (!writer.isShutdown()) { // else the directory may be another process's by now
      Snapshot draft = out.snapshot().persist();
      pauseEndNanos = System.nanoTime() + PAUSE * (System.nanoTime() - begin);
      replica.getThreadContext().execute(step(done, () -> finish(draft, done)));
    }
  }

  /**
   * Completes a snapshot. Waits until the entry after it is applied, since the engine would
   * otherwise restore the snapshot just written.
   */
  private void finish(Snapshot draft, CompletableFuture<Void> done) {
    if (writer.isShutdown()) {
      return;
    } else if (!hasState()) {
      draft.delete();
    } else if (replica.getLastApplied() <= draft.index() && !replica.isClosed()) {
      replica.getThreadContext().schedule(LOOK_AGAIN, step(done, () -> finish(draft, done)));
      return;
    } else {
      draft.complete();
      taken = draft.index();
      snapshots.increment();
      dropLog();
    }
    done.complete(null);
  }

  /** Drops the log before the snapshot, except what a follower that answers has yet to get. */
  private void dropLog() {
    if (!replica.getLog().isCompactable(taken)) {
      return;
    }
    long index = taken;
    List<RaftLogReader> readers = new ArrayList<>(List.of(replica.getLogReader()));
    if (replica.getRole() == RaftServer.Role.LEADER) {
      boolean patient = bytes(directory, ".log") < PATIENCE * limit();
      for (RaftMemberContext member : replica.getCluster().getRemoteMemberStates()) {
        readers.add(member.getLogReader());
        if (patient && member.getFailureCount() < SILENT) {
          index =
              Longs.min(index, member.getMatchIndex(), member.getLogReader().getNextIndex() - 1);
        }
      }
    }
    compact(replica.getLog(), index, readers);
  }

  /**
   * Takes a last snapshot, if that saves the next start some work.
   *
   * @return completes on the Raft thread within a few seconds; no file is touched afterwards
   */
  CompletableFuture<Void> close() {
    ThreadContext raft = replica.getThreadContext();
    return taking
        .thenComposeAsync(
            earlier -> {
              if (!writer.isShutdown() && due() >= WORTH_WAITING) {
                compactNow();
              }
              return taking;
            },
            raft)
        .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
        .whenCompleteAsync((last, error) -> writer.shutdownNow(), raft);
  }

  /**
   * Drops the segments before the one that contains the index. The engine leaves a reader that has
   * reached the end of a segment in that segment; {@code hasNext} moves it on.
   */
  public static void compact(RaftLog log, long index, List<RaftLogReader> readers) {
    for (RaftLogReader reader : readers) {
      var unused = reader.hasNext();
    }
    log.compact(index);
  }
}
