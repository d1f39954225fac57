package io.vantage.server.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.Commit;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.cluster.PartitionApi.PartitionResponse;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists, drains, adds and removes replicas. */
@Description("The replicas of the cluster.")
public interface ReplicaApi {
  @Description("A replica and the address where the others reach it.")
  record ReplicaResponse(
      ReplicaId id,
      @Description("Its address or host name.") String host,
      @Description("Its TCP port for the other replicas.") int port,
      @Description("Whether this is the replica that serves the request.") boolean local,
      @Description("Partitions that the replica leads.") List<PartitionId> leads,
      @Description("Whether the replica is drained, so that it leads nothing.") boolean drained) {}

  @Description("The health of a replica, as that replica reports it.")
  record ReplicaHealth(
      ReplicaId id,
      @Description("Whether the replica responded within a second.") boolean reachable,
      @Description("Whether the replica is reachable and ready.") boolean ready,
      @Description("Why it is not ready.") List<String> reasons,
      @JsonInclude @Description("URL of its API, for example http://192.0.2.1:8181.")
          Optional<String> url) {}

  @Description("The cluster as this replica sees it.")
  record ClusterResponse(
      @JsonUnwrapped HealthResponse health,
      @Description("Process ID of this replica.") long process,
      @Description("Data directory of this replica.") String data,
      @Description("URL of the WAN emulator, if this replica uses one.") Optional<String> wanUrl,
      List<ReplicaResponse> replicas,
      List<PartitionResponse> partitions) {}

  @Description("A drained replica, and the risks of stopping it.")
  record DrainResponse(
      ReplicaId replica,
      @Description("Switches that are connected to no other replica.")
          List<DatapathId> exclusiveSwitches,
      @Description(
              "The replicas that are drained or not ready. The list is empty if the remaining"
                  + " replicas form a majority. Otherwise, no change can be made while all listed"
                  + " replicas are down.")
          List<ReplicaId> neededForMajority) {}

  @Description("A replica that runs with an empty data directory and the setting 'join = true'.")
  @RequestBody
  record NewReplica(
      ReplicaId id,
      @Description("Address or host name where the others reach it.") String host,
      @Description("Its TCP port for the other replicas.")
          @Bounds(min = 1, max = 65_535)
          @Default("5679")
          int port) {}

  @Description("A replica to add, one to remove, or both for a replacement.")
  @RequestBody(
      examples = "{\"add\": {\"id\": \"r4\", \"host\": \"192.0.2.4\"}, \"remove\": \"r2\"}")
  record MembershipRequest(Optional<NewReplica> add, Optional<ReplicaId> remove) {}

  @Description("The membership of the cluster, and its change in progress.")
  record MembershipResponse(
      @Description("All replicas, including one that joins or leaves.") List<ReplicaId> members,
      Optional<ReplicaId> joining,
      Optional<ReplicaId> leaving,
      @Description("Former replicas, unless a new one has the same name.")
          List<ReplicaId> removed) {}

  @Route(value = "GET cluster", diagnostic = true)
  @Description("Returns this replica's view of the cluster")
  ClusterResponse getCluster();

  @Route(value = "GET replicas", diagnostic = true)
  @Description("Lists the replicas of the cluster")
  List<ReplicaResponse> listReplicas();

  @Route(value = "GET members", diagnostic = true, waits = true)
  @Description("Lists the current health of every replica")
  List<ReplicaHealth> listMembers();

  @Route(
      value = "PUT replicas/{replica}/drain",
      notes =
          "No request fails. The replica leads nothing until it is undrained, even after a restart."
              + " The drain is complete when the list of replicas shows that it leads no partition.")
  @Description("Moves all leadership away from a replica")
  DrainResponse drainReplica(ReplicaId replica);

  @Route(
      value = "DELETE replicas/{replica}/drain",
      notes =
          "Wait until the replica is ready, because it cannot take back its partitions while it is"
              + " catching up. A partition is not given back if its leader was transferred by"
              + " hand since the drain.")
  @Description("Lets a replica lead again, starting with the partitions that it led before")
  Commit undrainReplica(ReplicaId replica);

  @Route(value = "GET members/change", diagnostic = true, waits = true)
  @Description("Returns the membership change in progress")
  MembershipResponse getMemberChange();

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "PUT members/change",
      notes =
          "The cluster finishes the change by itself. It is done when no replica is joining or"
              + " leaving. Repeating the request has no further effect. It is refused during another"
              + " change, if the new cluster would have no majority, or if a switch is connected only"
              + " to the replica that leaves.")
  @Description("Begins to add, remove or replace a replica")
  MembershipResponse changeMembers(@Body MembershipRequest change);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "DELETE members/change",
      notes =
          "A joining replica is removed. A leaving one stays, unless it has already"
              + " stopped voting in Raft.")
  @Description("Cancels the membership change in progress")
  MembershipResponse cancelMemberChange();
}
