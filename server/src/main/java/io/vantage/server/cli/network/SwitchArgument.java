package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The optional argument that limits a list to one switch. */
final class SwitchArgument {
  static final String DPID = "Datapath ID, for example 1 or 0000000000000001.";

  @Parameters(
      arity = "0..1",
      paramLabel = "SWITCH",
      description = "Datapath ID of one switch, for example 1 (default: all switches).")
  Optional<DatapathId> dpid = Optional.empty();
}
