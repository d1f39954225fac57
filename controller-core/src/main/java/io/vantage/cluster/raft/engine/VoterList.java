package io.vantage.cluster.raft.engine;

import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Roster;
import java.util.List;
import java.util.Set;

/**
 * One version of a partition's voters. It is not part of the log, so it is neither truncated nor
 * compacted; of two versions, that of the later term wins (ADR 39).
 *
 * @param cluster tells this log from those of other clusters; 0 while it is unknown
 * @param term of the leader that wrote it
 * @param version 0 if it comes from the settings, 1 from the first leader, then counting
 * @param agreed whether a majority of the voters has it, so that every later leader does
 * @param roster counts only in the system partition
 * @param partitions likewise
 */
record VoterList(
    long cluster,
    long term,
    long version,
    boolean agreed,
    List<ReplicaId> voters,
    Roster roster,
    PartitionCount partitions) {
  VoterList {
    voters = List.copyOf(voters);
  }

  static VoterList configured(List<ReplicaId> voters, Roster roster) {
    return new VoterList(0, 0, 0, true, voters, roster, PartitionCount.of(0));
  }

  /** Returns whether a change of members or partitions has ever been begun. */
  boolean hasChanged() {
    return version > 1;
  }

  boolean isNewerThan(VoterList other) {
    return term != other.term ? term > other.term : version > other.version;
  }

  boolean isOfAnotherCluster(VoterList other) {
    return cluster != 0 && other.cluster != 0 && cluster != other.cluster;
  }

  boolean hasVoters(List<ReplicaId> these) {
    return Set.copyOf(voters).equals(Set.copyOf(these));
  }

  VoterList inCluster(long id) {
    return new VoterList(id, term, version, agreed, voters, roster, partitions);
  }

  /** Returns this version as that of a new leader, which supersedes what others left unfinished. */
  VoterList inTerm(long newTerm) {
    return new VoterList(
        cluster, newTerm, Math.max(version, 1), agreed, voters, roster, partitions);
  }

  VoterList next(long newTerm, List<ReplicaId> newVoters, Roster newRoster) {
    return new VoterList(cluster, newTerm, version + 1, false, newVoters, newRoster, partitions);
  }

  VoterList with(PartitionCount count) {
    return new VoterList(cluster, term, version, agreed, voters, roster, count);
  }

  VoterList asAgreed() {
    return new VoterList(cluster, term, version + 1, true, voters, roster, partitions);
  }
}
