package io.vantage.server.api.network;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchDescription;
import io.vantage.server.api.Commit;
import io.vantage.server.api.MoveOutcome;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists switches, moves them between partitions, and removes them. */
@Description("Switches.")
public interface SwitchApi {
  @Description("A switch. Its properties are missing or empty if it has never connected.")
  record SwitchResponse(
      DatapathId id,
      @Description("Name of the switch, unless another one has the same.") Optional<String> name,
      @Description("Whether the switch is connected to its master.") boolean connected,
      @Description("OpenFlow version of the connection, for example 1.3.")
          Optional<String> openflow,
      @Description("Number of flow tables.") Optional<Integer> tables,
      @JsonUnwrapped SwitchDescription description,
      @Description("Number of ports.") int ports,
      @JsonInclude Optional<PartitionId> partition,
      @Description("New partition, while the switch is being moved.")
          Optional<PartitionId> movingTo,
      @JsonInclude Optional<ReplicaId> master,
      @Description(
              "Replica that relays for the master, if the master has no connection of its own.")
          Optional<ReplicaId> via,
      @Description("Replicas that the switch is connected to.") List<ReplicaId> replicas,
      @Description("Why the switch cannot be reached, and how to fix that.")
          Optional<String> problem) {}

  @Description("The new partition of a switch.")
  @RequestBody(examples = "{\"partition\": \"p2\", \"timeoutMs\": 15000}")
  record SwitchMoveRequest(
      PartitionId partition,
      @Description("How long to wait for the result.")
          @Bounds(min = 1, max = 120_000)
          @Default("15000")
          int timeoutMs) {}

  @Description("Result of moving a switch.")
  record SwitchMoveResponse(
      @Description("Whether the switch moved.") MoveOutcome outcome,
      DatapathId dpid,
      Optional<PartitionId> from,
      PartitionId to,
      @Description("How long changes to the switch had to wait, in milliseconds.")
          Optional<Double> pauseMs) {}

  @Route("GET switches")
  @Description("Lists the switches")
  List<SwitchResponse> listSwitches();

  @Route("GET switches/{dpid}")
  @Description("Returns a switch")
  SwitchResponse getSwitch(DatapathId dpid);

  @Route(
      value = "DELETE switches/{dpid}",
      notes = "Also deletes its ports, links, flow rules, groups and meters.")
  @Description("Removes a disconnected switch from the cluster")
  Commit forgetSwitch(DatapathId dpid);

  @Route(
      value = "PUT switches/{dpid}/partition",
      notes = "Changes to the switch wait until the move is over, so none is lost.")
  @Description("Moves a switch and its state to another partition")
  SwitchMoveResponse moveSwitch(DatapathId dpid, @Body SwitchMoveRequest move);
}
