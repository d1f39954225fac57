package io.vantage.cluster.raft.atomix.storage;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import java.util.function.Function;

/**
 * A log reader that jumps to an index by opening its segment. The engine's own reader steps there
 * entry by entry, which blocks the Raft thread.
 *
 * <p>It also stops the replica if the disk fails during a read. The engine uses the readers for
 * followers in callbacks that swallow exceptions. The leader would continue with a half-closed
 * reader, and later read unmapped memory. All methods run on the Raft thread.
 */
public final class ReopeningLogReader extends RaftLogReader {
  /** For up to this many entries, stepping forward is cheaper than reopening. */
  private static final long MAX_STEPS = 200;

  private final RaftLog log;
  private final DiskGuard disk;
  private RaftLogReader reader;

  /** Creates a reader that opens the log at its end on first use. */
  public ReopeningLogReader(RaftLog log, DiskGuard disk) {
    this(log, disk, null);
  }

  /** Wraps a reader that the engine has opened. */
  public ReopeningLogReader(RaftLog log, DiskGuard disk, RaftLogReader opened) {
    super(null, null, null);
    this.log = log;
    this.disk = disk;
    this.reader = opened;
  }

  private <T> T read(Function<RaftLogReader, T> operation) {
    return disk.watch(() -> {
      if (reader == null) {
        reader = log.openReader(log.writer().getLastIndex());
      }
      return operation.apply(reader);
    });
  }

  @Override
  public void reset(long index) {
    read(current -> {
      if (index > current.getNextIndex() + MAX_STEPS) {
        current.close();
        reader = log.openReader(index - 1); // an append also needs the entry before
        reader.reset(index);
      } else {
        current.reset(index);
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
