package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import io.vantage.server.cli.base.ApiOptions;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The optional argument that limits a list to one switch. */
final class SwitchArgument {
  static final String DPID = "Name or datapath ID, for example s1 or 1.";

  @Parameters(
      arity = "0..1",
      paramLabel = "SWITCH",
      description = "Name or datapath ID of one switch, for example s1 (default: all switches).")
  private Optional<String> name = Optional.empty();

  Optional<DatapathId> dpid(ApiOptions api) {
    return name.map(api::switchId);
  }
}
