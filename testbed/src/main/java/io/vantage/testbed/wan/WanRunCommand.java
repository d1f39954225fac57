package io.vantage.testbed.wan;

import io.vantage.server.cli.base.ExitCode;
import io.vantage.testbed.topology.ReplicaSitesCommand;
import io.vantage.testbed.topology.Sites;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code vantage wan run}, which runs the emulator in the foreground. */
@Command(
    name = "run",
    description = {
      "Runs the emulator in the foreground until Ctrl-C.",
      "Start replicas that use it with 'vantage cluster start --over-wan'. Mininet with"
          + " '--controller vantage,N,at=auto' starts and stops the emulator by itself."
    },
    footer = {"  vantage wan run --topology internet2 --replicas 3"})
final class WanRunCommand extends ReplicaSitesCommand {
  private static final int DEFAULT_REPLICAS = 3;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas (default: 3, or as many as --at names).")
  private Optional<Integer> replicas = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Sites sites = orUsageError(this::sites);
    int[] replicaSites = orUsageError(() -> replicaSites(sites, replicas, DEFAULT_REPLICAS));
    try (WanEmulator emulator = new WanEmulator(sites, replicaSites)) {
      emulator.status().replicas().stream()
          .map(replica -> replica.id() + " is at " + replica.site())
          .forEach(out()::println);
      out().println("ready: change delays with 'vantage wan'");
      new CountDownLatch(1).await();
      return ExitCode.OK;
    }
  }
}
