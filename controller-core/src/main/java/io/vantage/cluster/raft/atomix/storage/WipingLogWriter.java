package io.vantage.cluster.raft.atomix.storage;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.DelegatingJournalWriter;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalSegment;
import io.atomix.storage.journal.JournalWriter;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.storage.journal.SegmentedJournalReader;
import io.atomix.storage.journal.SegmentedJournalWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;

/**
 * A log writer that erases the entries that it truncates. The engine's own writer only marks the
 * new end of the log, and leaves the old entries in the file. If a new entry happens to end where
 * an old one starts, readers treat the old one as the next entry, although it was never committed.
 * The replica then applies the old entry or gets stuck, and after a restart the old entry is part
 * of the log.
 *
 * <p>It also records how much of the log is flushed, in the mark of each {@link LogFile} and in the
 * {@link LogExtent}. These are raised after entries have reached the disk, and lowered before
 * entries are removed. So they never claim more than a power failure leaves. All methods run on the
 * Raft thread.
 */
public final class WipingLogWriter extends RaftLogWriter {
  private static final EngineField DELEGATE =
      EngineField.of(DelegatingJournalWriter.class, "delegate");
  private static final EngineField SEGMENT =
      EngineField.of(SegmentedJournalWriter.class, "currentSegment");
  private static final EngineField JOURNAL =
      EngineField.of(SegmentedJournalWriter.class, "journal");
  private static final EngineField COMMITTED =
      EngineField.of(SegmentedJournal.class, "commitIndex");
  private static final EngineField READERS = EngineField.of(SegmentedJournal.class, "readers");
  private static final EngineField SEGMENTS = EngineField.of(SegmentedJournal.class, "segments");
  private static final EngineField MAPPED_WRITER =
      EngineField.of("io.atomix.storage.journal.MappableJournalSegmentWriter", "writer");
  private static final EngineField BUFFER =
      EngineField.of("io.atomix.storage.journal.MappedJournalSegmentWriter", "buffer");

  /**
   * The size of each write of zeros. Linux caches a larger write as one unit, and would flush the
   * whole unit with each entry.
   */
  private static final int PAGE_BYTES = 4096;

  private final SegmentedJournalWriter<RaftLogEntry> journal;
  private final DiskGuard disk;

  private final Path directory;
  private LogExtent extent;
  private volatile boolean hasDiverged;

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
    directory = segment().file().file().toPath().getParent();
    // Write it again, because after a failed flush it may exist only in the page cache.
    onDisk(() -> store(LogExtent.read(directory).orElse(LogExtent.EMPTY)));
    wipe();
  }

  @Override
  public <T extends RaftLogEntry> Indexed<T> append(T entry) {
    return disk.watch(() -> {
      try {
        return writer().append(entry);
      } catch (BufferOverflowException full) {
        allocateNext();
        return super.append(entry);
      }
    });
  }

  @Override
  public void append(Indexed<RaftLogEntry> entry) {
    disk.watch(() -> {
      try {
        writer().append(entry);
      } catch (BufferOverflowException full) {
        allocateNext();
        super.append(entry);
      }
    });
  }

  /**
   * Creates the next log file (a segment, in the engine's terms) and fills it with zeros. The
   * engine's own files are sparse. If the disk were full when an entry is written to a hole in
   * mapped memory, the JVM would crash.
   */
  private void allocateNext() {
    flush(); // only the newest file may end in half an entry
    File file = segment().file().file();
    String next = file.getName().replaceFirst("\\d+(?=\\.log$)", Long.toString(segment().id() + 1));
    clear(file.toPath().resolveSibling(next), 0);
  }

  /** The new mark costs no flush of its own, because it reaches the disk with the next one. */
  @Override
  public void flush() {
    ByteBuffer file = buffer();
    if (!LogFile.hasMark(file)) {
      LogFile.mark(file, extent.logId(), segment().index() - 1);
    }
    force();
    LogFile.mark(file, extent.logId(), getLastIndex());
    if (getLastEntry() != null) {
      setMinLastIndex(segment().index());
    }
  }

  private void force() {
    disk.watch(() -> disk.flushes.time(super::flush));
  }

  /** Flushes each step, so that a power failure leaves nothing that looks like damage. */
  @Override
  public void truncate(long index) {
    if (index >= getLastIndex() || index < committedIndex()) {
      hasDiverged |= index < Math.min(getLastIndex(), committedIndex());
      super.truncate(index); // The engine does nothing, or refuses.
      return;
    }
    if (index < extent.minLastIndex()) {
      setMinLastIndex(0);
    }
    // For each deleted file, a later reader would walk through all the others, and leave them open.
    readers().stream()
        .filter(reader -> reader.getNextIndex() > index + 1)
        .forEach(reader -> disk.watch(() -> reader.reset(index + 1)));
    while (index < segment().index() && segment() != oldestSegment()) {
      disk.watch(() -> super.truncate(segment().index() - 1));
      flushDeletions();
    }
    if (index < getLastIndex()) {
      force();
      LogFile.mark(buffer(), extent.logId(), Math.max(index, segment().index() - 1));
      force();
      disk.watch(() -> super.truncate(index));
    }
    wipe();
    flush();
  }

  /**
   * Returns whether a leader has tried to replace committed entries. Raft rules that out, unless a
   * majority has lost entries without noticing it. Thread-safe.
   */
  public boolean hasDiverged() {
    return hasDiverged;
  }

  /**
   * Resets the log to start at this index, and then resets all readers. The engine closes the log
   * files but does not reset the readers at or after the index, so those readers could never read
   * again. The engine also keeps earlier entries in other files, even uncommitted ones from a
   * deposed leader.
   */
  @Override
  public void reset(long index) {
    Indexed<RaftLogEntry> last = getLastEntry();
    if (last != null) {
      onDisk(() -> store(new LogExtent(0, last.entry().term(), last.index(), extent.logId())));
    }
    truncate(committedIndex());
    setMinLastIndex(0);
    disk.watch(() -> super.reset(index));
    flushDeletions();
    readers().forEach(reader -> reader.reset(index));
    wipe();
  }

  private List<SegmentedJournalReader<?>> readers() {
    return ((Collection<?>) READERS.get(JOURNAL.get(journal)))
        .stream().<SegmentedJournalReader<?>>map(SegmentedJournalReader.class::cast).toList();
  }

  private void setMinLastIndex(long index) {
    if (index != extent.minLastIndex()) {
      onDisk(() -> store(extent.withMinLastIndex(index)));
    }
  }

  private void store(LogExtent next) throws IOException {
    next.write(directory);
    extent = next;
  }

  /**
   * Returns whether the log that {@link #reset} has discarded was more up to date than another one
   * (Raft, section 5.4.1). If the power fails before the first new entry is flushed, the log is
   * empty, and only this record shows what the replica has promised to keep.
   */
  public boolean discardedNewerThan(long lastTerm, long lastIndex) {
    return extent.discardedTerm() != lastTerm
        ? extent.discardedTerm() > lastTerm
        : extent.discardedIndex() > lastIndex;
  }

  /** Keeps deleted log files from coming back after a power failure, in front of newer entries. */
  private void flushDeletions() {
    onDisk(() -> DurableFiles.flushDirectory(directory));
  }

  private interface DiskOperation {
    void run() throws IOException;
  }

  private void onDisk(DiskOperation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      disk.check(e);
      throw new UncheckedIOException(e);
    }
  }

  /** Fills the current log file with zeros from the position of the next entry. */
  private void wipe() {
    disk.watch(() -> clear(segment().file().file().toPath(), buffer().position()));
  }

  /** Returns the mapped memory of the current log file. */
  private ByteBuffer buffer() {
    Object mapped = MAPPED_WRITER.get(writer());
    return (ByteBuffer) BUFFER.get(mapped);
  }

  /**
   * Throws if the current log file was deleted, because entries written to it would be lost at the
   * next restart.
   */
  public void requireFiles() {
    File file = segment().file().file();
    if (!file.exists()) {
      throw new UncheckedIOException(new IOException(file + " is gone"));
    }
  }

  /**
   * Returns whether {@link #requireFiles} is likely to succeed. Any thread may call this, but the
   * result can be wrong while the Raft thread replaces the file.
   */
  public boolean seemsToHaveFiles() {
    return segment().file().file().exists();
  }

  private void clear(Path file, int from) {
    int size = segment().descriptor().maxSegmentSize();
    ByteBuffer zeros = ByteBuffer.allocate(PAGE_BYTES);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (int at = from; at < size; ) {
        at +=
            channel.write(
                zeros.clear().limit(Math.min(PAGE_BYTES - at % PAGE_BYTES, size - at)), at);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  private long committedIndex() {
    return (long) COMMITTED.get(JOURNAL.get(journal));
  }

  private Object oldestSegment() {
    return ((NavigableMap<?, ?>) SEGMENTS.get(JOURNAL.get(journal))).firstEntry().getValue();
  }

  private JournalWriter<RaftLogEntry> writer() {
    return segment().writer();
  }

  @SuppressWarnings("unchecked") // declared so by the engine
  private JournalSegment<RaftLogEntry> segment() {
    return (JournalSegment<RaftLogEntry>) SEGMENT.get(journal);
  }
}
