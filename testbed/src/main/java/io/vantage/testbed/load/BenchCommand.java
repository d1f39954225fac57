package io.vantage.testbed.load;

import io.vantage.testbed.experiment.BenchTasksCommand;
import io.vantage.testbed.wan.RelayLoad;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code vantage bench}: groups the load generators. */
@Command(
    name = "bench",
    description = "Load generators.",
    subcommands = {
      BenchPacketInCommand.class,
      BenchFailoverCommand.class,
      BenchRestartCommand.class,
      BenchFlapsCommand.class,
      BenchMembersCommand.class,
      BenchScaleCommand.class,
      BenchTasksCommand.class,
      BenchPlacementCommand.class
    })
public final class BenchCommand {
  @Spec private CommandSpec command;

  @Command(
      description = {
        "Measures the relay of the emulated network.",
        "Shows round trips at set delays, and the total throughput of 40 pairs."
      })
  void relay() throws IOException, InterruptedException {
    RelayLoad.report(command.commandLine().getOut());
  }
}
