package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageLevel;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import io.vantage.cluster.raft.atomix.storage.LogFiles;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import java.nio.file.Path;
import java.util.List;

/** The resources that all partitions of a replica share. */
public record ReplicaResources(
    ClusterSettings settings, ReplicaMessaging messaging, DiskGuard disk) {

  /** Returns the directory of a partition's log, snapshots and vote. */
  Path directory(PartitionId partition) {
    return settings.directory().resolve(partition.name());
  }

  /** Records that this replica has never voted in a partition, so that it may vote at once. */
  public void markUnused(PartitionId partition) {
    try (VoteGuard votes = new VoteGuard(directory(partition), disk)) {
      if (!votes.hasRecord()) {
        votes.renounce(0);
      }
    }
  }

  /**
   * Checks that no partition's directory has disappeared. Call this before any partition is opened.
   * Without the check, a single replica would silently recreate the partition empty.
   *
   * @throws IllegalStateException if a partition is missing and there is no other replica to copy
   *     it from
   */
  public void requireAllPartitions() {
    List<ReplicaId> voters =
        new VoterFile(directory(PartitionId.SYSTEM).resolve(VoterFile.NAME))
            .read()
            .map(VoterList::voters)
            .orElse(settings.ids());
    for (PartitionId partition : settings.partitions()) {
      String[] files = directory(partition).toFile().list();
      checkState(
          (files != null && files.length > 0) || !voters.equals(List.of(settings.local())),
          "%s is missing or empty, and no other replica has its data. Put it back, or start with an"
              + " empty data directory and restore a backup",
          directory(partition));
    }
  }

  /** Opens a partition's storage, and repairs files that a crash left half-written. */
  RaftStorage open(PartitionId partition) {
    LogFiles.clean(directory(partition), partition.name());
    RaftStorage storage =
        RaftStorage.builder()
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
    // The lock file holds the name of the first replica that used the directory.
    checkState(
        storage.lock(settings.local().name()),
        "%s holds the data of another replica. Give %s an empty data directory, and the other replicas will fill it",
        settings.directory(),
        settings.local());
    return storage;
  }
}
