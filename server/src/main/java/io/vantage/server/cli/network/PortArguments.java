package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.server.api.PortNumber;
import io.vantage.server.cli.base.ApiOptions;
import picocli.CommandLine.Parameters;

/** The arguments that name a port of a switch. */
final class PortArguments {
  @Parameters(index = "0", paramLabel = "SWITCH", description = SwitchArgument.DPID)
  private String sw;

  @Parameters(index = "1", paramLabel = "PORT", description = "Number or name of the port.")
  String port;

  /** Describes the port of a response. A port that is away has no number. */
  String describe(DatapathId dpid, PortNumber number) {
    return dpid + "/" + (number.number() == PortNumbers.ANY ? port : number.toString());
  }

  DatapathId dpid(ApiOptions api) {
    return api.switchId(sw);
  }
}
