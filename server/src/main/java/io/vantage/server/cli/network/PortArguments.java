package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.api.network.PortApi.PortResponse;
import io.vantage.server.cli.base.ApiOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The arguments that name a port of a switch. */
final class PortArguments {
  @Parameters(index = "0", paramLabel = "SWITCH", description = SwitchArgument.DPID)
  DatapathId dpid;

  @Parameters(index = "1", paramLabel = "PORT", description = "Number or name of the port.")
  private String port;

  /** Returns the number of the port. It asks the cluster if the user has given a name. */
  PortNumber number(ApiOptions api) {
    List<PortResponse> ports =
        port.matches("\\d+") ? List.of() : api.of(PortApi.class).listPorts(Optional.of(dpid));
    return ports.stream()
        .filter(each -> each.name().equals(port))
        .map(PortResponse::port)
        .findFirst()
        .orElseGet(() -> api.parse("PORT", () -> PortNumber.parse(port)));
  }
}
