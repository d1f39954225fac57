package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.seer.elector.Strategies;
import io.vantage.server.apps.StrategyJar;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Holds the options of {@code vantage evaluate} that select what to compare. */
final class EvaluateOptions {
  private static final int MAX_REPLICAS = 25;
  private static final int MAX_SEEDS = 1_000;
  private static final int MAX_MEGABYTES = 16;
  private static final String JAR = ".jar";
  private static final Set<String> BASELINES = Set.of(Trial.NATIVE, Trial.BEST_FIXED, Trial.ORACLE);

  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE|DIR",
      defaultValue = "internet2",
      description =
          "Network: internet2, fattree,4, ring,6, torus,3,3, linear,3, tree,3,2, a GraphML file, or"
              + " a directory of such files. It may be repeated (default: ${DEFAULT-VALUE}).")
  private List<String> topologies;

  @Option(
      names = "--replicas",
      split = ",",
      paramLabel = "N",
      description = "Numbers of replicas (default: 3,5,7, or the number of sites in --at).")
  private List<Integer> replicas = List.of();

  @Option(
      names = "--at",
      split = ",",
      paramLabel = "SITE",
      description = "Sites of the replicas by name (default: the k-median of the network).")
  private List<String> at = List.of();

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      description =
          "Disturbances to inject: delay, cpu, limit, mixed, quiet or busy (default:"
              + " delay,cpu,limit).")
  private List<String> scenarios = List.of();

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description =
          "Reads the injections from a CSV file with the columns time_s,kind,replica,value."
              + " The kinds are delay_ms, cpu_percent and limit_percent, and the replicas are r1,"
              + " r2 and so on.")
  private Optional<Path> trace = Optional.empty();

  @Option(
      names = "--jitter",
      paramLabel = "FILE",
      description =
          "Replays the jitter of a real network on all links between replicas. The file is"
              + " the output of 'ping -i 0.2 HOST'.")
  private Optional<Path> jitter = Optional.empty();

  @Option(
      names = "--strategy",
      split = ",",
      paramLabel = "NAME|JAR",
      defaultValue = "all",
      completionCandidates = StrategyNames.class,
      description =
          "Strategies to compare with the baselines (default: ${DEFAULT-VALUE}). The"
              + " choices are ${COMPLETION-CANDIDATES}. The suffix '-p0' means the paper's SEER"
              + " without intermediate predictions, and '-h0' means without reusing old training"
              + " samples. A name that"
              + " ends in .jar is the file of your own strategy.")
  private List<String> strategies;

  /** Lists the names that {@code --strategy} accepts. */
  static final class StrategyNames extends ArrayList<String> {
    StrategyNames() {
      add("all");
      addAll(Strategies.names());
      addAll(Strategies.variants());
    }
  }

  @Option(
      names = "--partitions",
      paramLabel = "RULE",
      description =
          "Either 'single', or 'regional' for one partition per replica with the switches"
              + " nearest to it (default: ${DEFAULT-VALUE}).")
  private String partitions = "single";

  @Option(
      names = "--balance",
      paramLabel = "HOW",
      description =
          "Load of the clients, either 'balanced' or 'imbalanced' (default: ${DEFAULT-VALUE}).")
  private String balance = "balanced";

  @Option(
      names = "--spacing",
      paramLabel = "MS",
      defaultValue = "0",
      description =
          "Mean time between two requests of a client. 0 selects the paper's values, from"
              + " 50 ms for 3 replicas to 65 ms for 7 (default: ${DEFAULT-VALUE}).")
  private double spacing;

  @Option(
      names = "--interval",
      paramLabel = "S",
      defaultValue = "5",
      description = "Seconds between injections (default: ${DEFAULT-VALUE}).")
  private double interval;

  @Option(
      names = "--injections",
      paramLabel = "N",
      description = "Injections per run of a scenario (default: ${DEFAULT-VALUE}).")
  private int injections = 12;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Number of seeds (default: ${DEFAULT-VALUE}).")
  private int seeds = 8;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The first seed (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  /**
   * Returns the {@linkplain Cell cells} (combinations of parameters) that these options select.
   *
   * @param jarStrategies the names of the strategies in {@link #jars}
   * @param warnings receives a message for each topology that is incomplete or skipped
   * @throws IllegalArgumentException if an option has an invalid value
   */
  List<Cell> cells(Set<String> jarStrategies, List<String> warnings) {
    checkArgument(
        seeds >= 1 && seeds <= MAX_SEEDS, "--seeds must be from 1 to %s, not %s", MAX_SEEDS, seeds);
    checkArgument(
        seed <= Long.MAX_VALUE - seeds,
        "--seed must be at most %s with --seeds %s, not %s",
        Long.MAX_VALUE - seeds,
        seeds,
        seed);
    checkArgument(injections >= 1, "--injections must be at least 1, not %s", injections);
    checkArgument(spacing >= 0, "--spacing must not be negative, but is %s", spacing);
    checkArgument(interval > 0, "--interval must be more than 0, not %s", interval);
    checkArgument(
        injections * interval <= 3_600, "--injections times --interval must be at most an hour");
    checkArgument(
        trace.isEmpty() || scenarios.isEmpty(), "--trace and --scenario cannot be combined");
    List<String> builtIn = strategies.stream().filter(name -> !name.endsWith(JAR)).toList();
    List<String> compared =
        Stream.concat(compared(builtIn).stream(), jarStrategies.stream()).toList();
    List<Cell> cells = new ArrayList<>();
    for (String name : topologies) {
      boolean isDirectory = Files.isDirectory(Path.of(name));
      for (String each : isDirectory ? graphs(Path.of(name)) : List.of(name)) {
        try {
          TopologySpec topology = Topologies.of(each);
          warnings.addAll(topology.warnings());
          addCells(new Sites(topology), compared, cells);
        } catch (IllegalArgumentException e) {
          if (!isDirectory) {
            throw e;
          }
          warnings.add("skipped a topology: " + e.getMessage());
        }
      }
    }
    checkArgument(!cells.isEmpty(), "nothing to evaluate: %s", String.join(". ", warnings));
    return cells;
  }

  /**
   * Returns the jar files given with {@code --strategy}, by the name of the strategy in each.
   *
   * @throws IllegalArgumentException if a jar has no valid strategy, or the strategy's name is
   *     already in use
   */
  Map<String, Path> jars() {
    Map<String, Path> jars = new LinkedHashMap<>();
    for (String file : strategies.stream().filter(name -> name.endsWith(JAR)).toList()) {
      String name = StrategyJar.nameOf(Path.of(file));
      checkArgument(
          jars.put(name, Path.of(file)) == null
              && !BASELINES.contains(name)
              && !name.matches("r\\d+"),
          "%s: the name %s is in use in this comparison. Return another one from name()",
          file,
          name);
    }
    return jars;
  }

  /**
   * Expands the names given with {@code --strategy}, and omits the strategies that are always
   * included.
   *
   * @throws IllegalArgumentException if a strategy does not exist
   */
  static List<String> compared(List<String> names) {
    Set<String> chosen = new LinkedHashSet<>();
    for (String name : names) {
      chosen.addAll(name.equals("all") ? Strategies.names() : List.of(name));
    }
    chosen.removeAll(BASELINES);
    for (String name : chosen) {
      checkArgument(
          Strategies.isKnown(name),
          "--strategy '%s': must be one of %s",
          name,
          String.join(", ", new StrategyNames()));
    }
    return List.copyOf(chosen);
  }

  /** Returns the GraphML files in a directory, as names of topologies. */
  private static List<String> graphs(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      List<String> graphs =
          files
              .filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".graphml"))
              .sorted()
              .map(file -> "zoo," + file)
              .toList();
      checkArgument(
          !graphs.isEmpty(), "--topology '%s': no .graphml file in this directory", directory);
      return graphs;
    } catch (IOException e) {
      throw new IllegalArgumentException("--topology '" + directory + "': cannot be read", e);
    }
  }

  private void addCells(Sites sites, List<String> compared, List<Cell> cells) {
    List<Integer> defaultCounts = at.isEmpty() ? List.of(3, 5, 7) : List.of(at.size());
    for (int count : replicas.isEmpty() ? defaultCounts : replicas) {
      checkArgument(
          count >= 2 && count <= MAX_REPLICAS,
          "the number of replicas must be from 2 to %s, not %s",
          MAX_REPLICAS,
          count);
      double millis = spacing > 0 ? spacing : paperSpacing(count);
      checkArgument(
          millis <= 1_000 * interval,
          "--spacing must be at most the --interval of %s s, not %s ms",
          interval,
          millis);
      int[] replicaSites = sites.replicaSites(count, at);
      traces(count)
          .forEach(
              (name, traceBySeed) ->
                  cells.add(
                      new Cell(
                          sites,
                          replicaSites,
                          name,
                          parseEnum(Cell.Partitioning.class, "--partitions", partitions),
                          parseEnum(Cell.Balance.class, "--balance", balance),
                          millis,
                          traceBySeed,
                          compared,
                          LongStream.range(seed, seed + seeds).boxed().toList())));
    }
  }

  /** Returns, for each scenario name, a function that generates the injections for a seed. */
  private Map<String, LongFunction<InjectionTrace>> traces(int count) {
    if (trace.isPresent()) {
      Path file = trace.get();
      InjectionTrace read =
          InjectionTrace.parse(
              file.toString(), text("trace", file).lines().toList(), count, interval);
      return Map.of("trace", any -> read);
    }
    Map<String, LongFunction<InjectionTrace>> traces = new LinkedHashMap<>();
    for (String name : scenarios.isEmpty() ? List.of("delay", "cpu", "limit") : scenarios) {
      Scenario scenario = parseEnum(Scenario.class, "--scenario", name);
      traces.put(
          Cell.word(scenario), runSeed -> scenario.trace(count, injections, interval, runSeed));
    }
    return traces;
  }

  /**
   * Returns the jitter that these options select.
   *
   * @throws IllegalArgumentException if the file cannot be read, or is not the output of ping
   */
  RecordedJitter jitter() {
    return jitter
        .map(file -> RecordedJitter.parse(file.toString(), text("jitter", file)))
        .orElse(RecordedJitter.NONE);
  }

  private static String text(String kind, Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes((MAX_MEGABYTES << 20) + 1);
      checkArgument(
          bytes.length <= MAX_MEGABYTES << 20,
          "%s file '%s' must be at most %s MB",
          kind,
          file,
          MAX_MEGABYTES);
      // Comments may be in any encoding. Excel writes a byte order mark before the header.
      return new String(bytes, UTF_8).replace("\uFEFF", "");
    } catch (IOException e) {
      throw new IllegalArgumentException(kind + " file '" + file + "' cannot be read", e);
    }
  }

  /** Returns the SEER paper's mean time between two requests of a client, in milliseconds. */
  private static double paperSpacing(int replicas) {
    return 50 + 15 * Math.max(0, Math.min(1, (replicas - 3) / 4.0));
  }

  private static <E extends Enum<E>> E parseEnum(Class<E> type, String option, String name) {
    List<String> names = Stream.of(type.getEnumConstants()).map(Cell::word).toList();
    int number = names.indexOf(name.toLowerCase(Locale.ROOT));
    checkArgument(
        number >= 0, "%s '%s': must be one of %s", option, name, String.join(", ", names));
    return type.getEnumConstants()[number];
  }
}
