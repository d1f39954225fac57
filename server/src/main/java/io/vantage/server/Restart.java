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
 * The return of a replica that has ended because of its disk. The launcher starts a new process
 * ({@code scripts/supervise}), which waits until the disk works again.
 *
 * @param count restarts in quick succession; 0 in a process that a user has started
 */
public record Restart(int count) {
  /** Asks the launcher for a restart; {@code EX_TEMPFAIL} of {@code sysexits.h}. */
  static final int EXIT_CODE = 75;

  private static final Logger LOG = LoggerFactory.getLogger(Restart.class);
  private static final int LONGEST_PAUSE_SECONDS = 30;
  private static final int PROBE_BYTES = 1 << 20;

  /** Returns what the launcher says about this process. */
  public static Restart ofThisProcess() {
    return new Restart(
        Optional.ofNullable(System.getenv("VANTAGE_RESTARTS")).map(Ints::tryParse).orElse(0));
  }

  /**
   * After a restart, waits without a deadline until the directory exists and takes writes. It is
   * not created: its disk may only be unmounted.
   */
  public void awaitDisk(Path directory) throws InterruptedException {
    if (count == 0) {
      return;
    }
    TimeUnit.SECONDS.sleep(Math.min(2 * (count - 1), LONGEST_PAUSE_SECONDS));
    Optional<String> told = Optional.empty();
    for (var now = obstacle(directory); now.isPresent(); now = obstacle(directory)) {
      if (!now.equals(told)) {
        told = now;
        LOG.warn("waiting until {} {}", directory, now.get());
        System.err.println("waiting until " + directory + " " + now.get()); // the log may be full
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private static Optional<String> obstacle(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Optional.of("exists again; an empty directory is filled from the other replicas");
    }
    try {
      // Every log needs new files, and every snapshot a successor.
      long needed = 4L * PROBE_BYTES + snapshotBytes(directory);
      if (directory.toFile().getUsableSpace() < needed) {
        return Optional.of("has %d MB free".formatted((needed >> 20) + 1));
      }
      Path probe = directory.resolve("probe"); // quotas and bad disks show only in real writes
      try (FileOutputStream out = new FileOutputStream(probe.toFile())) {
        out.write(new byte[PROBE_BYTES]);
        out.getFD().sync();
      } finally {
        Files.deleteIfExists(probe);
      }
      return Optional.empty();
    } catch (IOException | UncheckedIOException e) {
      return Optional.of("takes writes: " + e.getMessage());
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
