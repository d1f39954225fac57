package io.vantage.cluster.raft.atomix.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs log files after a crash or a power failure, and writes files durably.
 *
 * <p>The engine creates a new file without flushing it. If power fails before the first entry is
 * flushed, the file exists but is empty. The engine then treats the whole log as empty, so the
 * replica may vote for a leader that lacks this replica's entries. If the header is missing too,
 * the engine cannot open the log.
 *
 * <p>Parts of a half-written or truncated entry may also remain after the last entry. The engine
 * reads them as the length of the next entry. A leader then fails to send an entry to its
 * followers, and a restarted replica cannot open the log.
 */
public final class LogFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 64;

  private LogFiles() {}

  /**
   * Repairs a log before the engine opens it. The newest file is deleted if it holds no entry,
   * because nothing in it was acknowledged. In the other files, everything after the last entry is
   * cleared. A newest file with entries is written again and flushed, and so is the file with the
   * term, because after a failed flush their content may exist only in the page cache.
   *
   * @throws IllegalStateException if any other file is damaged
   */
  public static void clean(Path directory, String log) {
    try {
      deleteIncompleteLock(directory.resolve("." + log + ".lock"));
      Path term = directory.resolve(log + ".meta");
      if (Files.exists(term)) {
        write(read(term), term);
      }
      List<Path> files = new ArrayList<>(files(directory, log));
      if (files.isEmpty()) {
        return;
      }
      Path newest = files.remove(files.size() - 1);
      for (Path file : files) {
        ByteBuffer content = read(file);
        if (!hasHeader(content) || hasPartialEntry(content)) {
          throw new IllegalStateException(
              "%s is damaged. If there are other replicas, move %s away, and they will send its contents"
                  .formatted(file, directory));
        }
        if (clearAfter(endOfEntries(content), content, file)) {
          write(content, file);
        }
      }
      ByteBuffer content = read(newest);
      if (!hasHeader(content) || endOfEntries(content) == HEADER_BYTES) {
        LOG.info("deleted {}, which had no entries", newest);
        Files.delete(newest);
      } else {
        clearAfter(endOfEntries(content), content, newest);
        write(content, newest);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Deletes the engine's lock file if a crash left it without the replica's name. The engine would
   * treat it as another replica's lock forever.
   */
  private static void deleteIncompleteLock(Path lock) throws IOException {
    byte[] name = Files.exists(lock) ? Files.readAllBytes(lock) : new byte[] {1};
    if (name.length == 0 || name[0] == 0) {
      Files.delete(lock);
    }
  }

  /**
   * Returns whether an entry has a wrong length or checksum. A file is flushed before the engine
   * creates the next one. So a partial entry in an older file means that the file is damaged, and
   * valid entries may follow it.
   */
  private static boolean hasPartialEntry(ByteBuffer content) {
    int end = endOfEntries(content);
    return end + Integer.BYTES <= content.capacity() && content.getInt(end) != 0;
  }

  private static boolean clearAfter(int end, ByteBuffer content, Path file) {
    byte[] zeros = new byte[content.capacity() - end];
    if (Arrays.equals(content.array(), end, content.capacity(), zeros, 0, zeros.length)) {
      return false;
    }
    LOG.info("cleared leftover bytes after the last entry of {}", file);
    content.put(end, zeros);
    return true;
  }

  /** Writes a file and forces it to disk. */
  public static void write(ByteBuffer content, Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (content.hasRemaining()) {
        channel.write(content);
      }
      channel.force(true);
    }
  }

  /** Replaces a file atomically and durably. A crash leaves either the old file or the new one. */
  public static void replace(ByteBuffer content, Path file) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(draft);
    write(content, draft);
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    flushDirectory(file.getParent());
  }

  /** Makes the renames and deletions in a directory durable. Flushing a file does not do that. */
  public static void flushDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Returns the log files sorted by their numbers, oldest first. */
  private static List<Path> files(Path directory, String log) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.getFileName().toString().matches(log + "-\\d+\\.log"))
          .sorted(
              Comparator.comparingInt((Path file) -> file.toString().length())
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  private static ByteBuffer read(Path file) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file));
  }

  private static boolean hasHeader(ByteBuffer file) {
    return file.remaining() >= HEADER_BYTES && file.getInt(0) == VERSION;
  }

  /** Returns the offset after the last entry. An entry is stored as length, checksum, content. */
  private static int endOfEntries(ByteBuffer file) {
    int end = HEADER_BYTES;
    while (true) {
      int begin = end + 2 * Integer.BYTES;
      int length = begin < file.capacity() ? file.getInt(end) : 0;
      if (length <= 0 || length > file.capacity() - begin) {
        return end;
      }
      CRC32 checksum = new CRC32();
      checksum.update(file.slice(begin, length));
      if ((int) checksum.getValue() != file.getInt(end + Integer.BYTES)) {
        return end;
      }
      end = begin + length;
    }
  }
}
