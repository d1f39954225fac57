package io.vantage.cluster.raft.atomix.storage;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The file that says that a data directory has never belonged to a cluster, and so may help to
 * found one (ADR 20). It is written into an empty directory, and deleted when any partition has had
 * a leader. So the loss of some files can never make a used directory look new.
 */
public record FoundingMark(Path directory) {
  private Path file() {
    return directory.resolve("new");
  }

  /** Writes the mark unless the directory has a file of a replica. Call this before it gets one. */
  public void writeIfUnused() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      if (entries.map(Path::toFile).anyMatch(FoundingMark::showsUse)) {
        return;
      }
    }
    DurableFiles.write(ByteBuffer.allocate(0), file());
    DurableFiles.flushDirectory(directory);
  }

  private static boolean showsUse(File entry) {
    String[] children = entry.list();
    return entry.getName().matches("lock|partitions|system|p\\d+")
        && (children == null || children.length > 0);
  }

  public boolean exists() {
    return Files.exists(file());
  }

  /** Deletes the mark durably, if it exists. Thread-safe. */
  public void delete() {
    try {
      Files.deleteIfExists(file());
      DurableFiles.flushDirectory(directory); // Another thread may have deleted it just now.
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + file(), e);
    }
  }
}
