package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import io.vantage.server.api.PortNumber;
import io.vantage.server.cli.base.ApiOptions;
import picocli.CommandLine.Parameters;

/** The arguments that name a port of a switch. */
final class PortArguments {
  @Parameters(index = "0", paramLabel = "SWITCH", description = SwitchArgument.DPID)
  private String sw;

  @Parameters(index = "1", paramLabel = "PORT", description = "Number or name of the port.")
  private String port;

  /** Returns the number of the port. It asks the cluster if the user has given a name. */
  PortNumber number(ApiOptions api) {
    return new PortNumber(api.parse("PORT", () -> api.names().port(dpid(api), port)).port());
  }

  DatapathId dpid(ApiOptions api) {
    return api.switchId(sw);
  }
}
