package io.vantage.testbed.experiment.plan;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.primitives.Ints;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Assignment;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.testbed.topology.SiteRanking;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One comparison of strategies. {@link ExperimentFile} creates it, and {@code experiment.conf}
 * explains the values.
 *
 * @param replicaSites the site of each replica
 * @param leaders the first leader of each partition in the runs of the strategies, or empty for the
 *     default
 * @param events the user's injections, in addition to those of the scenario
 * @param hasAllBaselines whether other baselines than {@link #NEAREST} are run
 * @param strategies the strategies to compare with the baselines
 * @param chosenReference the strategy that takes the place of the usual {@link #reference}
 * @param strategyFiles the files of the user's own strategies, by the names of the strategies
 * @param settings settings of the replicas by their keys, such as {@code seer.min-gain}
 */
public record Experiment(
    Sites sites,
    int[] replicaSites,
    int partitions,
    List<Integer> leaders,
    RequestLoad load,
    Scenario scenario,
    double intervalSeconds,
    List<Injection> events,
    RecordedDelays recordedDelays,
    double seconds,
    double warmUpSeconds,
    boolean hasAllBaselines,
    List<String> strategies,
    Optional<String> chosenReference,
    Map<String, StrategyFile> strategyFiles,
    List<Long> seeds,
    Map<String, Object> settings) {

  /** The baseline in which leaders never move, averaged over all choices of the leader. */
  public static final String NATIVE = "native";

  /**
   * The baseline in which each partition stays at its own replica, which is the nearest one to its
   * switches.
   */
  public static final String NEAREST = "nearest";

  /** The baseline with the best fixed leader for each partition. */
  public static final String BEST_FIXED = "best-fixed";

  /**
   * The baseline with the best leader for each partition between two injections, chosen in
   * hindsight.
   */
  public static final String ORACLE = "oracle";

  public static final Set<String> BASELINES = Set.of(NATIVE, NEAREST, BEST_FIXED, ORACLE);

  public int replicas() {
    return replicaSites.length;
  }

  /**
   * Returns the row against which gains are measured. By default, it is the fairest baseline that
   * needs no knowledge of the future.
   */
  public String reference() {
    return chosenReference.orElse(hasNearest() ? NEAREST : NATIVE);
  }

  /** Returns whether the baseline {@link #NEAREST} is possible. */
  public boolean hasNearest() {
    return load.usesSwitches() && partitions >= replicas();
  }

  /**
   * Returns the leader of each partition in one of the runs with fixed leaders. Over all rotations,
   * every replica leads every partition once.
   *
   * @param rotation from 0 to the number of replicas minus 1
   */
  public List<Integer> fixedLeaders(int rotation) {
    return IntStream.range(0, partitions).mapToObj(p -> (p + rotation) % replicas()).toList();
  }

  /** Returns the first leader of each partition in the runs of the strategies. */
  public List<Integer> firstLeaders(long seed) {
    return !leaders.isEmpty()
        ? leaders
        : fixedLeaders(hasNearest() ? 0 : Math.floorMod(seed, replicas()));
  }

  /**
   * Returns the partition that each switch gets if its delays are measured without noise, by
   * datapath ID. It is empty if the settings choose another assignment, or if no switches are used.
   */
  public Map<Long, Integer> nearestPartitions() {
    Map<Long, Integer> nearest = new TreeMap<>();
    if (!load.usesSwitches()
        || settings.keySet().stream().anyMatch(key -> key.startsWith("assignment."))) {
      return nearest;
    }
    List<ReplicaId> ids =
        IntStream.rangeClosed(1, replicas()).mapToObj(n -> new ReplicaId("r" + n)).toList();
    List<PartitionId> all =
        IntStream.rangeClosed(1, partitions).mapToObj(PartitionId::data).toList();
    double[][] delaysMillis =
        recordedDelays.delaysTo(sites, replicaSites, RecordedDelays.BEFORE_START);
    for (int site = 0; site < sites.size(); site++) {
      double[] oneWay = delaysMillis[replicas() + site];
      Map<ReplicaId, Duration> roundTrips =
          Maps.toMap(ids, id -> Duration.ofNanos((long) (2e6 * oneWay[ids.indexOf(id)])));
      PartitionId partition =
          Assignment.REGIONAL.choose(new DatapathId(sites.dpid(site)), ids, all, roundTrips);
      nearest.put(sites.dpid(site), all.indexOf(partition));
    }
    return nearest;
  }

  /**
   * Returns a text with every value that affects a run, apart from its seed, its first leaders and
   * its strategy.
   */
  public String conditions() {
    TopologySpec topology = sites.topology();
    return List.of(
            topology.switches().stream().map(node -> node.name() + node.label()).toList(),
            topology.links(),
            topology.hosts(),
            Ints.asList(replicaSites),
            partitions,
            load,
            scenario,
            intervalSeconds,
            events,
            recordedDelays,
            seconds,
            warmUpSeconds,
            new TreeMap<>(settings))
        .toString();
  }

  /**
   * Returns the mean response time that {@code vantage placement} predicts without disturbances, or
   * NaN if it has no prediction for this workload.
   */
  public double predictedQuietMillis() {
    return load.kind() == RequestLoad.Kind.FLOWS
            && recordedDelays.isEmpty()
            && partitions >= replicas()
        ? new SiteRanking(sites, replicas()).millis(replicaSites) + load.processingMillis()
        : Double.NaN;
  }

  /** Returns the name of the disturbances, such as {@code delay} or {@code events}. */
  public String disturbances() {
    List<String> names = new ArrayList<>();
    if (!recordedDelays.isEmpty()) {
      names.add("recorded delays");
    }
    if (!events.isEmpty()) {
      names.add("events");
    }
    if (names.isEmpty() || scenario != Scenario.QUIET) {
      names.add(0, scenario.toString());
    }
    return String.join(" and ", names);
  }

  /** Returns a title such as {@code internet2, 3 replicas, delay}. */
  public String title() {
    return "%s, %d replicas, %s".formatted(sites.name(), replicas(), disturbances());
  }

  /** Starts the process of a strategy if it is written in Python, and registers it for closing. */
  public Optional<PythonStrategy> startPython(String strategy, long seed, Closer closer) {
    return Optional.ofNullable(strategyFiles.get(strategy))
        .filter(StrategyFile::isPython)
        .map(file -> closer.register(file.start(seed)));
  }
}
