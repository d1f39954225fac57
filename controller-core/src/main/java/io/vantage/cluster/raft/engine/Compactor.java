package io.vantage.cluster.raft.engine;

import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.service.RaftServiceContext;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.buffer.Buffer;
import io.atomix.utils.time.WallClockTimestamp;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A compactor that replaces a partition's log with a new snapshot once the log exceeds both a limit
 * and the size of the last snapshot. It also works under load, when the engine's own compaction
 * pauses. It decides on the Raft thread and writes on the apply thread.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

  /** How many times longer than usual the log may become while a follower still needs it. */
  private static final int PATIENCE = 4;

  private final RaftReplica replica;
  private boolean busy;

  /** Snapshots taken since the start. */
  public final LongAdder snapshots = new LongAdder();

  Compactor(RaftReplica replica) {
    this.replica = replica;
  }

  /** Starts checking the size of the log. Thread-safe. */
  public void start() {
    replica.getThreadContext().schedule(INTERVAL, INTERVAL, this::compactIfLong);
  }

  /** Returns the size of a partition's log files or snapshots, in bytes. Thread-safe. */
  public static long bytes(Path directory, String suffix) {
    File[] files = directory.toFile().listFiles((parent, name) -> name.endsWith(suffix));
    return Arrays.stream(files).mapToLong(File::length).sum(); // 0 for one deleted meanwhile
  }

  private void compactIfLong() {
    long applied = replica.getLastApplied();
    if (replica.getRole() != RaftServer.Role.INACTIVE && replica.getLog().isCompactable(applied)) {
      Path directory = replica.shared.directory(replica.partition);
      long limit =
          Math.max(replica.settings.limits().compactBytes(), bytes(directory, ".snapshot"));
      if (bytes(directory, ".log") >= (isNeeded(applied) ? PATIENCE * limit : limit)) {
        compactNow();
      }
    }
  }

  /** Takes a snapshot, unless one is in progress. */
  public void compactNow() {
    if (!busy) {
      busy = true;
      onApplyThread(this::write);
    }
  }

  /**
   * Returns whether a follower that answers is still receiving a snapshot, or entries that would be
   * dropped. It would have to start over, and under steady load might never catch up.
   */
  private boolean isNeeded(long applied) {
    long kept = replica.getLog().getCompactableIndex(applied);
    return replica.getRole() == RaftServer.Role.LEADER
        && replica.getCluster().getRemoteMemberStates().stream()
            .filter(member -> member.getFailureCount() == 0)
            .anyMatch(
                member ->
                    member.getNextSnapshotIndex() > 0
                        || member.getLogReader().getNextIndex() < kept);
  }

  private void onApplyThread(Runnable task) {
    replica.onApplyThread(
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            replica.disk.check(e);
            LOG.error("{}: cannot take a snapshot", replica.partition, e);
            release();
          }
        });
  }

  private void release() {
    replica.getThreadContext().execute(() -> busy = false);
  }

  /** Writes all services as the engine's installer reads them. Runs on the apply thread. */
  private void write() {
    long index = replica.getLastApplied();
    if (replica.recovery.lost || replica.snapshotIndex() >= index) {
      release();
      return;
    }
    Snapshot snapshot =
        replica.getSnapshotStore().newTemporarySnapshot(index, new WallClockTimestamp());
    try (SnapshotWriter writer = snapshot.openWriter()) {
      for (RaftServiceContext service : replica.getServices()) {
        write(service, writer);
      }
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
    finish(snapshot.persist());
  }

  private static void write(RaftServiceContext service, SnapshotWriter writer) {
    Buffer buffer = writer.buffer();
    int start = buffer.position();
    writer.writeInt(0);
    writer.writeLong(service.serviceId().id());
    writer.writeString(service.serviceType().name());
    writer.writeString(service.serviceName());
    byte[] config = ServiceType.SERIALIZER.encode(new ServiceConfig());
    writer.writeInt(config.length).writeBytes(config);
    service.takeSnapshot(writer);
    buffer.writeInt(start, buffer.position() - start - Integer.BYTES);
  }

  /**
   * Drops the log before the snapshot. Waits until the entry after it is applied, since the engine
   * would otherwise restore the snapshot just written. Runs on the apply thread.
   */
  private void finish(Snapshot snapshot) {
    if (replica.isClosed()) {
      return;
    }
    if (replica.getLastApplied() <= snapshot.index()) {
      replica
          .getServiceManager()
          .executor()
          .schedule(LOOK_AGAIN, () -> onApplyThread(() -> finish(snapshot)));
      return;
    }
    snapshot.complete();
    snapshots.increment();
    release();
    replica.getThreadContext().execute(() -> compactTo(snapshot.index()));
  }

  private void compactTo(long index) {
    if (replica.isClosed()) {
      return;
    }
    List<RaftLogReader> readers = new ArrayList<>(List.of(replica.getLogReader()));
    if (replica.getRole() == RaftServer.Role.LEADER) {
      replica.getCluster().getRemoteMemberStates().forEach(m -> readers.add(m.getLogReader()));
    }
    compact(replica.getLog(), index, readers);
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
