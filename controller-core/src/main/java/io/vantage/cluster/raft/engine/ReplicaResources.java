package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.concurrent.ThreadContextFactory;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.storage.DiskGuard;
import io.vantage.cluster.raft.storage.LogFiles;
import io.vantage.cluster.raft.storage.LogStrings;
import io.vantage.cluster.raft.storage.VoteGuard;
import java.nio.file.Path;
import java.util.List;

/** What the partitions of a replica share. */
public record ReplicaResources(
    ClusterSettings settings,
    ReplicaMessaging messaging,
    DiskGuard disk,
    ThreadContextFactory sessionThreads) {

  /** Returns the directory of a partition's log, snapshots and vote. */
  Path directory(PartitionId partition) {
    return settings.directory().resolve(partition.name());
  }

  /** Records that this replica has never voted in a partition, so that it may at once. */
  public void markUnused(PartitionId partition) {
    try (VoteGuard votes = new VoteGuard(directory(partition), disk)) {
      if (!votes.remembers()) {
        votes.renounce(0);
      }
    }
  }

  /**
   * Checks a disk that once had all partitions, before any is opened. A single replica would begin
   * a missing one anew, as if nothing had been lost.
   *
   * @throws IllegalStateException if one is missing and no other replica can fill it
   */
  public void requireNothingLost() {
    List<ReplicaId> voters =
        new VoterFile(directory(PartitionId.SYSTEM).resolve(Voters.SUBJECT))
            .read()
            .map(VoterList::voters)
            .orElse(settings.ids());
    for (PartitionId partition : settings.partitions()) {
      String[] files = directory(partition).toFile().list();
      checkState(
          (files != null && files.length > 0) || !voters.equals(List.of(settings.local())),
          "%s is missing or empty, and no other replica has its data; put it back, or begin with an"
              + " empty data directory and restore a backup",
          directory(partition));
    }
  }

  /** Returns the files of a partition, repaired if the last process ended while it wrote them. */
  RaftStorage open(PartitionId partition) {
    LogFiles.clean(directory(partition), partition.name());
    RaftStorage storage =
        RaftStorage.builder()
            .withPrefix(partition.name())
            .withDirectory(directory(partition).toFile())
            .withStorageLevel(StorageLevel.MAPPED)
            .withFlushOnCommit(false) // RaftReplica does so earlier
            .withMaxSegmentSize(settings.limits().segmentBytes())
            .withMaxEntrySize(settings.limits().entryBytes())
            .withDynamicCompaction(true)
            .withFreeDiskBuffer(Double.MIN_VALUE)
            .withFreeMemoryBuffer(Double.MIN_VALUE)
            .withNamespace(LogStrings.ENTRIES)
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
