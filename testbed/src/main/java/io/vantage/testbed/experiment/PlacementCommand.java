package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Table;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.report.ResultFolder;
import io.vantage.testbed.experiment.report.ResultTable;
import io.vantage.testbed.experiment.report.SiteMap;
import io.vantage.testbed.experiment.run.RunQueue;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.topology.SiteRanking;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code vantage placement}, which answers the question where the replicas should be.
 */
@Command(
    name = "placement",
    description = {
      "Finds the best sites for the replicas of a network.",
      "It ranks the sites by the predicted time to set up a flow. That is the round trip from a switch to its leader, plus the one from the leader to a majority of the replicas, plus the CPU time. It also predicts this time after the failure of the most important replica, and draws the first choice."
    },
    footer = {"  vantage placement --topology internet2 --replicas 3"})
public final class PlacementCommand extends LocalCommand {
  private static final int MAX_REPLICAS = 25;
  private static final int RANDOM_PLACEMENTS = 10;

  /** A quiet network with enough flows to weigh all switches about equally. */
  private static final Map<String, String> SIMULATED_LOAD =
      Map.of("scenario", "quiet", "rate", "40", "duration", "20s");

  /**
   * One row of the output.
   *
   * @param choice the rank, or how else the sites were chosen
   * @param afterFailureMs infinite if no majority would be left
   * @param simulatedMs NaN without {@code --simulate}
   */
  record Choice(
      String choice,
      List<String> sites,
      double predictedMs,
      double afterFailureMs,
      double simulatedMs) {}

  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE",
      description =
          "Network, by name or as a file in GraphML, GML or node-link JSON (default: ${DEFAULT-VALUE}).")
  private String topology = "internet2";

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas (default: ${DEFAULT-VALUE}).")
  private int replicas = 3;

  @Option(
      names = "--top",
      paramLabel = "N",
      description = "Number of placements to list (default: ${DEFAULT-VALUE}).")
  private int top = 5;

  @Option(
      names = "--cost",
      paramLabel = "TIME",
      description = "CPU time of a request, as in an experiment (default: ${DEFAULT-VALUE}).")
  private String cost = "2ms";

  @Option(names = "--after-failure", description = "Ranks by the time after a failure.")
  private boolean afterFailure;

  @Option(
      names = "--simulate",
      description = "Checks the predictions in simulation, also for ten random placements.")
  private boolean simulate;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The seed for --simulate (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "The drawing (default: ${DEFAULT-VALUE}).")
  private Path drawing = Path.of("placement.svg");

  @Option(names = "--json", description = "Prints the rows as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Sites sites = orUsageError(this::sites);
    SiteRanking ranking = orUsageError(() -> new SiteRanking(sites, replicas));
    double processing =
        orUsageError(
                () -> ExperimentFile.read(Optional.empty(), Map.of("cost", cost), warning -> {}))
            .get(0)
            .load()
            .processingMillis();
    Map<String, int[]> placements = new LinkedHashMap<>();
    ranking
        .best(top, afterFailure)
        .forEach(each -> placements.put(Integer.toString(placements.size() + 1), each));
    placements.put("k-median", sites.median(replicas));
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 1; simulate && i <= RANDOM_PLACEMENTS; i++) {
      placements.put(
          "random " + i,
          random.ints(0, sites.size()).distinct().limit(replicas).sorted().toArray());
    }
    int[] best = placements.get("1");
    try {
      Files.writeString(
          drawing,
          SiteMap.draw(
              sites,
              best,
              String.format(
                  Locale.ROOT,
                  "%s with %d replicas: %.1f ms to set up a flow",
                  sites.name(),
                  replicas,
                  processing + ranking.millis(best))));
    } catch (IOException e) {
      throw new CliException(
          ExitCode.USAGE, "cannot write " + drawing + ". Choose another file with --out");
    }
    Map<String, Double> simulated = simulate ? simulate(sites, placements) : Map.of();
    List<Choice> choices = new ArrayList<>();
    placements.forEach((name, at) ->
        choices.add(
            new Choice(
                name,
                Arrays.stream(at).mapToObj(sites::label).toList(),
                processing + ranking.millis(at),
                processing + ranking.millisAfterFailure(at),
                simulated.getOrDefault(name, Double.NaN))));
    if (json) {
      out().println(ResultFolder.json(choices));
    } else {
      print(choices);
    }
    err()
        .println(
            "\n"
                + (ranking.isExhaustive()
                    ? ""
                    : "There are too many placements to try them all, so a better one may exist.\n")
                + "The first choice is drawn in "
                + drawing
                + ".");
    return ExitCode.OK;
  }

  private Sites sites() {
    int min = simulate ? 2 : 1;
    checkArgument(
        replicas >= min && replicas <= MAX_REPLICAS,
        "--replicas must be from %s to %s, not %s",
        min,
        MAX_REPLICAS,
        replicas);
    checkArgument(
        replicas >= 3 || !afterFailure,
        "--after-failure needs at least 3 replicas, because fewer survive no failure");
    checkArgument(top >= 1, "--top must be at least 1, not %s", top);
    TopologySpec network = Topologies.of(topology);
    network.warnings().forEach(err()::println);
    return new Sites(network);
  }

  /** Returns the mean response time of each placement, with SEER choosing the leaders. */
  private Map<String, Double> simulate(Sites sites, Map<String, int[]> placements)
      throws IOException {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    try (RunQueue queue = RunQueue.simulated(Optional.empty(), new ProgressLine(err()))) {
      Map<String, CompletableFuture<Double>> means =
          Maps.toMap(
              placements.keySet(),
              name -> {
                Map<String, Object> options = new HashMap<>(SIMULATED_LOAD);
                options.put("topology", topology);
                options.put("cost", cost);
                options.put(
                    "at",
                    Arrays.stream(placements.get(name))
                        .mapToObj(site -> sites.topology().switches().get(site).name())
                        .toList());
                Schedule schedule =
                    Schedule.of(
                        ExperimentFile.read(Optional.empty(), options, warning -> {}).get(0), seed);
                return queue
                    .add(schedule, schedule.experiment().firstLeaders(seed), "vantage")
                    .thenApply(run -> run.meanMillis(schedule));
              });
      return Map.copyOf(Maps.transformValues(means, CompletableFuture::join));
    } catch (CompletionException e) {
      throw new CliException(ExitCode.FAILED, "a run failed: " + e.getCause().getMessage());
    }
  }

  private void print(List<Choice> choices) {
    Table table =
        simulate
            ? new Table("CHOICE", "PREDICTED MS", "AFTER A FAILURE", "SIMULATED MS", "SITES")
            : new Table("CHOICE", "PREDICTED MS", "AFTER A FAILURE", "SITES");
    for (Choice each : choices) {
      List<String> cells =
          Lists.newArrayList(
              each.choice,
              ResultTable.number("%.1f", each.predictedMs),
              Double.isInfinite(each.afterFailureMs)
                  ? "no majority"
                  : ResultTable.number("%.1f", each.afterFailureMs));
      if (simulate) {
        cells.add(ResultTable.number("%.1f", each.simulatedMs));
      }
      cells.add(String.join(", ", each.sites));
      table.row(cells.toArray());
    }
    table.print(out());
    if (simulate) {
      double fastest = choices.stream().mapToDouble(Choice::simulatedMs).min().orElseThrow();
      double error =
          choices.stream()
              .mapToDouble(each -> Math.abs(each.predictedMs / each.simulatedMs - 1))
              .average()
              .orElseThrow();
      out()
          .printf(
              Locale.ROOT,
              "%nWith seed %d, the first choice is %.1f %% slower than the best of these.%nThe predictions are off by %.1f %% on average.%n",
              seed,
              100 * (choices.get(0).simulatedMs / fastest - 1),
              100 * error);
    }
  }
}
