package io.vantage.devtools.faults;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Joiner;
import io.vantage.server.cli.JsonText;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.lab.ProgressLine;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedCluster.LogLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code scripts/devtools fault-test}. As with grep, the exit code is 0 if nothing was found, 1 if
 * something was, and 2 if the hunt itself failed.
 */
@Command(
    name = "fault-test",
    exitCodeOnExecutionException = 2,
    description = {
      "Looks for defects of Vantage itself: whole clusters, with apps, SEER and switches,"
          + " go through crashes, wiped disks, network cuts, frozen processes, faulty switches and leadership"
          + " transfers in virtual time, about twenty times faster than in real time.",
      "The seed determines everything that happens. The checks are: one leader per term; one master per switch; the"
          + " same updates everywhere; no acknowledged update lost, duplicated or out of order;"
          + " reads that show what they promise; and full service, with the desired rules on each switch, soon after the last fault."
    })
public final class FaultTestCommand extends LocalCommand {
  private static final String FOUND =
      "seed {seed}: {replicas} replicas, {partitions} data partitions, {noisy?noisy:quiet} links,"
          + " SEER {strategy}, {answered} requests answered, {failed} failed, {leaderships}"
          + " leaderships, {restores} restores, trace {trace}";

  private static final int MOST_REPLICAS = 9;

  /** Makes it unlikely that two hunts try the same new seeds. */
  private static final long NEW_SEEDS = 1_000_000_000_000L;

  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})\\.\\.(\\d{1,18})");

  /** A range of seeds, including both ends. */
  record Seeds(long first, long last) {}

  @Option(
      names = "--seeds",
      paramLabel = "N|A..B",
      description =
          "How many seeds to try, or which ones (default: new ones for the time of --minutes).")
  private Optional<String> seeds = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Shows what happens with one seed; after a violation, with the fewest faults that"
              + " cause it.")
  private Optional<Long> seed = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "How long to try new seeds (default: 1).")
  private Optional<Double> minutes = Optional.empty();

  @Option(
      names = "--replicas",
      split = ",",
      paramLabel = "N",
      defaultValue = "3,5",
      description = "Cluster sizes, from which each seed draws one (default: ${DEFAULT-VALUE}).")
  private List<Integer> replicas;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of seeds to try at the same time (default: one per core).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description =
          "Log level of the replicas, which log in virtual time (default: ${DEFAULT-VALUE}).")
  private LogLevel log = LogLevel.OFF;

  @Option(
      names = "--steps",
      paramLabel = "FILE",
      description =
          "Writes each step of what --seed shows to a file, to find where two runs diverge.")
  private Optional<Path> steps = Optional.empty();

  @Option(names = "--json", description = "Prints a JSON object for each seed, one per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    Seeds tried = checked(this::tried);
    Optional<PrintWriter> file = checked(() -> steps.map(FaultTestCommand::open));
    SimulatedCluster.log(seed.isPresent() ? LogLevel.OFF : log);

    try (Scratch scratch = SimulatedCluster.scratch(seed.isPresent() ? 1 : jobs)) {
      return seed.isPresent()
          ? tell(seed.get(), scratch.path(), file)
          : hunt(tried, scratch.path());
    }
  }

  /** Returns the seeds to try; refuses options that try nothing, or not what was asked for. */
  private Seeds tried() {
    minutes.ifPresent(
        given -> {
          checkArgument(given > 0, "--minutes must be more than 0, not %s", given);
          checkArgument(
              seed.isEmpty() && seeds.isEmpty(),
              "--minutes is for new seeds and cannot be combined with --seed or --seeds");
        });
    checkArgument(jobs >= 1, "--jobs must be at least 1, not %s", jobs);
    for (int count : replicas) {
      checkArgument(
          count >= 1 && count <= MOST_REPLICAS,
          "--replicas must be from 1 to %s, not %s",
          MOST_REPLICAS,
          count);
    }
    checkArgument(seed.isEmpty() || seeds.isEmpty(), "--seed and --seeds cannot be combined");
    checkArgument(steps.isEmpty() || seed.isPresent(), "--steps needs --seed");
    return seeds.map(FaultTestCommand::range).orElseGet(FaultTestCommand::newSeeds);
  }

  static Seeds newSeeds() {
    return new Seeds(ThreadLocalRandom.current().nextLong(NEW_SEEDS), Long.MAX_VALUE);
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

  private int tell(long number, Path scratch, Optional<PrintWriter> file) throws Exception {
    FaultRun.Outcome found = FaultRun.run(Plan.of(number, replicas), scratch, Optional.empty());
    if (!found.isClean()) {
      err().println("with all faults: " + found.violations().get(0).strip());
      err().println("looking for the fewest faults that cause a violation ...");
      found = Shrinking.shrink(found, less -> FaultRun.run(less, scratch, Optional.empty()));
    }
    if (file.isPresent() || log != LogLevel.OFF) {
      SimulatedCluster.log(log);
      FaultRun.Outcome again = FaultRun.run(found.plan(), scratch, file.map(each -> each::println));
      if (again.trace() != found.trace()) {
        err().println("warning: log and steps are of a run that differs from what follows");
      }
    }
    print(found);
    if (!json) {
      found.story().forEach(out()::println);
      out().println(found.isClean() ? "no violation" : found.violations().size() + " violations");
    }
    file.ifPresent(PrintWriter::close);
    if (file.isPresent() && file.get().checkError()) {
      throw new IOException("--steps: could not write all of " + steps.get());
    }
    return found.isClean() ? 0 : 1;
  }

  // ---- many

  private int hunt(Seeds tried, Path scratch) throws Exception {
    long begin = System.nanoTime();
    double length = seeds.isPresent() ? Double.POSITIVE_INFINITY : minutes.orElse(1.0) * 60e9;
    AtomicLong next = new AtomicLong(tried.first());
    Tally tally = new Tally();
    Callable<Void> work =
        () -> {
          for (long number = next.getAndIncrement();
              number <= tried.last() && System.nanoTime() - begin < length;
              number = next.getAndIncrement()) {
            tally.add(FaultRun.run(Plan.of(number, replicas), scratch, Optional.empty()));
          }
          return null;
        };
    ExecutorService workers = Executors.newFixedThreadPool(jobs);
    List<Future<Void>> ended = workers.invokeAll(Collections.nCopies(jobs, work));
    workers.shutdown();
    for (Future<Void> each : ended) {
      each.get();
    }
    tally.progress.clear();
    if (!json) {
      out().println(tally.summary((System.nanoTime() - begin) / 1e9));
    }
    return tally.bad == 0 ? 0 : 1;
  }

  private final class Tally {
    private int lives;
    private int bad;
    private double seconds;
    private final ProgressLine progress = new ProgressLine(err());
    private final Map<String, Integer> faults = new LinkedHashMap<>();

    synchronized void add(FaultRun.Outcome outcome) {
      lives++;
      seconds += outcome.seconds();
      outcome.happened().forEach((kind, times) -> faults.merge(kind, times, Integer::sum));
      bad += outcome.isClean() ? 0 : 1;
      if (json || !outcome.isClean()) {
        progress.clear();
        print(outcome);
      }
      progress.show(counts());
    }

    private String counts() {
      return lives + (lives == 1 ? " seed, " : " seeds, ") + bad + " with a violation";
    }

    String summary(double real) {
      return String.format(
          Locale.ROOT,
          "%s; %.2f hours of clusters in %.0f s%nfaults: %s",
          counts(),
          seconds / 3600,
          real,
          faults);
    }
  }

  private void print(FaultRun.Outcome outcome) {
    ObjectNode found =
        JsonText.object()
            .put("seed", outcome.plan().seed())
            .put("replicas", outcome.plan().replicas())
            .put("partitions", outcome.plan().partitions())
            .put("noisy", outcome.plan().noisy())
            .put("strategy", outcome.plan().strategy())
            .put("answered", outcome.answered())
            .put("failed", outcome.failed())
            .put("leaderships", outcome.leaderships())
            .put("restores", outcome.restores())
            .put("seconds", outcome.seconds())
            .put("trace", String.format("%016x", outcome.trace()))
            .putPOJO("faults", outcome.story())
            .putPOJO("violations", outcome.violations())
            .put("command", command(outcome.plan().seed()));
    if (json) {
      out().println(found);
    } else {
      out().println(JsonText.fill(FOUND, found));
      outcome.violations().forEach(each -> out().println("  VIOLATION " + each));
      if (!outcome.isClean()) {
        out().println("  to repeat it: " + command(outcome.plan().seed()));
      }
    }
  }

  /** Returns the command that shows a seed, with the options that its history depends on. */
  private String command(long number) {
    String sizes = Joiner.on(',').join(replicas);

    return "scripts/devtools fault-test --seed " + number + " --replicas " + sizes;
  }
}
