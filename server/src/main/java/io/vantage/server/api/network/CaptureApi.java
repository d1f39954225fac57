package io.vantage.server.api.network;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Shows what the switches and the replicas say to each other. */
@Description("The OpenFlow messages between switches and replicas.")
public interface CaptureApi {
  @Description("An OpenFlow message on a TCP connection.")
  record MessageResponse(
      @Description("When the replica has read or written it, by its own clock.") Instant time,
      @Description("Missing if the connection has ended before the switch has named itself.")
          Optional<DatapathId> dpid,
      @Description("The replica that has the connection. It may relay it to the master.")
          ReplicaId replica,
      @Description("The switch's IP address and TCP port.") String switchEndpoint,
      @Description("The replica's IP address.") String replicaAddress,
      @Description("Whether the switch has sent it.") boolean fromSwitch,
      @Description("The type, for example PACKET_IN.") String type,
      @Description("The transaction ID, which a reply shares with its request.") long xid,
      @Description("The most important contents, for people.") String details,
      @Description("The whole message, in hexadecimal.") String data) {}

  @Description("The next messages of a capture.")
  record CaptureResponse(
      @Description("In the order of their times.") List<MessageResponse> messages,
      @Description("The value of 'after' for the next request, which may go to any replica.")
          String next,
      @Description("Why messages are missing.") List<String> warnings) {}

  @RequiresRole(Role.OPERATOR)
  @Route(
      value = "GET capture",
      waits = true,
      audited = true,
      replicated = false,
      notes =
          "The first request starts the capture on all replicas. It ends ten seconds after the last one.")
  @Description("Returns the OpenFlow messages since the previous request")
  CaptureResponse readCapture(
      @Description("Only the messages of this switch.") Optional<DatapathId> dpid,
      @Description("Whether to include echoes, probes, and readings of tables and counters.")
          @Default("false")
          boolean all,
      @Description("The value of 'next' in the previous response.") Optional<String> after);
}
