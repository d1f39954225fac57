package io.vantage.devtools;

import io.vantage.devtools.bench.BenchFailoverCommand;
import io.vantage.devtools.bench.TaskCostsCommand;
import io.vantage.devtools.damage.DamageSweepCommand;
import io.vantage.devtools.docs.ReferenceCommand;
import io.vantage.devtools.faults.FaultTestCommand;
import io.vantage.devtools.load.BenchPacketInsCommand;
import io.vantage.devtools.mutations.MutateCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Runs the commands for developers. This is the main class of {@code scripts/devtools}. */
@Command(
    name = "scripts/devtools",
    description = "Tools for developers of Vantage. They are not shipped.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      FaultTestCommand.class,
      DamageSweepCommand.class,
      MutateCommand.class,
      ReferenceCommand.class,
      BenchFailoverCommand.class,
      BenchPacketInsCommand.class,
      TaskCostsCommand.class
    })
public final class Devtools {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help message and exit.")
  boolean help;

  private Devtools() {}

  public static void main(String[] args) {
    System.exit(commandLine().execute(args));
  }

  /** Returns the command line with all commands, ready to {@link CommandLine#execute}. */
  public static CommandLine commandLine() {
    return new CommandLine(new Devtools()).setCaseInsensitiveEnumValuesAllowed(true);
  }
}
