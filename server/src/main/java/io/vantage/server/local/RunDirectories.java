package io.vantage.server.local;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The directories of {@code vantage run} for one OpenFlow port. Runs with {@code --keep} and runs
 * without it have one each, so that a run without it never touches the state that was kept.
 *
 * @param kept the directory of the runs with {@code --keep}
 * @param last the directory of the last run without it
 */
public record RunDirectories(Path kept, Path last) {

  /** Returns the directories of a port below a parent. */
  public static RunDirectories of(Path parent, int port) {
    return new RunDirectories(parent.resolve("" + port), parent.resolve(port + "-not-kept"));
  }

  /**
   * Prepares {@link #kept}. If nothing has been kept so far, it gets the state of the last run.
   *
   * @throws IOException if another process uses that state
   */
  public void keep() throws IOException {
    if (!Files.exists(kept) && Files.exists(last)) {
      requireUnused(last);
      Files.move(last, kept);
    }
    Files.createDirectories(kept);
  }

  /**
   * Empties {@link #last}.
   *
   * @throws IOException if another process uses it
   */
  public void beginEmpty() throws IOException {
    delete(last);
    Files.createDirectories(last);
  }

  /**
   * Deletes the state of all earlier runs.
   *
   * @throws IOException if another process uses it
   */
  public void clean() throws IOException {
    requireUnused(kept);
    delete(last);
    delete(kept);
  }

  private static void delete(Path run) throws IOException {
    if (Files.exists(run)) {
      requireUnused(run);
      MoreFiles.deleteRecursively(run, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** A controller at another address can have the same port. */
  private static void requireUnused(Path run) throws IOException {
    Path lock = run.resolve("data").resolve("lock");
    if (Files.exists(lock)) {
      try (FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE)) {
        if (file.tryLock() == null) {
          throw new IOException(
              "another 'vantage run' uses %s. Choose another port with --port".formatted(run));
        }
      }
    }
  }
}
