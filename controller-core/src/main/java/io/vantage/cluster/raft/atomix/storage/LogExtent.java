package io.vantage.cluster.raft.atomix.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Says how far a log reaches. It is stored outside the log files, because those cannot tell that
 * the newest of them is gone.
 *
 * @param minLastIndex an index that the log certainly has, or 0 if it may be empty. It is the first
 *     index of the newest file that has flushed entries
 * @param discardedTerm the term of the last entry of the log that a snapshot has last replaced
 * @param discardedIndex the index of that entry
 * @param logId a random number that each {@link LogFile} of this log repeats, so that a file of
 *     another log is recognised. It is 0 in the files of early builds
 */
record LogExtent(long minLastIndex, long discardedTerm, long discardedIndex, long logId) {
  static final String FILE = "extent";
  static final LogExtent EMPTY = new LogExtent(0, 0, 0, 0);

  /** Reads the extent of the log in a directory. It is empty if its file is missing or damaged. */
  static Optional<LogExtent> read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    return DurableFiles.verified(Files.exists(file) ? Files.readAllBytes(file) : new byte[0])
        .map(ByteBuffer::wrap)
        .map(bytes ->
            new LogExtent(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.hasRemaining() ? bytes.getLong() : 0));
  }

  void write(Path directory) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(4 * Long.BYTES);
    bytes.putLong(minLastIndex).putLong(discardedTerm).putLong(discardedIndex).putLong(logId);
    // One sector is written atomically, which saves the flush of a rename.
    DurableFiles.write(DurableFiles.withChecksum(bytes.array()), directory.resolve(FILE));
  }

  LogExtent withMinLastIndex(long index) {
    return new LogExtent(index, discardedTerm, discardedIndex, logId);
  }

  LogExtent withLogId(long id) {
    return new LogExtent(minLastIndex, discardedTerm, discardedIndex, id);
  }
}
