package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.cluster.raft.atomix.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file that says for which cluster a data directory was created. Several replicas recognize the
 * data of another cluster by comparing their logs. A single replica has only its settings to
 * compare it with.
 */
public record ClusterLabel(Path directory) {

  /** Returns whether a replica has stored the data of any cluster in the directory. */
  private boolean hasData() {
    return Files.exists(directory.resolve(ReplicaDirectory.PARTITIONS));
  }

  /**
   * Labels a directory that has no data yet, and checks the label of any other.
   *
   * @param cluster the ID in the settings, or an empty string to accept any data
   * @throws IllegalStateException if the data belongs to another cluster
   */
  public void require(String cluster) {
    if (cluster.isEmpty()) {
      return;
    }
    Path file = directory.resolve("cluster-id");
    try {
      // A damaged label proves nothing, so it is written again.
      Optional<String> stored = hasData() ? read(file) : Optional.empty();
      if (stored.isEmpty()) {
        Files.createDirectories(directory);
        DurableFiles.replace(DurableFiles.withChecksum(cluster.getBytes(UTF_8)), file);
      }
      checkState(
          stored.orElse(cluster).equals(cluster),
          "it has the data of another cluster than %s. Nothing in it was changed. Put the right data there,"
              + " or empty it. To use this data, set cluster.id = \"%s\"",
          cluster,
          stored.orElse(cluster));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use " + file + ": " + e, e);
    }
  }

  /** Returns nothing for a damaged label, and an empty string for data that has none. */
  private static Optional<String> read(Path file) throws IOException {
    return Files.exists(file)
        ? DurableFiles.verified(Files.readAllBytes(file)).map(text -> new String(text, UTF_8))
        : Optional.of("");
  }
}
