package io.vantage.cluster.raft.storage;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.DelegatingJournalWriter;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.storage.journal.SegmentedJournalReader;
import io.atomix.storage.journal.SegmentedJournalWriter;
import java.nio.ByteBuffer;
import java.util.Collection;

/**
 * A log writer that erases the entries it truncates. The engine's own only marks the new end of the
 * log and leaves the old entries behind it. If a later entry ends where an old one begins, readers
 * take the old one for the next, though it was never committed: the replica applies it or gets
 * stuck. After a restart, it would be part of the log. All methods run on the Raft thread.
 */
public final class WipingLogWriter extends RaftLogWriter {
  private static final EngineField DELEGATE =
      EngineField.of(DelegatingJournalWriter.class, "delegate");
  private static final EngineField SEGMENT =
      EngineField.of(SegmentedJournalWriter.class, "currentWriter");
  private static final EngineField JOURNAL =
      EngineField.of(SegmentedJournalWriter.class, "journal");
  private static final EngineField COMMITTED =
      EngineField.of(SegmentedJournal.class, "commitIndex");
  private static final EngineField READERS = EngineField.of(SegmentedJournal.class, "readers");

  private static final byte[] ZEROES = new byte[4096];

  private final SegmentedJournalWriter<RaftLogEntry> journal;
  private final DiskGuard disk;
  private Object segment;

  /** Wraps the writer of the log, which remains usable. */
  @SuppressWarnings("unchecked") // declared so by the engine
  public WipingLogWriter(RaftLog log, DiskGuard disk) {
    this((SegmentedJournalWriter<RaftLogEntry>) DELEGATE.get(log.writer()), log, disk);
  }

  private WipingLogWriter(
      SegmentedJournalWriter<RaftLogEntry> journal, RaftLog log, DiskGuard disk) {
    super(journal, log);
    this.journal = journal;
    this.disk = disk;
    disk.watch(this::preallocate);
  }

  @Override
  public <T extends RaftLogEntry> Indexed<T> append(T entry) {
    return disk.watch(
        () -> {
          Indexed<T> appended = super.append(entry);
          preallocate();
          return appended;
        });
  }

  @Override
  public void append(Indexed<RaftLogEntry> entry) {
    disk.watch(
        () -> {
          super.append(entry);
          preallocate();
        });
  }

  /**
   * Fills a new segment with zeros to allocate its disk space. The engine's files are sparse; if
   * the disk were full when an entry reaches a hole, there would be no memory behind it.
   */
  private void preallocate() {
    if (segment != SEGMENT.get(journal)) {
      segment = SEGMENT.get(journal);
      wipe();
    }
  }

  @Override
  public void flush() {
    disk.watch(super::flush);
  }

  @Override
  public void truncate(long index) {
    disk.watch(() -> super.truncate(index));
    wipe();
  }

  /**
   * Restarts the log, then resets all readers. The engine skips readers at or after the index,
   * although it has closed their segment; they could never read again. It also keeps earlier
   * entries in other files, even if they are only a deposed leader's.
   */
  @Override
  public void reset(long index) {
    disk.watch(
        () -> {
          super.truncate((long) COMMITTED.get(JOURNAL.get(journal)));
          super.reset(index);
        });
    for (Object reader : (Collection<?>) READERS.get(JOURNAL.get(journal))) {
      ((SegmentedJournalReader<?>) reader).reset(index);
    }
    wipe();
  }

  /** Clears the segment from the position of the next entry. */
  private void wipe() {
    ByteBuffer rest = rest();
    while (rest.hasRemaining()) {
      rest.put(ZEROES, 0, Math.min(ZEROES.length, rest.remaining()));
    }
  }

  private ByteBuffer rest() {
    Object segment = SEGMENT.get(journal);
    Object mapped = EngineField.of(segment.getClass(), "writer").get(segment);
    return ((ByteBuffer) EngineField.of(mapped.getClass(), "buffer").get(mapped)).duplicate();
  }
}
