package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's directory, reserved for one process and made for one number of data partitions. With
 * another number, most of an app's state would be looked for where it is not.
 *
 * @param incarnation larger than at any earlier start, even if the directory was wiped meanwhile
 */
record ReplicaDirectory(FileChannel lock, long incarnation) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectory.class);

  /** Free space needed per log, in files; the engine needs room for three to create another. */
  private static final long FREE_FILES = 4;

  /**
   * Reserves the directory.
   *
   * @throws IllegalStateException if it is in use, was made for another number of partitions, or is
   *     on a disk so full that this replica would end at the next file of a log
   */
  static ReplicaDirectory reserve(ClusterSettings settings) {
    Path path = settings.directory();
    try {
      Files.createDirectories(path);
      FileChannel lock =
          FileChannel.open(
              path.resolve("lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      try {
        checkState(isFree(lock), "directory %s is used by another process", path);
        requireSpace(settings);
        requirePartitions(settings.dataPartitions(), path);
        return new ReplicaDirectory(lock, nextIncarnation(lock));
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use directory " + path + ": " + e, e);
    }
  }

  private static boolean isFree(FileChannel lock) throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException ofThisProcess) {
      return false;
    }
  }

  private static void requireSpace(ClusterSettings settings) {
    long free = settings.directory().toFile().getUsableSpace();
    long needed = FREE_FILES * settings.limits().segmentBytes() * settings.partitions().size();
    checkState(
        free >= needed,
        "the disk is full: %s kB are free, %s are needed",
        free >> 10,
        needed >> 10);
  }

  /** Stores the number of data partitions at the first start, and requires the same later. */
  static void requirePartitions(int asked, Path path) throws IOException {
    Path file = path.resolve("partitions");
    String text = Files.exists(file) ? Files.readString(file) : countLogs(path) + "\n";
    // The power may have failed while the file was written.
    int known = text.matches("\\d{1,4}\n") ? Integer.parseInt(text.strip()) : 0;
    if (known == 0) {
      Files.writeString(
          file,
          asked + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
    } else if (known != asked) {
      throw new IllegalStateException(
          ("it holds %d data partitions, and their number cannot change:"
                  + " partitions must be %d, not %d")
              .formatted(known, known, asked));
    }
  }

  /** Returns how many logs there are, which tells the number in a directory without the file. */
  private static int countLogs(Path path) {
    int count = 0;
    while (Files.isDirectory(path.resolve(PartitionId.data(count + 1).name()))) {
      count++;
    }
    return count;
  }

  private static long nextIncarnation(FileChannel lock) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
    long last = lock.read(bytes, 0) == Long.BYTES ? bytes.getLong(0) : 0;
    long next = Math.max(System.currentTimeMillis(), last + 1);
    lock.write(ByteBuffer.allocate(Long.BYTES).putLong(0, next), 0);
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
