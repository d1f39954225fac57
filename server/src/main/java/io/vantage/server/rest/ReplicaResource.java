package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.admin.Maintenance;
import io.vantage.server.api.Commit;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.config.ReplicaSettings;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Serves the operations on replicas. */
record ReplicaResource(ReplicaSettings settings, Maintenance maintenance, PartitionApi partitions)
    implements ReplicaApi {
  private Cluster cluster() {
    return maintenance.state().cluster();
  }

  @Override
  public ClusterResponse getCluster() {
    return new ClusterResponse(
        maintenance.health().local(),
        ProcessHandle.current().pid(),
        settings.dataDirectory().toString(),
        settings.http().wan().map(URI::toString),
        listReplicas(),
        partitions.listPartitions());
  }

  @Override
  public List<ReplicaResponse> listReplicas() {
    return cluster().members().stream().map(this::toResponse).toList();
  }

  private ReplicaResponse toResponse(Replica replica) {
    ReplicaId id = replica.id();
    List<PartitionId> leads =
        cluster().partitions().values().stream()
            .filter(log -> log.leadership().isLedBy(id))
            .map(PartitionLog::id)
            .toList();
    return new ReplicaResponse(
        id,
        replica.host(),
        replica.port(),
        id.equals(cluster().local()),
        leads,
        maintenance.isDrained(id));
  }

  @Override
  public List<ReplicaHealth> listMembers() {
    return maintenance.health().ofAll();
  }

  @Override
  public DrainResponse drainReplica(ReplicaId replica) {
    return maintenance.drain(replica);
  }

  @Override
  public Commit undrainReplica(ReplicaId replica) {
    return maintenance.undrain(replica);
  }

  @Override
  public MembershipResponse getMemberChange() {
    ClusterMembership membership = cluster().membership();
    return new MembershipResponse(
        membership.ids(),
        membership.change().joining().map(Replica::id),
        membership.change().leaving(),
        membership.removed().stream().filter(membership::isRemoved).distinct().toList());
  }

  @Override
  public MembershipResponse changeMembers(MembershipRequest change) {
    checkField(
        change.add().isPresent() || change.remove().isPresent(),
        "body",
        "must have add, remove or both");
    checkField(
        change.add().filter(added -> added.host().isBlank()).isEmpty(),
        "add.host",
        "must not be empty");
    Optional<Replica> added =
        change.add().map(each -> new Replica(each.id(), each.host(), each.port()));
    maintenance.changeMembers(new MemberChange(added, change.remove()));
    return getMemberChange();
  }

  @Override
  public MembershipResponse cancelMemberChange() {
    maintenance.changeMembers(MemberChange.NONE);
    return getMemberChange();
  }
}
