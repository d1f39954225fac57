package io.vantage.server.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of a stopped cluster that a new one is about to replace. They wait in a folder of their
 * own until the new cluster works, so that a failed start or restore loses nothing. Thread-safe.
 */
public final class ReplacedCluster {

  private final LocalCluster cluster;

  /** The folder with the old files, from {@link #setAside} until they are put back or deleted. */
  private Optional<Path> folder = Optional.empty();

  public ReplacedCluster(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /** Moves the files out of the way, if there are any. */
  public synchronized void setAside() throws IOException {
    List<Path> files =
        Stream.concat(
                cluster.replicas().stream().map(LocalReplica::directory),
                Stream.of(cluster.planFile()).filter(Files::exists))
            .toList();
    if (!files.isEmpty()) {
      Path aside = Files.createTempDirectory(cluster.directory(), "replaced-");
      move(files, aside);
      folder = Optional.of(aside);
    }
  }

  /**
   * Deletes the new cluster, whose replicas must have ended, and brings the old files back.
   *
   * @return whether there were any
   */
  public synchronized boolean putBack() throws IOException {
    if (folder.isEmpty()) {
      return false;
    }
    Path aside = folder.get();
    folder = Optional.empty();
    cluster.clean();
    try (Stream<Path> files = Files.list(aside)) {
      move(files.toList(), cluster.directory());
    }
    Files.delete(aside);
    return true;
  }

  /** Deletes the old files for good. */
  public synchronized void delete() {
    folder.ifPresent(Scratch::delete);
    folder = Optional.empty();
  }

  private static void move(List<Path> files, Path to) throws IOException {
    for (Path file : files) {
      Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
