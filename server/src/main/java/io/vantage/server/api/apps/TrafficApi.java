package io.vantage.server.api.apps;

import io.vantage.model.DatapathId;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Route;
import java.util.List;

/** The operations for the app "traffic-engineering". */
@Description("Large flows of the app 'traffic-engineering'.")
public interface TrafficApi {
  @Description("One direction of a TCP or UDP connection that sends much.")
  record LargeFlowResponse(
      @Description("tcp or udp.") String protocol,
      @Description("Address and port of the sender.") String from,
      @Description("Address and port of the receiver.") String to,
      @Description("Measured rate in Mbit/s, accurate to a fifth.") double mbps,
      @Description("Its switches, or empty if the app does not steer it.") List<DatapathId> path,
      @Description("Why it has this path.") String reason) {}

  @Route(
      value = "GET traffic",
      notes =
          "This includes the flows of your own subclass of the app. The list is empty while neither runs.")
  @Description("Lists the large flows that the app traffic-engineering has found")
  List<LargeFlowResponse> listLargeFlows();
}
