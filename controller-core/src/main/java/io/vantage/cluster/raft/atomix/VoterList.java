package io.vantage.cluster.raft.atomix;

import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Set;

/**
 * One version of a partition's voters. It is stored beside the log, so truncating or compacting the
 * log does not affect it. Of two versions, the one with the later term wins (ADR 39).
 *
 * @param cluster the ID that distinguishes this cluster from others, or 0 while it is unknown
 * @param term the term of the leader that wrote this version
 * @param version 0 for a list from the settings, 1 for the first leader's list, and one more for
 *     each change
 * @param agreed whether a majority of the voters has stored this version, which every later leader
 *     therefore has
 * @param membership the cluster's membership. It is used only in the system partition
 * @param partitions the number of data partitions. It is used only in the system partition
 */
record VoterList(
    long cluster,
    long term,
    long version,
    boolean agreed,
    List<ReplicaId> voters,
    ClusterMembership membership,
    PartitionCount partitions) {
  VoterList {
    voters = List.copyOf(voters);
  }

  /** Identifies a list. Two replicas whose lists have the same version need not exchange them. */
  record Version(long cluster, long term, long number) {}

  Version asVersion() {
    return new Version(cluster, term, version);
  }

  boolean hasVersion(Version other) {
    return cluster == other.cluster && term == other.term && version == other.number;
  }

  static VoterList configured(List<ReplicaId> voters, ClusterMembership membership) {
    return new VoterList(0, 0, 0, true, voters, membership, PartitionCount.of(0));
  }

  /** Returns whether a change of members or partitions has ever been started. */
  boolean hasChanged() {
    return version > 1;
  }

  boolean isNewerThan(VoterList other) {
    return term != other.term ? term > other.term : version > other.version;
  }

  boolean belongsToAnotherCluster(Version other) {
    return cluster != 0 && other.cluster != 0 && cluster != other.cluster;
  }

  boolean includes(ReplicaId id) {
    return voters.contains(id) || membership.find(id).isPresent();
  }

  boolean hasVoters(List<ReplicaId> expected) {
    return Set.copyOf(voters).equals(Set.copyOf(expected));
  }

  VoterList inCluster(long id) {
    return new VoterList(id, term, version, agreed, voters, membership, partitions);
  }

  /**
   * Returns this version with a new leader's term, so that it overrides unfinished changes of
   * earlier leaders.
   */
  VoterList inTerm(long newTerm) {
    return new VoterList(
        cluster, newTerm, Math.max(version, 1), agreed, voters, membership, partitions);
  }

  VoterList next(long newTerm, List<ReplicaId> newVoters, ClusterMembership newMembership) {
    return new VoterList(
        cluster, newTerm, version + 1, false, newVoters, newMembership, partitions);
  }

  VoterList with(PartitionCount count) {
    return new VoterList(cluster, term, version, agreed, voters, membership, count);
  }

  VoterList asAgreed() {
    return new VoterList(cluster, term, version + 1, true, voters, membership, partitions);
  }
}
