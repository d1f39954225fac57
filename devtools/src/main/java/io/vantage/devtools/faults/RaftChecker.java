package io.vantage.devtools.faults;

import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.AtomixCluster;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.util.HashMap;
import java.util.Map;

/**
 * Passes the steps and the messages of all replicas to the {@link RaftSafety} of their partition.
 */
final class RaftChecker {
  private final RunHistory history;
  private final CommitProgress progress;
  private final Map<String, RaftSafety> partitionsByName = new HashMap<>();

  RaftChecker(RunHistory history) {
    this.history = history;
    this.progress = new CommitProgress(history);
  }

  private RaftSafety partition(String name) {
    return partitionsByName.computeIfAbsent(name, each -> new RaftSafety(name, history));
  }

  /**
   * Checks a replica after one of its tasks.
   *
   * @param mayLoseState whether a fault explains it if the replica has lost its state
   */
  void observe(SimulatedReplica replica, boolean mayLoseState, long nowNanos) {
    AtomixCluster cluster = (AtomixCluster) replica.cluster();
    for (PartitionId id : cluster.partitions().keySet()) {
      if (replica.isFlushing(id)) {
        continue; // Its new entries are neither durable nor acknowledged yet.
      }
      partition(id.name()).observe(replica.id(), cluster.raft(id), mayLoseState);
      progress.observe(replica.id(), cluster.raft(id), nowNanos);
    }
  }

  /** Stops expecting a replica to remember what its disk has held. */
  void forgetDisk(ReplicaId id) {
    partitionsByName.values().forEach(partition -> partition.forgetDisk(id));
  }

  /** Checks a message that leaves a replica. Subjects are like {@code raft/p1-vote}. */
  void onMessage(ReplicaId from, ReplicaId to, String subject, boolean isResponse, byte[] payload) {
    if (subject.endsWith("-vote")) {
      RaftSafety partition = partition(subject.replaceAll("raft/|-vote", ""));
      Object message = new EngineMessages().decode(payload);
      if (message instanceof VoteRequest request) {
        partition.onCandidate(from, request.term(), request.lastLogIndex(), request.lastLogTerm());
      } else if (message instanceof VoteResponse response && response.voted()) {
        partition.onVote(from, to, response.term());
      }
    } else if (subject.endsWith("-install") && isResponse) {
      InstallResponse response = new EngineMessages().decode(payload);
      if (response.status() == RaftResponse.Status.OK) {
        history.reached(RareSituation.SNAPSHOT_CHUNK, from);
      }
    } else if (subject.startsWith("elect/") && !isResponse) {
      history.reached(RareSituation.TRANSFER, to);
    } else if (subject.startsWith("fence/") && isResponse) {
      history.reached(RareSituation.FENCED, from);
    }
  }
}
