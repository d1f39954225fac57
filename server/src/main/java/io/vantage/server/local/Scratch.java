package io.vantage.server.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A temporary directory of a command. It is deleted when it is closed, and again when the JVM
 * exits. The second deletion covers Ctrl-C, and files that background threads created after the
 * first one. Replicas that still run in the directory are killed first. This class is thread-safe.
 */
public final class Scratch implements AutoCloseable {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final int MAX_ATTEMPTS = 20;

  private final Path path;

  private Scratch(Path path) {
    this.path = path;
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "delete-scratch"));
  }

  /** Creates a directory whose name begins with {@code prefix}. */
  public static Scratch onDisk(String prefix) throws IOException {
    return new Scratch(Files.createTempDirectory(prefix));
  }

  /** Creates a directory in memory, if possible. */
  public static Scratch inMemory(String prefix) throws IOException {
    return Files.isWritable(SHARED_MEMORY)
        ? new Scratch(Files.createTempDirectory(SHARED_MEMORY, prefix))
        : onDisk(prefix);
  }

  public Path path() {
    return path;
  }

  @Override
  public synchronized void close() {
    new LocalCluster(path).running().forEach(LocalReplica::kill);
    delete(path);
  }

  /** Deletes a directory. It retries, because other threads may still be creating files there. */
  public static void delete(Path directory) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS && Files.exists(directory); attempt++) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          // Use Files.delete instead of Guava, because the simulated disk sees only deletions
          // through this method.
          Files.delete(file);
        }
      } catch (IOException | UncheckedIOException e) {
        // Another thread created or deleted a file. Try again.
      }
    }
  }
}
