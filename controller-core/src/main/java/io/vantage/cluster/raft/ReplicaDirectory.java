package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.raft.atomix.storage.DamagedDataException;
import io.vantage.cluster.raft.atomix.storage.DurableFiles;
import io.vantage.cluster.raft.atomix.storage.FoundingMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's data directory, locked for one process.
 *
 * @param incarnation a number that is larger than at any earlier start, even if the directory was
 *     wiped in between
 */
record ReplicaDirectory(FileChannel lock, long incarnation) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectory.class);

  static final String PARTITIONS = "partitions";

  /**
   * The data format, the initial and current number of partitions, and a checksum of both lines.
   * Early builds left out the first and the last.
   */
  private static final Pattern CONTENT =
      Pattern.compile("(?:format (\\d+)\n)?(\\d{1,4}) (\\d{1,4})\n(crc32 \\w+\n)?");

  /**
   * The free space that each log needs, counted in log files. The engine creates a new file only if
   * there is room for three.
   */
  private static final long MIN_FREE_LOG_FILES = 4;

  /**
   * Locks the directory.
   *
   * @throws IllegalStateException if it is in use, or if the disk has no room for the next log
   *     files
   */
  static ReplicaDirectory reserve(ClusterSettings settings) {
    Path path = settings.directory();
    try {
      new FoundingMark(Files.createDirectories(path)).writeIfUnused();
      FileChannel lock =
          FileChannel.open(
              path.resolve("lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      try {
        checkState(tryLock(lock), "directory %s is used by another process", path);
        requireSpace(settings);
        return new ReplicaDirectory(lock, nextIncarnation(lock));
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use directory " + path + ": " + e, e);
    }
  }

  private static boolean tryLock(FileChannel lock) throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException lockedByThisProcess) {
      return false;
    }
  }

  private static void requireSpace(ClusterSettings settings) {
    long free = settings.directory().toFile().getUsableSpace();
    long needed =
        MIN_FREE_LOG_FILES * settings.limits().segmentBytes() * settings.partitions().size();
    checkState(
        free >= needed,
        "the disk is full: %s kB are free, %s are needed",
        free >> 10,
        needed >> 10);
  }

  /**
   * Returns the number of partitions in a directory, or empty if the replica has not joined a
   * cluster yet. Call this before anything is written there.
   *
   * @throws IllegalStateException if the directory has another {@link Cluster#DATA_FORMAT}
   */
  static Optional<PartitionCount> partitions(Path path) {
    Path file = path.resolve(PARTITIONS);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Matcher numbers = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      if (!numbers.matches() || hasWrongChecksum(numbers)) {
        throw new DamagedDataException(file + " is damaged");
      }
      checkState(
          String.valueOf(Cluster.DATA_FORMAT).equals(numbers.group(1)),
          "another version of Vantage wrote it, in a format that this one cannot read. Nothing in it was changed."
              + " Start with an empty data directory. To keep your rules and settings, run 'vantage export' with the other version, and 'vantage import' with this one");
      return Optional.of(
          new PartitionCount(
              Integer.parseInt(numbers.group(2)), Integer.parseInt(numbers.group(3))));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  private static boolean hasWrongChecksum(Matcher content) {
    String stored = content.group(4);
    return stored != null
        && !stored.equals(checksumLine(content.group().substring(0, content.start(4))));
  }

  private static String checksumLine(String text) {
    return "crc32 " + Hashing.crc32().hashString(text, StandardCharsets.UTF_8) + "\n";
  }

  static void store(PartitionCount count, Path path) {
    String text =
        "format " + Cluster.DATA_FORMAT + "\n" + count.initial() + " " + count.current() + "\n";
    try {
      DurableFiles.replace(
          StandardCharsets.UTF_8.encode(text + checksumLine(text)), path.resolve(PARTITIONS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + path.resolve(PARTITIONS), e);
    }
  }

  private static long nextIncarnation(FileChannel lock) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    lock.read(bytes, 0);
    long last = DurableFiles.verified(bytes.array()).map(Longs::fromByteArray).orElse(0L);
    long next = Math.max(System.currentTimeMillis(), last + 1);
    lock.write(DurableFiles.withChecksum(Longs.toByteArray(next)), 0);
    lock.force(false);
    return next;
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("cannot release the directory", e);
    }
  }
}
