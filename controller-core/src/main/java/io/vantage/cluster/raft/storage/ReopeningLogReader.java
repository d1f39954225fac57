package io.vantage.cluster.raft.storage;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import java.util.function.Function;

/**
 * A log reader that jumps to an index by opening its segment. The engine's own reader walks there
 * entry by entry, on the Raft thread.
 *
 * <p>It ends the replica when the disk fails under it. The engine uses the readers of followers in
 * callbacks, where the failure would vanish: the leader would go on with a reader that is half
 * closed, and later read memory that is no longer mapped. All methods run on the Raft thread.
 */
public final class ReopeningLogReader extends RaftLogReader {
  /** Up to this many entries, walking is cheaper. */
  private static final long WALK = 200;

  private final RaftLog log;
  private final DiskGuard disk;
  private RaftLogReader reader;

  /** Opens the log at its end when needed. */
  public ReopeningLogReader(RaftLog log, DiskGuard disk) {
    this(log, disk, null);
  }

  /** Continues with a reader that the engine has opened. */
  public ReopeningLogReader(RaftLog log, DiskGuard disk, RaftLogReader opened) {
    super(null, null, null);
    this.log = log;
    this.disk = disk;
    this.reader = opened;
  }

  private <T> T read(Function<RaftLogReader, T> what) {
    return disk.watch(
        () -> {
          if (reader == null) {
            reader = log.openReader(log.writer().getLastIndex());
          }
          return what.apply(reader);
        });
  }

  @Override
  public void reset(long index) {
    read(
        now -> {
          if (index > now.getNextIndex() + WALK) {
            now.close();
            reader = log.openReader(index - 1); // an append also needs the entry before
            reader.reset(index);
          } else {
            now.reset(index);
          }
          return index;
        });
  }

  @Override
  public long getFirstIndex() {
    return read(RaftLogReader::getFirstIndex);
  }

  @Override
  public long getCurrentIndex() {
    return read(RaftLogReader::getCurrentIndex);
  }

  @Override
  public Indexed<RaftLogEntry> getCurrentEntry() {
    return read(RaftLogReader::getCurrentEntry);
  }

  @Override
  public long getNextIndex() {
    return read(RaftLogReader::getNextIndex);
  }

  @Override
  public boolean hasNext() {
    return read(RaftLogReader::hasNext);
  }

  @Override
  public Indexed<RaftLogEntry> next() {
    return read(RaftLogReader::next);
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
