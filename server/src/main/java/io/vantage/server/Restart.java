package io.vantage.server;

import com.google.common.primitives.Ints;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the restart of a replica that exited because its disk failed. The launcher ({@code
 * scripts/supervise}) starts a new process, which waits until the disk works again.
 *
 * @param count the number of restarts in quick succession, or 0 if a user started this process
 */
public record Restart(int count) {
  /**
   * The exit code that asks the launcher for a restart. It is {@code EX_TEMPFAIL} of {@code
   * sysexits.h}.
   */
  static final int EXIT_CODE = 75;

  private static final Logger LOG = LoggerFactory.getLogger(Restart.class);
  private static final int MAX_BACKOFF_SECONDS = 30;
  private static final int PROBE_BYTES = 1 << 20;

  /** Returns the restart count that the launcher passed to this process. */
  public static Restart ofThisProcess() {
    return new Restart(
        Optional.ofNullable(System.getenv("VANTAGE_RESTARTS")).map(Ints::tryParse).orElse(0));
  }

  /**
   * Waits until the data directory exists and is writable, if this process is a restart. There is
   * no timeout. A missing directory is not created, because its disk may just be unmounted.
   */
  public void awaitDisk(Path directory) throws InterruptedException {
    if (count == 0) {
      return;
    }
    TimeUnit.SECONDS.sleep(Math.min(2 * (count - 1), MAX_BACKOFF_SECONDS));
    Optional<String> lastLogged = Optional.empty();
    for (var condition = unmetCondition(directory);
        condition.isPresent();
        condition = unmetCondition(directory)) {
      if (!condition.equals(lastLogged)) {
        lastLogged = condition;
        LOG.warn("waiting until {} {}", directory, condition.get());
        // Also print the message, because the log file may be on the full disk.
        System.err.println("waiting until " + directory + " " + condition.get());
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }

  /**
   * Returns what to wait for, as the end of the sentence "waiting until DIRECTORY ...". The result
   * is empty if the directory is usable.
   */
  private static Optional<String> unmetCondition(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Optional.of("exists again. An empty directory is filled from the other replicas");
    }
    try {
      // Each Raft log needs space for new files, and each snapshot needs space for the next one.
      long needed = 4L * PROBE_BYTES + snapshotBytes(directory);
      if (directory.toFile().getUsableSpace() < needed) {
        return Optional.of("has %d MB free".formatted((needed >> 20) + 1));
      }
      // Only a real write detects an exceeded disk quota or a broken disk.
      Path probe = directory.resolve("probe");
      try (FileOutputStream out = new FileOutputStream(probe.toFile())) {
        out.write(new byte[PROBE_BYTES]);
        out.getFD().sync();
      } finally {
        Files.deleteIfExists(probe);
      }
      return Optional.empty();
    } catch (IOException | UncheckedIOException e) {
      return Optional.of("is writable: " + e.getMessage());
    }
  }

  private static long snapshotBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".snapshot"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
