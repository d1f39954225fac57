package io.vantage.seer.elector;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.seer.placement.Placement;
import io.vantage.seer.placement.TrackRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Prepares the other replicas to take over as the leader of a partition, or as the elector (the
 * replica that chooses the leaders). Every few seconds, the elector sends each replica the {@link
 * TrackRecord} (how much time SEER has saved), and the <em>preferred successors</em> of every
 * leader: a ranking of the replicas that should take over the partition when its leader fails or is
 * drained. The last update may be lost.
 *
 * <p>The ranking that a leader receives assumes that the leader keeps running, as it does when it
 * is drained for maintenance. The ranking that the other replicas receive assumes that the leader
 * has crashed.
 */
final class ElectorStateSync {
  static final Rpc<ElectorState, Rpc.Empty> SYNC = Rpc.of("seer/record", ElectorState.class);
  private static final double PERIOD_MILLIS = 2_000;
  private static final Received NOTHING =
      new Received(new ElectorState(-1, null, Map.of(), Double.NaN), Double.NaN);

  private final Cluster cluster;
  private final Placement placement;
  private final ResponseTimeHistory history;
  private volatile Received newest = NOTHING;

  /** Latest term in which this replica was the elector. Elector thread only. */
  private long lastTerm = -1;

  private double sentAt = Double.NEGATIVE_INFINITY;
  private long sentMoves;

  /**
   * The state sent by an elector.
   *
   * @param term the elector's term
   * @param successors the preferred next leaders of each partition, best first
   * @param measuredMillis the latest response time in the elector's {@link ResponseTimeHistory}
   */
  record ElectorState(
      long term,
      TrackRecord record,
      Map<PartitionId, List<ReplicaId>> successors,
      double measuredMillis) {}

  private record Received(ElectorState state, double atMillis) {}

  ElectorStateSync(Cluster cluster, Placement placement, ResponseTimeHistory history) {
    this.history = history;
    this.cluster = cluster;
    this.placement = placement;
  }

  /** Receives the state of an elector. Thread-safe. */
  synchronized CompletableFuture<Rpc.Empty> received(ElectorState latest) {
    if (latest.term >= newest.state.term) {
      newest = new Received(latest, Seer.nowMillis());
      setPreferredSuccessors(latest.successors());
      history.copy(latest.measuredMillis, Seer.nowMillis());
    }
    return Rpc.acknowledge();
  }

  /**
   * Passes the received track record to the {@link Placement}, if another replica has been the
   * elector more recently than this one.
   */
  void adoptTrackRecord() {
    Received latest = newest;
    if (latest.state.term > lastTerm) {
      placement.continueRecord(latest.state.record(), latest.atMillis);
    }
  }

  /** Sets the preferred successors for all partitions. Partitions that are not listed get none. */
  void setPreferredSuccessors(Map<PartitionId, List<ReplicaId>> successors) {
    cluster
        .partitions()
        .forEach((id, log) -> log.preferSuccessors(successors.getOrDefault(id, List.of())));
  }

  /**
   * Sends the state to the other replicas, if the period has passed or a transfer has completed.
   * Call it after every decision.
   */
  void broadcast(long term, double nowMillis) {
    lastTerm = term;
    TrackRecord record = placement.trackRecord(nowMillis);
    if (nowMillis - sentAt < PERIOD_MILLIS && record.moves() == sentMoves) {
      return;
    }
    sentAt = nowMillis;
    sentMoves = record.moves();
    for (Replica replica : cluster.members()) {
      Map<PartitionId, List<ReplicaId>> successors = placement.successors(replica.id());
      if (replica.id().equals(cluster.local())) {
        setPreferredSuccessors(successors);
      } else {
        ElectorState state = new ElectorState(term, record, successors, history.latestMeasured());
        SYNC.piggyback(cluster.messaging(), List.of(replica.id()), state);
      }
    }
  }
}
