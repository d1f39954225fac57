package io.vantage.server.api.network;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.server.api.Json;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists ports, enables and disables them, and configures their queues. */
@Description("Ports and their queues. The cluster stores these settings, and puts them back.")
public interface PortApi {
  String PORT = "Number or name of the port. A setting that is made by name follows that name.";
  String NEEDS_OVSDB =
      "Needs the database of Open vSwitch. If no replica can reach that database, the"
          + " error message says how to allow it.";

  /** The highest queue ID of Open vSwitch's linux-htb. */
  int MAX_QUEUE = 0xefff;

  /** The highest rate of linux-htb, which counts bytes per second in 32 bits. */
  long MAX_KBPS = 34_000_000;

  @Description("A port of a switch.")
  record PortResponse(
      DatapathId dpid,
      PortNumber port,
      @Description("Name given by the switch.") String name,
      MacAddress mac,
      @Description("Whether the port is administratively up and has a link.") boolean up,
      @Description("Current speed in kbit/s, or 0 if it is unknown.") long speedKbps) {

    public static PortResponse of(Port port) {
      PortNumber number = new PortNumber(port.number());
      return new PortResponse(
          port.dpid(), number, port.name(), port.mac(), port.up(), port.speedKbps());
    }
  }

  @Description("Whether a port is enabled.")
  @RequestBody(examples = "{\"enabled\": false}")
  record PortStateRequest(@Description("False disables the port.") boolean enabled) {}

  @Description("The state of a port that its switch has confirmed.")
  record PortStateResponse(
      DatapathId dpid,
      PortNumber port,
      @Description("Whether the port is enabled.") boolean enabled) {}

  @Description("The rates of a queue, in kbit/s.")
  @RequestBody(
      response = QueueResponse.class,
      examples = "{\"minKbps\": 2000, \"maxKbps\": 5000, \"portKbps\": 10000}")
  record QueueRates(
      @Description("The rate that the queue gets even if the port is congested.")
          @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> minKbps,
      @Description("The rate that the queue never exceeds.") @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> maxKbps,
      @Description("The rate that all queues of the port share. At first, it is the port's speed.")
          @Bounds(min = 1, max = MAX_KBPS)
          Optional<Long> portKbps) {}

  @Description("An output queue of a port.")
  record QueueResponse(
      DatapathId dpid,
      PortNumber port,
      @Description("Queue ID, for the action set_queue. Packets without that action use queue 0.")
          int id,
      @JsonUnwrapped QueueRates rates) {}

  @Description("A queue that the switch has changed.")
  record QueueChangeResponse(
      DatapathId dpid,
      PortNumber port,
      @Description("Queue ID.") int id,
      @Description(Json.WARNINGS) List<String> warnings) {}

  @Route(value = "GET ports", ofSwitch = "switches/{dpid}/ports")
  @Description("Lists the ports of all switches or one")
  List<PortResponse> listPorts(Optional<DatapathId> dpid);

  @Route(
      value = "PUT switches/{dpid}/ports/{port}/state",
      notes =
          "Responds when the switch has confirmed. A disabled port stays so when it or its switch returns.")
  @Description("Enables or disables a port")
  PortStateResponse setStateOfPort(
      DatapathId dpid, @Description(PORT) String port, @Body PortStateRequest state);

  @Route(value = "GET switches/{dpid}/queues", waits = true, notes = NEEDS_OVSDB, errors = 409)
  @Description("Lists the queues of a switch")
  List<QueueResponse> listQueues(DatapathId dpid);

  @Route(value = "PUT switches/{dpid}/ports/{port}/queues/{queue}", notes = NEEDS_OVSDB)
  @Description("Adds or replaces a queue")
  QueueChangeResponse putQueue(
      DatapathId dpid,
      @Description(PORT) String port,
      @Description("Queue ID.") @Bounds(max = MAX_QUEUE) int queue,
      @Body QueueRates rates);

  @Route(value = "DELETE switches/{dpid}/ports/{port}/queues/{queue}", notes = NEEDS_OVSDB)
  @Description("Deletes a queue")
  QueueChangeResponse removeQueue(
      DatapathId dpid,
      @Description(PORT) String port,
      @Description("Queue ID.") @Bounds(max = MAX_QUEUE) int queue);
}
