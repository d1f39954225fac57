package io.vantage.cluster.raft.atomix;

import com.google.common.collect.Iterables;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageLevel;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.DamagedDataException;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.raft.atomix.storage.FoundingMark;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import io.vantage.cluster.raft.atomix.storage.LogFiles;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that all partitions of a replica share. */
public record ReplicaResources(
    ClusterSettings settings, ReplicaMessaging messaging, DiskGuard disk) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaResources.class);

  /** Returns the directory of a partition's log, snapshots and vote. */
  Path directory(PartitionId partition) {
    return settings.directory().resolve(partition.name());
  }

  VoteGuard votes(PartitionId partition) {
    return new VoteGuard(directory(partition), settings.local(), disk);
  }

  private Optional<VoterList> storedList(PartitionId partition) {
    return new VoterFile(directory(partition).resolve(VoterFile.NAME)).read();
  }

  /** Records that this replica has never voted in a partition, so that it may vote at once. */
  public void markUnused(PartitionId partition) {
    prepareFiles(partition);
    try (VoteGuard votes = votes(partition)) {
      if (!votes.hasRecord()) {
        votes.renounce(0, messaging.peers.tenure.bind());
      }
    }
  }

  private boolean hasVoteRecord(PartitionId partition) {
    if (!Files.isDirectory(directory(partition))) {
      return false;
    }
    try (VoteGuard votes = votes(partition)) {
      return votes.hasRecord();
    }
  }

  /**
   * Finds out whether this disk has belonged to a cluster. Call this before any partition is
   * opened, because that creates a missing one empty.
   *
   * @param storedCount the number of partitions, unless the disk is new or has lost that file too
   * @throws DamagedDataException if a partition is missing and there is no other replica to copy it
   *     from, or if the folders come from different data directories
   */
  public void checkHistory(Optional<PartitionCount> storedCount) {
    Optional<VoterList> list =
        settings.partitions().stream().flatMap(id -> storedList(id).stream()).findFirst();
    messaging.peers.hasHistory = list.isPresent() || !foundingMark().exists();
    requireOneOwner();
    Optional<PartitionCount> count = storedCount.or(() -> list.map(VoterList::partitions));
    List<ReplicaId> voters = list.map(VoterList::voters).orElse(settings.ids());
    if ((count.isEmpty() && !messaging.peers.hasHistory)
        || !voters.equals(List.of(settings.local()))) {
      return;
    }
    List<PartitionId> data = count.map(PartitionCount::ids).orElse(List.of());
    for (PartitionId partition : Iterables.concat(List.of(PartitionId.SYSTEM), data)) {
      if (storedList(partition).isEmpty() && !hasVoteRecord(partition)) {
        throw new DamagedDataException(directory(partition) + " is missing or empty");
      }
    }
  }

  FoundingMark foundingMark() {
    return new FoundingMark(settings.directory());
  }

  /**
   * Returns the ID of the data directory that a partition's folder comes from. The ID of each log
   * is that ID plus the number of its partition.
   */
  private Optional<Long> ownerOf(PartitionId partition) {
    return LogFiles.storedId(directory(partition)).map(logId -> logId - partition.number());
  }

  private Optional<PartitionId> firstWithOwner() {
    return settings.partitions().stream().filter(id -> ownerOf(id).isPresent()).findFirst();
  }

  private void requireOneOwner() {
    Optional<PartitionId> first = firstWithOwner();
    Optional<Long> owner = first.flatMap(this::ownerOf);
    for (PartitionId partition : settings.partitions()) {
      if (ownerOf(partition).isPresent() && !ownerOf(partition).equals(owner)) {
        throw new DamagedDataException(
            "%s or %s belongs to another replica, cluster or partition"
                .formatted(directory(partition), directory(first.orElseThrow())));
      }
    }
  }

  /**
   * Opens a partition's storage, and repairs files that a crash left half-written.
   *
   * @throws DamagedDataException if entries are lost, and there is no other replica that has them
   */
  RaftStorage open(PartitionId partition) {
    prepareFiles(partition);
    return RaftStorage.builder()
        .withPrefix(partition.name())
        .withDirectory(directory(partition).toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withFlushOnCommit(false) // RaftReplica flushes earlier
        .withMaxSegmentSize(settings.limits().segmentBytes())
        .withMaxEntrySize(settings.limits().entryBytes())
        .withDynamicCompaction(true)
        .withFreeDiskBuffer(Double.MIN_VALUE)
        .withFreeMemoryBuffer(Double.MIN_VALUE)
        .withNamespace(LogEntries.STORED_TYPES)
        .build();
  }

  private void prepareFiles(PartitionId partition) {
    try {
      prepareFiles(partition, Files.createDirectories(directory(partition)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use " + directory(partition) + ": " + e, e);
    }
  }

  private void prepareFiles(PartitionId partition, Path directory) throws IOException {
    long owner =
        firstWithOwner().flatMap(this::ownerOf).orElseGet(() -> new SecureRandom().nextLong());
    LogFiles log = new LogFiles(directory, partition.name(), owner + partition.number());
    Optional<VoterList> list = storedList(partition);
    Optional<String> damage = log.damage(list.isPresent() || hasVoteRecord(partition));
    if (list.orElse(messaging.peers.system()).voters().equals(List.of(settings.local()))) {
      Optional<String> loss = damage.isPresent() ? damage : lostState(log, directory);
      if (loss.isPresent()) {
        throw new DamagedDataException(loss.get());
      }
    }
    if (damage.isPresent()) {
      LOG.error(
          "{}. This replica sets the log of {} aside, and does not vote until it has fetched"
              + " it from the others",
          damage.get(),
          partition);
      // Give up the vote first, because the damage can no longer be seen afterwards.
      try (VoteGuard votes = votes(partition)) {
        votes.forget();
      }
      log.setAside();
    } else {
      log.clean();
    }
    SnapshotFiles.clean(directory);
    // The engine's own records have no checksums. VoteGuard and VoterFile replace them.
    for (String name : List.of(".%s.lock", "%s.meta", "%s.conf")) {
      Files.deleteIfExists(directory.resolve(name.formatted(partition.name())));
    }
  }

  /** In a cluster, {@link Recovery} repairs a state that lacks the start of the log. */
  private static Optional<String> lostState(LogFiles log, Path directory) throws IOException {
    Optional<Path> snapshot = SnapshotFiles.damaged(directory).stream().findFirst();
    return log.gapAfter(SnapshotFiles.newestIndex(directory))
        .map(gap -> snapshot.map(file -> file + " is damaged").orElse(gap));
  }
}
