package io.vantage.network;

import static io.vantage.network.CommandRejectedException.rejectUnless;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The replicas that are drained, and the partitions that they take back when they are undrained.
 * The system partition stores this state, and {@link io.vantage.network.maintenance.Drain} acts on
 * it.
 */
public record DrainState(List<ReplicaId> drained, List<FormerLeader> formerLeaders) {
  public static final DrainState NONE = new DrainState(List.of(), List.of());

  /** The replica that led a partition before it was drained. */
  public record FormerLeader(PartitionId partition, ReplicaId replica) {}

  public DrainState {
    drained = List.copyOf(drained);
    formerLeaders = List.copyOf(formerLeaders);
  }

  /** Returns the partitions that a replica has not taken back yet. */
  public List<PartitionId> formerlyLedBy(ReplicaId replica) {
    return formerLeaders.stream()
        .filter(each -> each.replica.equals(replica))
        .map(FormerLeader::partition)
        .toList();
  }

  public DrainState drain(NetworkCommand.DrainReplica command) {
    ReplicaId replica = command.replica();
    rejectUnless(
        command.replicas().stream().anyMatch(id -> !id.equals(replica) && !drained.contains(id)),
        "cannot drain %s: %s",
        replica,
        drained.isEmpty()
            ? "there is no other replica"
            : "all others are drained. Undrain one of them first");
    if (drained.contains(replica)) {
      return this;
    }
    // If several leaders of a partition are drained in turn, the first one gets it back.
    List<FormerLeader> leaders = new ArrayList<>(formerLeaders);
    for (PartitionId partition : command.ledPartitions()) {
      if (leaders.stream().noneMatch(each -> each.partition.equals(partition))) {
        leaders.add(new FormerLeader(partition, replica));
      }
    }
    return new DrainState(Stream.concat(drained.stream(), Stream.of(replica)).toList(), leaders);
  }

  public DrainState undrain(ReplicaId replica) {
    return new DrainState(
        drained.stream().filter(id -> !id.equals(replica)).toList(), formerLeaders);
  }

  public DrainState forget(NetworkCommand.ForgetFormerLeader command) {
    List<FormerLeader> leaders = new ArrayList<>(formerLeaders);
    leaders.removeIf(each ->
        each.partition.equals(command.partition())
            && !(command.unlessDrained() && drained.contains(each.replica)));
    return new DrainState(drained, leaders);
  }
}
