package io.vantage.cluster.fake;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;

/** The committed entries and the leader of one partition. Only its thread changes them. */
final class FakePartition {
  record Entry(long term, long millis, byte[] update) {}

  final ScheduledExecutorService thread;
  final List<Entry> entries = new ArrayList<>();
  final List<FakeLog> logs = new CopyOnWriteArrayList<>();
  volatile Leadership leadership;

  FakePartition(PartitionId id, ReplicaId leader, ScheduledExecutorService thread) {
    this.thread = thread;
    this.leadership = new Leadership(id, 1, Optional.of(leader));
  }

  void lead(Optional<ReplicaId> leader) {
    leadership = new Leadership(leadership.partition(), leadership.term() + 1, leader);
    logs.forEach(FakeLog::follow);
    logs.forEach(FakeLog::retry);
  }

  /** Returns a state that has applied all entries, from which a snapshot can be taken. */
  Optional<FakeState> newestState() {
    return logs.stream()
        .map(log -> log.state)
        .filter(state -> state.applied() == entries.size())
        .findFirst();
  }
}
