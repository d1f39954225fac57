package io.vantage.server.rest;

import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;

@Description("The configuration of ports, which the switches keep themselves.")
record PortsResource(ApiContext backend) {
  private static final String ONE = "devices/{device}/ports/{port}";

  @Description("Whether a port is switched on.")
  @Sent(examples = "{\"enabled\": false}")
  private record PortStateSent(@Description("False switches the port off.") boolean enabled) {}

  @Description("What the switch has confirmed.")
  private record PortStateAnswer(
      DatapathId device,
      Json.PortNumber port,
      @Description("Whether the port is switched on.") boolean enabled) {}

  @Route(
      value = "PUT " + ONE + "/state",
      notes =
          "Answers when the switch has confirmed. The cluster does not store the state: a switch"
              + " that restarts may switch the port on again.")
  @Description("Switches a port on or off")
  PortStateAnswer setStateOfPort(DatapathId device, Json.PortNumber port, PortStateSent body) {
    ApiContext.confirmed(backend.switches().enable(find(device, port), body.enabled));
    return new PortStateAnswer(device, port, body.enabled);
  }

  private Port find(DatapathId device, Json.PortNumber port) {
    return Problem.find(
        "switch " + device + " has no port",
        PortNumbers.text(port.number()),
        backend.view().topology().portsOf(device),
        each -> PortNumbers.text(each.number()));
  }
}
