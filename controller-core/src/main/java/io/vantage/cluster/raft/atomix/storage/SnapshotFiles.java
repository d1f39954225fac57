package io.vantage.cluster.raft.atomix.storage;

import com.google.common.math.IntMath;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.buffer.Buffer;
import io.atomix.storage.buffer.HeapBuffer;
import io.atomix.utils.time.WallClockTimestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the snapshots of a partition. A replica may write its own snapshot while it receives one
 * with the same index from the leader. The engine would write both to one file, and delete that
 * file when the second is complete.
 *
 * <p>Here each snapshot is first a draft in its own file. A complete draft becomes the current
 * snapshot, unless the current one is at least as new. Thread-safe.
 */
public final class SnapshotFiles extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
  private static final String SUFFIX = ".snapshot";
  private static final String DRAFT = ".draft";

  /** The position of the flag with which the engine marks a snapshot as complete. */
  private static final int COMPLETE_OFFSET = 20;

  /** The position of our checksum, in an unused part of the engine's header. */
  private static final int CHECKSUM_OFFSET = SnapshotDescriptor.BYTES - Long.BYTES;

  private static final int CONTENT_OFFSET = SnapshotDescriptor.BYTES;
  private static final int STATE_OFFSET = CONTENT_OFFSET + Integer.BYTES;

  private final RaftStorage storage;
  private final DiskGuard disk;
  private final AtomicLong drafts = new AtomicLong();

  /** Opens the newest complete snapshot. Call {@link #clean} first. */
  public SnapshotFiles(RaftStorage storage, DiskGuard disk) {
    super(storage);
    this.storage = storage;
    this.disk = disk;
  }

  /** Deletes half-written snapshots and sets damaged ones aside, before the engine sees them. */
  public static void clean(Path directory) throws IOException {
    for (Path file : files(directory, DRAFT)) {
      Files.delete(file);
    }
    for (Path file : damaged(directory)) {
      LOG.error("{} is damaged, and was set aside", file);
      DurableFiles.setAside(file);
    }
  }

  /** Returns the damaged snapshots in a directory. */
  public static List<Path> damaged(Path directory) throws IOException {
    List<Path> damaged = new ArrayList<>();
    for (Path file : files(directory, SUFFIX)) {
      if (!isIntact(file, read(file))) {
        damaged.add(file);
      }
    }
    return damaged;
  }

  /** Returns the index of the newest snapshot that is complete and intact, or 0. */
  public static long newestIndex(Path directory) throws IOException {
    long newest = 0;
    for (Path file : files(directory, SUFFIX)) {
      ByteBuffer bytes = read(file);
      if (isIntact(file, bytes) && bytes.get(COMPLETE_OFFSET) == 1) {
        newest = Math.max(newest, bytes.getLong(0));
      }
    }
    return newest;
  }

  private static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private static ByteBuffer read(Path file) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file));
  }

  /**
   * Returns whether a snapshot file is intact. It must have the index that its name states, or the
   * state would be restored under a wrong index. Its checksum must match too.
   */
  private static boolean isIntact(Path file, ByteBuffer bytes) {
    if (bytes.capacity() < STATE_OFFSET || !IntMath.isPowerOfTwo(bytes.capacity())) {
      return false;
    }
    int contentLength = bytes.getInt(CONTENT_OFFSET);
    long checksum = bytes.getLong(CHECKSUM_OFFSET);
    return file.toString().endsWith("-" + bytes.getLong(0) + SUFFIX)
        && contentLength >= 0
        && contentLength <= bytes.capacity() - STATE_OFFSET
        && checksum == checksum(bytes.array(), contentLength);
  }

  /** Returns the checksum of the content and its length. */
  private static long checksum(byte[] file, int contentLength) {
    CRC32C checksum = new CRC32C();
    checksum.update(file, CONTENT_OFFSET, Integer.BYTES + contentLength);
    return checksum.getValue();
  }

  /**
   * Creates a draft. The engine also calls this to persist a snapshot that it has received or
   * taken.
   */
  @Override
  public Snapshot newSnapshot(long index, WallClockTimestamp timestamp) {
    return new Draft(
        SnapshotDescriptor.builder()
            .withIndex(index)
            .withTimestamp(timestamp.unixTimestamp())
            .build());
  }

  /** Reads a complete snapshot. It takes the same lock as the engine does. */
  public static byte[] content(Snapshot snapshot) {
    synchronized (snapshot) {
      try (SnapshotReader reader = snapshot.openReader()) {
        byte[] content = new byte[reader.remaining()];
        reader.read(content);
        return content;
      }
    }
  }

  private Path file(long index, String suffix) {
    return storage.directory().toPath().resolve(storage.prefix() + "-" + index + suffix);
  }

  private synchronized Snapshot complete(Draft draft) {
    Snapshot current = getCurrentSnapshot();
    if (current != null && current.index() >= draft.index()) {
      draft.delete();
      return current;
    }
    try {
      Files.move(draft.file, file(draft.index(), SUFFIX), StandardCopyOption.REPLACE_EXISTING);
      // The new name must be on disk before the old snapshot and the log entries are deleted.
      DurableFiles.flushDirectory(draft.file.getParent());
    } catch (IOException e) {
      disk.check(e);
      throw new UncheckedIOException("cannot complete a snapshot", e);
    }
    return super.newSnapshot(draft.index(), draft.timestamp()).complete();
  }

  /**
   * A snapshot in the engine's format that is written once and is readable only when complete. The
   * file is written in one operation. With several writes, the engine would continue after a failed
   * one, and write the end of the snapshot twice.
   */
  private final class Draft extends Snapshot {
    private final Path file;

    Draft(SnapshotDescriptor descriptor) {
      super(descriptor, SnapshotFiles.this);
      file = file(index(), "-" + drafts.incrementAndGet() + DRAFT);
    }

    @Override
    public SnapshotWriter openWriter() {
      Buffer buffer = HeapBuffer.allocate(SnapshotDescriptor.BYTES, Integer.MAX_VALUE);
      SnapshotDescriptor.builder(buffer)
          .withIndex(index())
          .withTimestamp(timestamp().unixTimestamp())
          .build();
      return openWriter(new SnapshotWriter(buffer.writeInt(0), this), descriptor);
    }

    @Override
    protected void closeWriter(SnapshotWriter writer) {
      Buffer buffer = writer.buffer();
      int contentLength = buffer.position() - CONTENT_OFFSET - Integer.BYTES;
      byte[] bytes = buffer.writeInt(CONTENT_OFFSET, contentLength).array();
      buffer.writeLong(CHECKSUM_OFFSET, checksum(bytes, contentLength));
      try {
        // Write the unused rest of the buffer too, because the engine damages files whose size is
        // not a power of two.
        DurableFiles.write(ByteBuffer.wrap(bytes), file);
      } catch (IOException e) {
        disk.check(e);
        throw new UncheckedIOException("cannot write a snapshot", e);
      }
      super.closeWriter(writer);
    }

    @Override
    public SnapshotReader openReader() {
      throw new IllegalStateException("not complete");
    }

    @Override
    public boolean isPersisted() {
      return true;
    }

    @Override
    public Snapshot complete() {
      return SnapshotFiles.this.complete(this);
    }

    @Override
    public void delete() {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot delete a snapshot", e);
      }
    }
  }
}
