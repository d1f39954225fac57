package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.DatapathId;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.TaskCosts;
import io.vantage.testbed.topology.ReplicaSitesCommand;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.wan.WanEmulator;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code vantage experiment run}, which compares a live cluster with the simulation. */
@Command(
    name = "run",
    description = {
      "Runs one experiment both live and in simulation.",
      "Both serve the same requests while delays are injected, and the command shows"
          + " how much the results differ. There is one run for each fixed leader, and one for"
          + " each strategy.",
      "The live replicas are processes on this machine, with emulated switches and an"
          + " emulated wide-area network. With the defaults, this takes less than 10 minutes."
    },
    footer = {"  vantage experiment run --replicas 3 --out results"})
final class ExperimentRunCommand extends ReplicaSitesCommand {
  private static final int REPLICAS = 5;
  private static final double INTERVAL_SECONDS = 5;

  /**
   * The mean time between two requests of a client. Five replicas on two cores can serve this load,
   * but not the higher load of the SEER paper.
   */
  private static final double SPACING_MILLIS = 200;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas (default: 5, or as many as --at names).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--strategy",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "vantage",
      completionCandidates = EvaluateOptions.StrategyNames.class,
      description =
          "Strategies as in 'vantage evaluate', or 'native' for none (default:"
              + " ${DEFAULT-VALUE}).")
  private List<String> strategies;

  @Option(
      names = "--injections",
      paramLabel = "N",
      description = "Injected delays per run, one every 5 s (default: ${DEFAULT-VALUE}).")
  private int injections = 5;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Selects the requests and injections (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for the results and the command line (default: experiment-TIME).")
  private Optional<Path> directory = Optional.empty();

  @Override
  public Integer call() throws Exception {
    String time = LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss"));
    Path folder = directory.orElse(Path.of("experiment-" + time));
    Cell cell =
        orUsageError(
            () -> {
              EvaluationFiles.checkWritable(folder);
              return cell();
            });
    // Hide the warnings of simulated replicas, which live replicas log too.
    SimulatedCluster.log(SimulatedCluster.LogLevel.ERROR);
    Trial live = live(cell);
    Trial simulated;
    try (Scratch scratch = SimulatedCluster.scratch(1)) {
      simulated = Trial.run(cell, seed, SimulatedRun.in(scratch.path(), TaskCosts::nanos));
    }
    List<Comparison> runs = Comparison.of(live, simulated);
    EvaluationFiles.write(folder, commandLineText(), runs);
    Comparison.report(runs, cell.replicas(), out());
    out().println("The data is in " + folder + ".");
    return 0;
  }

  /**
   * Returns the combination of parameters that is run both live and in simulation.
   *
   * @throws IllegalArgumentException if an option has an invalid value
   */
  private Cell cell() {
    checkArgument(
        injections >= 1 && injections <= 720,
        "--injections must be from 1 to 720, not %s",
        injections);
    Sites sites = sites();
    int[] replicaSites = replicaSites(sites, replicas, REPLICAS);
    checkArgument(replicaSites.length >= 2, "the number of replicas must be at least 2, not 1");
    return new Cell(
        sites,
        replicaSites,
        Cell.word(Scenario.DELAY),
        Cell.Partitioning.SINGLE,
        Cell.Balance.BALANCED,
        SPACING_MILLIS,
        runSeed -> Scenario.DELAY.trace(replicaSites.length, injections, INTERVAL_SECONDS, runSeed),
        EvaluateOptions.compared(strategies),
        List.of(seed));
  }

  private Trial live(Cell cell) throws Exception {
    err().println("starting the replicas and warming them up, which takes some minutes ...");
    LocalClusterPlan plan =
        new LocalClusterPlan(cell.replicas(), cell.partitions(), List.of(), "text")
            .throughWanEmulator();
    try (Scratch files = Scratch.onDisk("vantage-experiment");
        WanEmulator emulator = new WanEmulator(cell.sites(), cell.replicaSites());
        ClusterProcesses cluster =
            new ClusterProcesses(files.path(), plan, ReplicaProcess.Jit.QUICK);
        EmulatedNetwork network =
            new EmulatedNetwork(cell.sites().topology(), emulator::controllers)) {
      List<DatapathId> switches = cluster.awaitNetwork(network.size());
      LiveRunner runner = new LiveRunner(cluster, switches, emulator.wan());
      runner.warmUp(cell, cell.experiment(seed).trace().endSeconds());
      return Trial.run(cell, seed, runner.withProgress(new ProgressLine(err()), cell.runs()));
    }
  }
}
