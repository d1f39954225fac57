package io.vantage.testbed.experiment.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.config.BadConfigurationException;
import io.vantage.server.config.ConfigProblem;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads experiments from a file in HOCON, the format of Vantage's settings. {@code experiment.conf}
 * has the keys and defaults.
 */
public final class ExperimentFile {
  private static final String DEFAULTS = "io/vantage/testbed/experiment.conf";
  private static final String AUTO = "auto";
  private static final int MAX_REPLICAS = 25;
  static final double MAX_SECONDS = 3_600;
  private static final int MAX_REQUESTS = 2_000_000;
  private static final long MAX_FILE_BYTES = 16 << 20;

  /**
   * The app "reactive" gives rules to 50 new flows a second at each port, and random arrivals need
   * some room.
   */
  private static final int MAX_FLOWS_PER_SWITCH = 40;

  private static final int RATE_PER_REPLICA = 10;

  private final Map<String, FileValue> values;
  private final Consumer<String> warnings;
  private final Map<String, StrategyFile> strategyFiles = new LinkedHashMap<>();
  private final List<String> strategies;

  private ExperimentFile(Config config, Consumer<String> warnings) {
    Config defaults = ConfigFactory.parseResources(ExperimentFile.class.getClassLoader(), DEFAULTS);
    this.values =
        new FileValue("the file", config.withFallback(defaults).root())
            .fields(defaults.root().keySet());
    this.warnings = warnings;
    this.strategies = readStrategies();
  }

  /** Returns the text of a file with all keys, their defaults and their explanations. */
  public static String example() throws IOException {
    return Resources.toString(Resources.getResource(DEFAULTS), StandardCharsets.UTF_8);
  }

  /**
   * Returns one experiment for each combination of topology, number of replicas and scenario.
   *
   * @param options values by key, which take precedence over the file
   * @param warnings receives a message for each topology that is incomplete or skipped
   * @throws IllegalArgumentException if a value is invalid. The message names the file and the
   *     line.
   */
  public static List<Experiment> read(
      Optional<Path> file, Map<String, ?> options, Consumer<String> warnings) {
    Config config = ConfigFactory.parseMap(options, "the options");
    return new ExperimentFile(
            file.map(ExperimentFile::parse).map(config::withFallback).orElse(config), warnings)
        .experiments();
  }

  private static Config parse(Path file) {
    checkArgument(
        Files.isRegularFile(file),
        "there is no file %s. 'vantage experiment --example' prints one",
        file);
    try {
      return ConfigFactory.parseFile(
              file.toFile(),
              ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF).setAllowMissing(false))
          .resolve();
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          e.getMessage().replaceFirst(": (\\d+): ", ", line $1: ")
              + ". A value with a comma needs quotes, as in topology = \"ring,6\"",
          e);
    }
  }

  private List<Experiment> experiments() {
    FileValue events = values.get("events");
    List<Scenario> scenarios =
        values.get("scenario").is(AUTO)
            ? List.of(
                events.list().isEmpty() && values.get("round-trips").is("")
                    ? Scenario.DELAY
                    : Scenario.QUIET)
            : values.get("scenario").choices(each -> each.oneOf(List.of(Scenario.values())));
    List<Experiment> experiments = new ArrayList<>();
    for (FileValue topology : values.get("topology").list()) {
      if (Files.isDirectory(topology.path())) {
        experiments.addAll(inFolder(topology.path(), scenarios));
      } else {
        String name =
            Topologies.isFile(topology.text()) ? topology.path().toString() : topology.text();
        experiments.addAll(onNetwork(topology.locate(() -> Topologies.of(name)), scenarios));
      }
    }
    values.get("topology").check(!experiments.isEmpty(), "names no usable network");
    values
        .get("topology")
        .check(
            experiments.stream().map(Experiment::title).distinct().count() == experiments.size(),
            "has two networks with the same name, which the results could not tell apart");
    return experiments;
  }

  /**
   * Skips the networks that are broken or too small. If all are skipped, another value is probably
   * wrong, so that is an error.
   */
  private List<Experiment> inFolder(Path folder, List<Scenario> scenarios) {
    List<Experiment> experiments = new ArrayList<>();
    Map<String, String> problems = new LinkedHashMap<>();
    for (String file : Topologies.filesIn(folder)) {
      try {
        experiments.addAll(onNetwork(Topologies.of(file), scenarios));
      } catch (IllegalArgumentException e) {
        problems.put(file, e.getMessage());
      }
    }
    checkArgument(
        problems.isEmpty() || !experiments.isEmpty(), Iterables.getLast(problems.values(), ""));
    problems.forEach((file, problem) ->
        warnings.accept("warning: skipped " + Path.of(file).getFileName() + ": " + problem));
    return experiments;
  }

  private List<Experiment> onNetwork(TopologySpec topology, List<Scenario> scenarios) {
    Sites sites = new Sites(topology);
    List<Experiment> experiments =
        replicaSites(sites).stream()
            .flatMap(at -> scenarios.stream().map(scenario -> experiment(sites, at, scenario)))
            .toList();
    topology.warnings().forEach(warnings);
    return experiments;
  }

  private List<int[]> replicaSites(Sites sites) {
    FileValue at = values.get("at");
    FileValue replicas = values.get("replicas");
    List<String> names = at.list().stream().map(FileValue::text).toList();
    List<Integer> counts = replicas.choices(each -> (int) each.wholeNumber(2, MAX_REPLICAS));
    if (names.size() == 1 && Sites.RULES.contains(names.get(0))) {
      return counts.stream()
          .map(count -> replicas.locate(() -> sites.replicaSites(count, names)))
          .toList();
    }
    at.check(
        names.size() >= 2 && names.size() <= MAX_REPLICAS,
        "must be auto, k-median, or a list of 2 to " + MAX_REPLICAS + " sites");
    replicas.check(
        replicas.isDefault()
            || (at.isOption() && !replicas.isOption())
            || counts.equals(List.of(names.size())),
        "must be left out or be %d, because that many sites are named".formatted(names.size()));
    return List.<int[]>of(at.locate(() -> sites.named(names)));
  }

  private Experiment experiment(Sites sites, int[] replicaSites, Scenario scenario) {
    int replicas = replicaSites.length;
    double seconds = values.get("duration").seconds(1, MAX_SECONDS);
    double warmUpSeconds = values.get("warm-up").seconds(0, MAX_SECONDS);
    EventReader reader = new EventReader(sites, replicas, seconds);
    List<Injection> events = reader.read(values.get("events"));
    boolean hasHotSpot =
        scenario == Scenario.HOT_SPOT
            || events.stream().anyMatch(event -> event.kind() == Injection.Kind.HOT_SPOT);
    RequestLoad load = load(busiestShare(sites, hasHotSpot), replicas, seconds + warmUpSeconds);
    values
        .get("events")
        .check(
            load.kind() != RequestLoad.Kind.REPAIRS
                || events.stream()
                    .map(Injection::kind)
                    .noneMatch(
                        Set.of(Injection.Kind.LINK_FAILURE, Injection.Kind.SWITCH_FAILURE)
                            ::contains),
            "must not fail links or switches, because the workload repairs chooses the failures");
    int partitions = partitions(load, replicas);

    FileValue leaders = values.get("leaders");
    leaders.check(
        leaders.is(AUTO) || leaders.list().size() == partitions,
        "must name one replica for each of the %d partitions".formatted(partitions));
    FileValue baselines = values.get("baselines");
    boolean hasAllBaselines = baselines.oneOf(List.of("all", Experiment.NEAREST)).equals("all");
    baselines.check(
        hasAllBaselines || (load.usesSwitches() && partitions >= replicas),
        "must be all, because nearest needs switches and a partition for each replica");
    long firstSeed = values.get("seed").wholeNumber(0, Integer.MAX_VALUE);
    return new Experiment(
        sites,
        replicaSites,
        partitions,
        leaders.is(AUTO) ? List.of() : leaders.list().stream().map(reader::replica).toList(),
        load,
        scenario,
        values.get("interval").seconds(0.1, MAX_SECONDS),
        events,
        recordedDelays(sites, replicaSites),
        seconds,
        warmUpSeconds,
        hasAllBaselines,
        strategies,
        Optional.of(values.get("reference"))
            .filter(each -> !each.is(AUTO))
            .map(each -> each.oneOf(strategies)),
        strategyFiles,
        LongStream.range(firstSeed, firstSeed + values.get("seeds").wholeNumber(1, 1_000))
            .boxed()
            .toList(),
        settings(replicas));
  }

  /** Returns the share of the requests that the busiest switch sends. */
  private static double busiestShare(Sites sites, boolean hasHotSpot) {
    int sources = sites.withHosts().length;
    double hotShare = hasHotSpot ? Scenario.HOT_SHARE : 0;
    return hotShare / Math.min(sources, Schedule.HOT_SOURCES) + (1 - hotShare) / sources;
  }

  private RequestLoad load(double busiestShare, int replicas, double seconds) {
    RequestLoad.Kind kind = values.get("workload").oneOf(List.of(RequestLoad.Kind.values()));
    FileValue rate = values.get("rate");
    rate.check(
        kind != RequestLoad.Kind.REPAIRS || rate.is(AUTO),
        "must be left out for the workload repairs");
    double perSecond =
        !rate.is(AUTO)
            ? rate.wholeNumber(1, 100_000)
            : switch (kind) {
              case CLIENTS -> paperRate(replicas);
              case REPAIRS -> 1 / RequestLoad.REPAIR_INTERVAL_SECONDS;
              default -> RATE_PER_REPLICA * replicas;
            };
    rate.check(
        perSecond * seconds <= MAX_REQUESTS,
        "times the duration must be at most %,d requests".formatted(MAX_REQUESTS));
    long maxFlows = Math.round(MAX_FLOWS_PER_SWITCH / busiestShare);
    rate.check(
        !kind.startsFlows() || perSecond <= maxFlows,
        "must be at most %d in this experiment, because Vantage limits the new flows of each port. For more, use the workload packet-ins"
            .formatted(maxFlows));
    Duration cost = Duration.ofNanos(Math.round(1e9 * values.get("cost").seconds(0, 1)));
    return new RequestLoad(
        kind, perSecond, cost, values.get("imbalanced").oneOf(List.of(true, false)));
  }

  /**
   * In section IV of the SEER paper, a client sends every 50 ms with 3 replicas, and every 65 ms
   * with 7.
   */
  private static double paperRate(int replicas) {
    return 1_000.0 * replicas / (50 + 15 * Math.clamp((replicas - 3) / 4.0, 0, 1));
  }

  private int partitions(RequestLoad load, int replicas) {
    FileValue partitions = values.get("partitions");
    int count =
        !partitions.is(AUTO)
            ? (int) partitions.wholeNumber(1, MAX_REPLICAS)
            : load.usesSwitches() ? replicas : 1;
    partitions.check(load.usesSwitches() || count == 1, "must be 1 for the workload clients");
    return count;
  }

  /**
   * Returns the names of the strategies without the baselines, and adds the user's own ones to
   * {@link #strategyFiles}.
   */
  private List<String> readStrategies() {
    Set<String> names = new LinkedHashSet<>();
    for (FileValue each : values.get("strategies").list()) {
      if (StrategyFile.isFile(each.text())) {
        StrategyFile file = each.locate(() -> StrategyFile.read(each.path()));
        each.check(
            strategyFiles.put(file.name(), file) == null
                && !Experiment.BASELINES.contains(file.name()),
            "has the name %s twice. Rename the Python file, or return another one from name()"
                .formatted(file.name()));
        names.add(file.name());
      } else if (each.is("all")) {
        names.addAll(Strategies.names());
      } else if (!Experiment.BASELINES.contains(each.text())) {
        names.add(
            each.oneOf(
                Stream.concat(Strategies.choices().stream(), Strategies.variants().stream())
                    .toList()));
      }
    }
    names.removeAll(Experiment.BASELINES);
    return List.copyOf(names);
  }

  private RecordedDelays recordedDelays(Sites sites, int[] replicaSites) {
    FileValue file = values.get("round-trips");
    if (file.is("")) {
      return RecordedDelays.NONE;
    }
    file.check(
        values.get("at").list().size() > 1,
        "needs a list of the replicas' sites, as in at = [s1, s2, s3]");
    RecordedDelays delays =
        file.locate(() -> RecordedDelays.parse(file.text(), readText(file.path()), sites));
    file.check(
        delays.rttMillis().keySet().stream()
            .anyMatch(pair -> Arrays.stream(replicaSites).anyMatch(pair::hasElement)),
        "has no row with the site of a replica, so it would change nothing");
    return delays;
  }

  private static String readText(Path file) {
    checkArgument(Files.isRegularFile(file), "there is no file %s", file);
    try {
      checkArgument(Files.size(file) <= MAX_FILE_BYTES, "%s must be at most 16 MB", file);
      return Files.readString(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read as text in UTF-8", e);
    }
  }

  private Map<String, Object> settings(int replicas) {
    FileValue block = values.get("settings");
    block.check(block.value() instanceof ConfigObject, "must be an object in braces");
    Map<String, Object> settings = new TreeMap<>();
    List<FileValue> all = new ArrayList<>();
    for (var setting : ((ConfigObject) block.value()).toConfig().entrySet()) {
      FileValue located = new FileValue(setting.getKey(), setting.getValue());
      located.check(
          setting
                  .getKey()
                  .matches("(seer|cluster|assignment|discovery)\\..*|openflow.echo-interval")
              && !setting.getKey().equals(SeerSettings.STRATEGY_KEY),
          "cannot be set in an experiment. You can set openflow.echo-interval, and the sections seer, cluster, assignment and discovery");
      settings.put(setting.getKey(), setting.getValue().unwrapped());
      all.add(located);
    }
    try {
      var _ = SimulatedCluster.settings("r1", replicas, settings, Path.of(""));
    } catch (BadConfigurationException e) {
      ConfigProblem problem = e.problems().get(0);
      FileValue culprit =
          all.stream()
              .filter(each -> ("vantage." + each.key()).startsWith(problem.key()))
              .findFirst()
              .orElse(block);
      culprit.check(false, "is refused: " + problem.key() + ": " + problem.rule());
    }
    return settings;
  }
}
