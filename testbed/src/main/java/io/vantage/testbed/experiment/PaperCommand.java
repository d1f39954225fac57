package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.experiment.report.PaperFigures;
import io.vantage.testbed.experiment.report.ResultFolder;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code vantage experiment paper}, which repeats the evaluation of the SEER paper. */
@Command(
    name = "paper",
    description = {
      "Repeats the figures of the SEER paper in simulation.",
      "It writes our versions of Figures 2, 4, 5, 6 and 7 of arXiv 2104.01355, and a table of our gains beside the paper's. This takes about 30 minutes on two cores."
    },
    footer = {"  vantage experiment paper --out paper"})
final class PaperCommand extends LocalCommand {
  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Folder for the figures, the data and the report (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("paper");

  @Option(
      names = "--injections",
      paramLabel = "N",
      description =
          "Disturbances in each run of Figure 5 (default: ${DEFAULT-VALUE}, as in the paper).")
  private int injections = 30;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Repetitions for Figure 5 (default: ${DEFAULT-VALUE}).")
  private int seeds = 2;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The first seed (default: ${DEFAULT-VALUE}).")
  private int seed = 1;

  @Option(
      names = "--replicas",
      split = ",",
      paramLabel = "N",
      defaultValue = "3,5,7",
      description = "Numbers of replicas (default: ${DEFAULT-VALUE}).")
  private List<Integer> replicas;

  @Override
  public Integer call() throws Exception {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    ResultFolder folder = orUsageError(() -> new ResultFolder(directory, commandLineText()));
    try (Scratch scratch = SimulatedCluster.scratch(1);
        RunQueue queue = RunQueue.simulated(Optional.of(directory), new ProgressLine(err()))) {
      PaperFigures figures =
          orUsageError(() -> {
            checkArgument(
                injections >= 2 && injections <= 720,
                "--injections must be from 2 to 720, not %s",
                injections);
            return new PaperFigures(
                queue, replicas.stream().distinct().toList(), injections, seeds, seed);
          });
      out().println(figures.write(folder, scratch.path()));
    } catch (CompletionException e) {
      throw new CliException(ExitCode.FAILED, "a run failed: " + e.getCause().getMessage());
    }
    err().println("The figures are in " + directory + ". Open paper.html there.");
    return ExitCode.OK;
  }
}
