package io.vantage.testbed.wan;

import io.vantage.server.cli.ExitCode;
import io.vantage.testbed.topology.PlacingCommand;
import io.vantage.testbed.topology.Sites;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage wan run}. */
@Command(
    name = "run",
    description = {
      "Runs the emulated network in the foreground until it is stopped (SIGTERM, Ctrl-C).",
      "Replicas join with 'vantage cluster start --over-wan', Mininet with",
      "'--controller vantage,N,at=auto', which starts and stops it itself."
    })
final class WanRunCommand extends PlacingCommand {
  private static final int REPLICAS = 3;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas (default: 3, or as many as --at names).")
  private Optional<Integer> replicas = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Sites sites = checked(this::sites);
    int[] places = checked(() -> places(sites, replicas, REPLICAS));
    try (WanEmulator emulator = new WanEmulator(sites, places)) {
      emulator.getWideArea().replicas().stream()
          .map(replica -> replica.id() + " is at " + replica.place())
          .forEach(out()::println);
      out().println("ready: change delays with 'vantage wan'");
      new CountDownLatch(1).await();
      return ExitCode.OK;
    }
  }
}
