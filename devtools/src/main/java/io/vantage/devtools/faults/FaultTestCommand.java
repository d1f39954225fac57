package io.vantage.devtools.faults;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedCluster.LogLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs fault-injection tests in deterministic simulation. The exit code is 0 if there was no
 * violation, 1 if there was one, and 2 if the test itself failed.
 */
@Command(
    name = "fault-test",
    exitCodeOnExecutionException = 2,
    description = {
      "Runs fault-injection tests in deterministic simulation.",
      "The Raft layer alone, or whole replicas with apps and switches, go through crashes, wiped disks,"
          + " network cuts, frozen processes, faulty switches and leader transfers. The"
          + " seed determines everything that happens. docs/development/simulation.md lists the checks.",
      "For real processes and Open vSwitch, see 'scripts/devtools fault-test --live --help'."
    },
    footer = {
      "",
      "Examples:",
      "  scripts/devtools fault-test --seeds 1..300",
      "  scripts/devtools fault-test --layer controller --minutes 10",
      "  scripts/devtools fault-test --seed 17"
    })
public final class FaultTestCommand extends LocalCommand {
  private static final int MAX_REPLICAS = 9;

  /** The number of seeds that must be enough to reach even the rarest {@link RareSituation}. */
  private static final int SEEDS_FOR_ALL_SITUATIONS = 3000;

  /**
   * The range from which the first seed is drawn. It is large, so that two runs are unlikely to try
   * the same seeds.
   */
  private static final long RANDOM_SEED_BOUND = 1_000_000_000_000L;

  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})\\.\\.(\\d{1,18})");

  /** A range of seeds, including both ends. */
  record Seeds(long first, long last) {}

  @Option(
      names = "--seeds",
      paramLabel = "N|A..B",
      description =
          "Seeds to try: N for the seeds 1 to N, or a range A..B (default: random seeds until"
              + " --minutes have passed).")
  private Optional<String> seeds = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Shows what happens with one seed. If there is a violation, it finds the fewest"
              + " faults that cause it.")
  private Optional<Long> seed = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "How long to try random seeds (default: 1).")
  private Optional<Double> minutes = Optional.empty();

  @Option(
      names = "--replicas",
      split = ",",
      paramLabel = "N",
      defaultValue = "3,5",
      description = "Cluster sizes, from which each seed draws one (default: ${DEFAULT-VALUE}).")
  private List<Integer> replicas;

  @Option(
      names = "--layer",
      paramLabel = "LAYER",
      description =
          "What to test: raft for short runs of the Raft layer alone, or controller for whole replicas with switches (default: raft).")
  private Plan.Layer layer = Plan.Layer.RAFT;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "KIND",
      description = "Injects only these kinds of faults, for example damage_file,blackout.")
  private List<Fault.Kind> kinds = List.of();

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of seeds to try at the same time (default: one per core).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description = "Log level of the simulated replicas (default: ${DEFAULT-VALUE}).")
  private LogLevel log = LogLevel.OFF;

  @Option(
      names = "--steps",
      paramLabel = "FILE",
      description =
          "Writes every step of the run of --seed to a file, to find where two runs diverge.")
  private Optional<Path> steps = Optional.empty();

  @Option(names = "--json", description = "Prints a JSON object for each seed, one per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    Seeds seedRange = orUsageError(this::seedRange);
    Optional<PrintWriter> file = orUsageError(() -> steps.map(FaultTestCommand::open));
    SimulatedCluster.log(seed.isPresent() ? LogLevel.OFF : log);

    try (Scratch scratch = SimulatedCluster.scratch(seed.isPresent() ? 1 : jobs)) {
      return seed.isPresent()
          ? runOne(seed.get(), scratch.path(), file)
          : runMany(seedRange, scratch.path());
    }
  }

  /** Checks the options, and returns the seeds to try. */
  private Seeds seedRange() {
    minutes.ifPresent(given -> {
      checkArgument(given > 0, "--minutes must be more than 0, not %s", given);
      checkArgument(
          seed.isEmpty() && seeds.isEmpty(),
          "--minutes is for random seeds and cannot be combined with --seed or --seeds");
    });
    checkArgument(
        Fault.Kind.of(layer).containsAll(kinds), "some of these --faults need --layer controller");
    checkArgument(jobs >= 1, "--jobs must be at least 1, not %s", jobs);
    for (int count : replicas) {
      checkArgument(
          count >= 1 && count <= MAX_REPLICAS,
          "--replicas must be from 1 to %s, not %s",
          MAX_REPLICAS,
          count);
    }
    checkArgument(seed.isEmpty() || seeds.isEmpty(), "--seed and --seeds cannot be combined");
    checkArgument(steps.isEmpty() || seed.isPresent(), "--steps needs --seed");
    return seeds.map(FaultTestCommand::range).orElseGet(FaultTestCommand::randomSeeds);
  }

  private Plan plan(long number) {
    return Plan.of(number, layer, replicas, kinds.isEmpty() ? Fault.Kind.of(layer) : kinds);
  }

  static Seeds randomSeeds() {
    return new Seeds(ThreadLocalRandom.current().nextLong(RANDOM_SEED_BOUND), Long.MAX_VALUE);
  }

  /** Parses {@code 301..600}, and {@code 300} as {@code 1..300}. */
  private static Seeds range(String text) {
    Matcher ends = RANGE.matcher(text.contains("..") ? text : "1.." + text);
    checkArgument(
        ends.matches(),
        "--seeds: '%s' is neither a number of seeds nor a range such as 301..600",
        text);
    Seeds range = new Seeds(Long.parseLong(ends.group(1)), Long.parseLong(ends.group(2)));
    checkArgument(range.first <= range.last, "--seeds: there are none in '%s'", text);
    return range;
  }

  private static PrintWriter open(Path steps) {
    try {
      return new PrintWriter(steps.toString(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IllegalArgumentException("--steps: " + e.getMessage(), e);
    }
  }

  // ---- one seed

  private int runOne(long number, Path scratch, Optional<PrintWriter> file) throws Exception {
    FaultRun.Outcome found = FaultRun.run(plan(number), scratch, Optional.empty());
    if (!found.isClean()) {
      err().println("with all faults: " + found.violations().get(0).strip());
      err().println("looking for the fewest faults that cause a violation ...");
      found =
          Shrinking.shrink(
              found, reducedPlan -> FaultRun.run(reducedPlan, scratch, Optional.empty()));
    }
    if (file.isPresent() || log != LogLevel.OFF) {
      SimulatedCluster.log(log);
      FaultRun.Outcome again = FaultRun.run(found.plan(), scratch, file.map(each -> each::println));
      if (again.runHash() != found.runHash()) {
        err()
            .println(
                "warning: the log and the steps are from a run that differs from the one below");
      }
    }
    print(found);
    if (!json) {
      found.history().forEach(out()::println);
      out().println(found.isClean() ? "no violation" : found.violations().size() + " violations");
    }
    file.ifPresent(PrintWriter::close);
    if (file.isPresent() && file.get().checkError()) {
      throw new IOException("--steps: could not write all of " + steps.get());
    }
    return found.isClean() ? 0 : 1;
  }

  // ---- many seeds

  private int runMany(Seeds seedRange, Path scratch) throws Exception {
    long begin = System.nanoTime();
    double timeLimitNanos =
        seeds.isPresent() ? Double.POSITIVE_INFINITY : minutes.orElse(1.0) * 60e9;
    AtomicLong next = new AtomicLong(seedRange.first());
    Tally tally = new Tally();
    Callable<Void> work =
        () -> {
          for (long number = next.getAndIncrement();
              number <= seedRange.last() && System.nanoTime() - begin < timeLimitNanos;
              number = next.getAndIncrement()) {
            tally.add(FaultRun.run(plan(number), scratch, Optional.empty()));
          }
          return null;
        };
    runInParallel(jobs, work);
    tally.progress.clear();
    if (!json) {
      out().println(tally.summary((System.nanoTime() - begin) / 1e9));
    }
    List<String> missed = tally.missedSituations();
    if (!missed.isEmpty() && !tally.hasViolation()) {
      err().println("The test is too weak, because no seed has reached: " + missed);
    }
    return tally.hasViolation() ? 1 : missed.isEmpty() ? 0 : 2;
  }

  /** Runs the same work on several threads, and waits until all of them have finished. */
  static void runInParallel(int threads, Callable<Void> work)
      throws InterruptedException, ExecutionException {
    ExecutorService workers = Executors.newFixedThreadPool(threads);
    List<Future<Void>> ended = workers.invokeAll(Collections.nCopies(threads, work));
    workers.shutdown();
    for (Future<Void> each : ended) {
      each.get();
    }
  }

  private final class Tally {
    private int runs;
    private int failedRuns;
    private double seconds;
    private final ProgressLine progress = new ProgressLine(err());
    private final Map<String, Integer> faults = new TreeMap<>();

    /** The number of seeds that have reached each situation. */
    private final Map<RareSituation, Integer> situations = new EnumMap<>(RareSituation.class);

    synchronized boolean hasViolation() {
      return failedRuns > 0;
    }

    /** Returns the situations that should have occurred in this many runs, but have not. */
    List<String> missedSituations() {
      return Stream.of(RareSituation.values())
          .filter(each -> runs >= SEEDS_FOR_ALL_SITUATIONS && !situations.containsKey(each))
          .map(RareSituation::text)
          .toList();
    }

    synchronized void add(FaultRun.Outcome outcome) {
      runs++;
      seconds += outcome.seconds();
      outcome.faultCounts().forEach((kind, times) -> faults.merge(kind, times, Integer::sum));
      outcome.situations().keySet().forEach(each -> situations.merge(each, 1, Integer::sum));
      failedRuns += outcome.isClean() ? 0 : 1;
      if (json || !outcome.isClean()) {
        progress.clear();
        print(outcome);
      }
      progress.show(counts());
    }

    private String counts() {
      return runs + (runs == 1 ? " seed, " : " seeds, ") + failedRuns + " with a violation";
    }

    String summary(double realSeconds) {
      return String.format(
          Locale.ROOT,
          "%s, %.2f simulated hours in %.0f s%nfaults injected: %s%nseeds that reached each situation: %s",
          counts(),
          seconds / 3600,
          realSeconds,
          faults,
          Stream.of(RareSituation.values())
              .map(it -> it.text() + "=" + situations.getOrDefault(it, 0))
              .toList());
    }
  }

  private void print(FaultRun.Outcome outcome) {
    ObjectNode found =
        JsonNodeFactory.instance
            .objectNode()
            .put("seed", outcome.plan().seed())
            .put("replicas", outcome.plan().replicas())
            .put("partitions", outcome.plan().partitions())
            .put("noisy", outcome.plan().noisy())
            .put("answered", outcome.requests().answered())
            .put("failed", outcome.requests().failed())
            .putPOJO("situations", outcome.situations())
            .put("seconds", outcome.seconds())
            .put("trace", String.format("%016x", outcome.runHash()))
            .putPOJO("faults", outcome.history())
            .putPOJO("violations", outcome.violations())
            .put("command", command(outcome.plan().seed()));
    if (json) {
      out().println(found);
    } else {
      Plan plan = outcome.plan();
      out()
          .printf(
              "seed %d: %d replicas, %d data partitions, %s links between replicas,"
                  + " %d requests answered, %d failed, run hash %016x%n",
              plan.seed(),
              plan.replicas(),
              plan.partitions(),
              plan.noisy() ? "unreliable" : "reliable",
              outcome.requests().answered(),
              outcome.requests().failed(),
              outcome.runHash());
      outcome.violations().forEach(each -> out().println("  VIOLATION " + each));
      if (!outcome.isClean()) {
        out().println("  to repeat it: " + command(outcome.plan().seed()));
      }
    }
  }

  /** Returns the command that reproduces the run of a seed. */
  private String command(long number) {
    String sizes = Joiner.on(',').join(replicas);
    String faults = kinds.isEmpty() ? "" : " --faults " + Joiner.on(',').join(kinds);
    return "scripts/devtools fault-test --layer %s --replicas %s%s --seed %d"
        .formatted(layer.text(), sizes, Ascii.toLowerCase(faults), number);
  }
}
