package io.vantage.devtools.faults;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Ascii;
import io.vantage.devtools.mutations.Mutation;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedCluster.LogLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Measures the strength of the fault-injection test. It puts each known defect back in turn, and
 * tries seeds until one of them ends with a violation.
 */
@Command(
    name = "find-defects",
    exitCodeOnExecutionException = 2,
    description = {
      "Puts each known defect back, and shows how soon the fault-injection test finds it.",
      "Example: scripts/devtools find-defects --minutes 5 empty-disk stale-append"
    })
public final class FindDefectsCommand implements Callable<Integer> {
  private static final List<Integer> SIZES = List.of(3, 5);
  private static final String ROW = "%-28s %-10s %6s %7s  %s%n";
  private static final int MAX_VIOLATION_LENGTH = 110;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME",
      description = "The mutations (default: all that a simulation can show).")
  private List<String> names = List.of();

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "The time for all defects together (default: ${DEFAULT-VALUE}).")
  private double minutes = 30;

  @Option(
      names = "--first-seed",
      paramLabel = "N",
      description = "The first seed to try (default: a random one).")
  private long firstSeed = FaultTestCommand.randomSeeds().first();

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of seeds to try at the same time (default: one per core).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Override
  public Integer call() throws Exception {
    if (minutes <= 0 || jobs < 1) {
      throw new ParameterException(spec.commandLine(), "--minutes and --jobs must be more than 0.");
    }
    Path checkout = Path.of(System.getProperty("vantage.home", "."));
    long endNanos = System.nanoTime() + (long) (minutes * 60e9);
    SimulatedCluster.log(LogLevel.OFF);
    try (Scratch scratch = SimulatedCluster.scratch(jobs)) {
      List<Search> searches = new ArrayList<>();
      for (Mutation mutation : select(checkout)) {
        Plan.Layer layer =
            mutation.changesOnlyRaft(checkout) ? Plan.Layer.RAFT : Plan.Layer.CONTROLLER;
        searches.add(
            new Search(mutation.name(), layer, mutation.classFiles(checkout), scratch.path()));
      }
      // Most defects are found at once, so the second round has more time for each of the others.
      searchUntil(endNanos, searches);
      searchUntil(endNanos, searches.stream().filter(it -> it.found.isEmpty()).toList());
      print(searches);
      return 0;
    }
  }

  private List<Mutation> select(Path checkout) throws IOException {
    if (names.isEmpty()) {
      return Mutation.readAll(checkout).stream()
          .filter(it -> !it.name().startsWith("other-"))
          .toList();
    }
    List<Mutation> named = new ArrayList<>();
    for (String name : names) {
      named.add(Mutation.read(checkout, name));
    }
    return named;
  }

  /** Gives each search an equal share of the time that is left when its turn comes. */
  private void searchUntil(long endNanos, List<Search> searches) throws Exception {
    for (int i = 0; i < searches.size() && System.nanoTime() < endNanos; i++) {
      Search search = searches.get(i);
      search.run((endNanos - System.nanoTime()) / (searches.size() - i));
      spec.commandLine().getErr().print(search.row());
      spec.commandLine().getErr().flush();
    }
  }

  private void print(List<Search> searches) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(ROW, "defect", "layer", "seeds", "seconds", "violation");
    searches.forEach(search -> out.print(search.row()));
    long found = searches.stream().filter(it -> it.found.isPresent()).count();
    out.printf(
        "%d of %d defects were found, starting from seed %d.%n", found, searches.size(), firstSeed);
  }

  /** The search for one defect, which can be continued. */
  private final class Search {
    private final String name;
    private final Plan.Layer layer;
    private final Map<String, byte[]> classFiles;
    private final Path scratch;
    private final AtomicLong seeds = new AtomicLong();
    private long nanos;
    private volatile Optional<FaultRun.Outcome> found = Optional.empty();

    Search(String name, Plan.Layer layer, Map<String, byte[]> classFiles, Path scratch) {
      this.name = name;
      this.layer = layer;
      this.classFiles = classFiles;
      this.scratch = scratch;
    }

    void run(long limitNanos) throws Exception {
      long begin = System.nanoTime();
      Simulation.patchClasses(classFiles);
      try {
        FaultTestCommand.runInParallel(jobs, () -> tryUntil(begin + limitNanos));
      } finally {
        Simulation.patchClasses(Map.of());
      }
      nanos += System.nanoTime() - begin;
      if (found.isPresent()) {
        Plan plan = found.get().plan();
        checkState(
            FaultRun.run(plan, scratch, Optional.empty()).isClean(),
            "Seed %s of the %s layer has a violation even without a mutation. Fix that first.",
            plan.seed(),
            layer.text());
      }
    }

    private Void tryUntil(long endNanos) throws Exception {
      while (found.isEmpty() && System.nanoTime() < endNanos) {
        Plan plan = Plan.of(firstSeed + seeds.getAndIncrement(), layer, SIZES);
        FaultRun.Outcome outcome = FaultRun.run(plan, scratch, Optional.empty());
        if (!outcome.isClean()) {
          found = Optional.of(outcome);
        }
      }
      return null;
    }

    String row() {
      String result = found.map(FindDefectsCommand::firstViolation).orElse("not found");
      return String.format(
          Locale.ROOT, ROW, name, layer.text(), seeds, Math.round(nanos / 1e9), result);
    }
  }

  private static String firstViolation(FaultRun.Outcome outcome) {
    String what =
        outcome
            .violations()
            .get(0)
            .lines()
            .findFirst()
            .orElseThrow()
            .replaceFirst("^ *[\\d.]+ s +", "");
    return "seed "
        + outcome.plan().seed()
        + ": "
        + Ascii.truncate(what, MAX_VIOLATION_LENGTH, "...");
  }
}
