package io.vantage.server.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.MoveOutcome;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists and adds partitions, and transfers their leaders. */
@Description("Partitions and their leaders.")
public interface PartitionApi {
  @Description("A partition of the network's state.")
  record PartitionResponse(
      PartitionId id,
      @JsonInclude Optional<ReplicaId> leader,
      @Description("Raft term of the leader.") long term,
      @Description("Latest log index that this replica has applied.") long appliedIndex,
      @Description("Number of switches in the partition.") long switches,
      @Description(
              "The fault that keeps this replica from applying the partition's log, if there"
                  + " is one.")
          Optional<String> fault) {}

  @Description("The next data partition, for example p4 after p3.")
  @RequestBody(examples = "{\"id\": \"p4\"}")
  record PartitionRequest(PartitionId id) {}

  @Description("The new leader of a partition.")
  @RequestBody(examples = "{\"replica\": \"r1\", \"timeoutMs\": 3000}")
  record TransferRequest(
      ReplicaId replica,
      @Description("Time limit of the transfer, by default the setting 'transfer-timeout'.")
          @Bounds(min = 1, max = 60_000)
          Optional<Integer> timeoutMs) {}

  @Description("Result of a leadership transfer.")
  record TransferResponse(
      @Description("Whether the leader was transferred, or the replica was the leader already.")
          MoveOutcome outcome,
      PartitionId partition,
      Optional<ReplicaId> from,
      ReplicaId to,
      @Description("Raft term of the leader.") long term,
      @Description("How long commits had to wait, in milliseconds.") Optional<Double> pauseMs,
      @Description("Number of switches that the leader reaches only through another replica.")
          long relayedSwitches,
      @Description(
              "How long SEER leaves the leader in place, in seconds. It is 0 if the active"
                  + " strategy never moves leaders.")
          long pinnedSeconds) {}

  @Description("The hashes of a partition's state on all replicas.")
  record ComparisonResponse(
      PartitionId partition,
      @Description("Log index at which the states were hashed.") long index,
      @Description("Whether the hashes of all replicas that returned one are equal.") boolean equal,
      List<StateHash> replicas) {}

  @Description("The hash of a replica's state.")
  record StateHash(
      ReplicaId id,
      @JsonInclude @Description("Null if the replica is down or far behind.")
          Optional<String> hash) {}

  @Route(value = "GET partitions", diagnostic = true)
  @Description("Lists the partitions and their leaders")
  List<PartitionResponse> listPartitions();

  @Route(value = "GET partitions/{partition}", diagnostic = true)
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
      notes =
          "A replica that differs from the majority discards its own state, copies the"
              + " state of another replica, and raises an alarm.")
  @Description("Compares the states of all replicas by their hashes")
  List<ComparisonResponse> compareStates();
}
