package io.vantage.server.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists and adds partitions, and moves their leaders. */
@Description("Partitions and their leaders.")
public interface PartitionApi {
  @Description("A partition of the network's state.")
  record PartitionResponse(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @Description("Raft term of the leader.") long term,
      @Description("Latest log index that this replica has applied.") long appliedIndex,
      @Description("Number of switches in the partition.") long switches,
      @Description("Why this replica does not follow the partition, if it does not.")
          Optional<String> fault) {}

  @Description("The next data partition, for example p4 after p3.")
  @RequestBody(examples = "{\"id\": \"p4\"}")
  record PartitionRequest(PartitionId id) {}

  @Description("The new leader of a partition.")
  @RequestBody(examples = "{\"replica\": \"r1\", \"timeoutMs\": 3000}")
  record TransferRequest(
      ReplicaId replica,
      @Description("Time limit of the transfer, by default the setting transfer-timeout.")
          @Bounds(min = 1, max = 60_000)
          Optional<Integer> timeoutMs) {}

  @Description("Result of a leadership transfer.")
  record TransferResponse(
      @Description("Whether the leadership moved.") MoveOutcome outcome,
      PartitionId partition,
      Optional<ReplicaId> from,
      ReplicaId to,
      @Description("Raft term of the leader.") long term,
      @Description("How long commits had to wait, in milliseconds.") Optional<Double> pauseMs,
      @Description("Number of switches that the leader reaches only through another replica.")
          long relayedSwitches,
      @Description("How long SEER leaves the leader in place, in seconds. 0 if it never moves it.")
          long pinnedSeconds) {}

  @Description("The hashes of a partition's state on all replicas.")
  record ComparisonResponse(
      PartitionId partition,
      @Description("Log index at which the states were hashed.") long index,
      @Description("Whether all hashes that were given are equal.") boolean equal,
      List<StateHash> replicas) {}

  @Description("The hash of a replica's state.")
  record StateHash(
      ReplicaId id,
      @JsonInclude @Description("Null if the replica is down or far behind.")
          Optional<String> hash) {}

  @Route("GET partitions")
  @Description("Lists the partitions and their leaders")
  List<PartitionResponse> listPartitions();

  @Route("GET partitions/{partition}")
  @Description("Returns a partition and its leader")
  PartitionResponse getPartition(PartitionId partition);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "POST partitions",
      notes =
          "Responds when the partition has a leader. Repeating the request has no further effect. It"
              + " is refused during a membership change or an upgrade.")
  @Description("Adds a data partition")
  PartitionResponse addPartition(@Body PartitionRequest partition);

  @Route("POST partitions/{partition}/leader")
  @Description("Transfers the leadership of a partition to a replica")
  TransferResponse transferLeadership(PartitionId partition, @Body TransferRequest transfer);

  @Route(
      value = "POST comparisons",
      notes = "A replica that differs from the majority replaces its state, and raises an alarm.")
  @Description("Compares the states of all replicas by their hashes")
  List<ComparisonResponse> compareStates();
}
