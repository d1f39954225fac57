package io.vantage.cluster.raft.atomix.storage;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Examines the files of a log before the engine opens them, and tells damage from the traces of a
 * power failure (ADR 61). The engine itself silently ends the log at the first broken entry.
 *
 * <p>A log is intact if no {@link LogFile} is damaged, each file continues the one before it, and
 * the last one reaches the {@link LogExtent}.
 */
public final class LogFiles {
  private final Path directory;
  private final long id;
  private final Optional<LogExtent> extent;

  /** All files, oldest first. */
  private final List<LogFile> all = new ArrayList<>();

  /** Those that have entries. */
  private final List<LogFile> used;

  /**
   * Reads the files of the log with this name, and changes nothing.
   *
   * @param id the {@linkplain LogExtent#logId ID} that the log must have
   * @throws DamagedDataException if the directory is that of another partition
   */
  public LogFiles(Path directory, String log, long id) throws IOException {
    this.directory = directory;
    this.id = id;
    extent = LogExtent.read(directory);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.matches(log + "-\\d+\\.log")) {
          all.add(new LogFile(file));
        } else if (name.matches("(system|p\\d+)-\\d+\\.log")) {
          throw new DamagedDataException(file + " belongs to another partition");
        }
      }
    }
    all.sort(Comparator.comparingLong(LogFile::firstIndex));
    used = all.stream().filter(file -> !file.isEmpty()).toList();
  }

  /**
   * Returns a sentence that names the damaged file, if the log may have lost flushed entries.
   *
   * @param wasOpenedBefore whether other files show that this is not a new log
   */
  public Optional<String> damage(boolean wasOpenedBefore) {
    Optional<LogFile> broken = all.stream().filter(LogFile::isDamaged).findFirst();
    if (broken.isPresent()) {
      return Optional.of(broken.get().path + " is damaged");
    }
    for (LogFile file : used) {
      if (file.logId() != 0 && file.logId() != id) {
        return Optional.of(file.path + " belongs to another replica, or is damaged");
      }
    }
    for (int i = 1; i < used.size(); i++) {
      if (used.get(i).firstIndex() != used.get(i - 1).lastIndex() + 1) {
        return Optional.of(missing("the log file after " + used.get(i - 1).path));
      }
    }
    long minLastIndex = extent.map(LogExtent::minLastIndex).orElse(wasOpenedBefore ? 1L : 0L);
    long lastIndex = used.isEmpty() ? 0 : Iterables.getLast(used).lastIndex();
    return lastIndex < minLastIndex
        ? Optional.of(missing("the newest log file in " + directory))
        : Optional.empty();
  }

  /** Returns the ID of the log in a directory, unless it is new or has lost that record. */
  public static Optional<Long> storedId(Path directory) {
    try {
      return LogExtent.read(directory).map(LogExtent::logId).filter(id -> id != 0);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use " + directory + ": " + e, e);
    }
  }

  /** A file that was zeroed or cut to nothing looks as if it had never had an entry. */
  private String missing(String what) {
    return all.stream()
        .filter(LogFile::isEmpty)
        .findFirst()
        .map(file -> file.path + " is damaged")
        .orElse(what + " is missing");
  }

  /** Returns a sentence that says so if entries between a snapshot and the log are missing. */
  public Optional<String> gapAfter(long snapshotIndex) {
    return used.stream()
        .findFirst()
        .filter(oldest -> oldest.firstIndex() > snapshotIndex + 1)
        .map(oldest -> missing("the snapshot or the log file before " + oldest.path));
  }

  /**
   * Removes the traces of a crash from an intact log. A file without entries is deleted, because
   * the engine would take the whole log for empty.
   */
  public void clean() throws IOException {
    for (LogFile file : all) {
      if (file.isEmpty()) {
        Files.delete(file.path);
      } else {
        file.rewrite();
      }
    }
    if (extent.filter(stored -> stored.logId() == id).isEmpty()) {
      extent.orElse(LogExtent.EMPTY).withLogId(id).write(directory);
    }
    DurableFiles.flushDirectory(directory);
  }

  /** Gives up a damaged log, but keeps its files. The engine then starts an empty one. */
  public void setAside() throws IOException {
    for (LogFile file : all) {
      DurableFiles.setAside(file.path);
    }
    DurableFiles.flushDirectory(directory);
    LogExtent.EMPTY.withLogId(id).write(directory);
  }
}
