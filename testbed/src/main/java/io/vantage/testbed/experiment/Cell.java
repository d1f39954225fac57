package io.vantage.testbed.experiment;

import com.google.common.primitives.Doubles;
import io.vantage.testbed.experiment.Experiment.Request;
import io.vantage.testbed.topology.Sites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/**
 * One combination of topology, scenario and cluster size, in which strategies are compared over
 * many seeds. It is a cell of the experiment's factorial design.
 *
 * @param replicaSites for each replica, the number of the switch at its site
 * @param scenario the name of the scenario
 * @param spacingMillis the mean time between two requests of a client
 * @param trace returns the {@linkplain Injection injected disturbances} for a seed
 * @param strategies the strategies to compare. The baselines of {@link Trial} are always added.
 */
record Cell(
    Sites sites,
    int[] replicaSites,
    String scenario,
    Partitioning partitioning,
    Balance balance,
    double spacingMillis,
    LongFunction<InjectionTrace> trace,
    List<String> strategies,
    List<Long> seeds) {
  /**
   * The label in reports for where requests come from. As in the SEER paper, there is one client
   * next to each replica.
   */
  static final String REQUESTS = "replicas";

  /**
   * A constant that is mixed into the seed, so that the requests are independent of the injections.
   */
  private static final long REQUEST_SALT = 0x5DEECE66DL;

  /** The assignment of switches to partitions. */
  enum Partitioning {
    /** One partition has all switches. */
    SINGLE,
    /**
     * There is one partition per replica, and each switch is in the partition of its nearest
     * replica.
     */
    REGIONAL
  }

  /**
   * How the load is distributed over the clients. If it is imbalanced, each client's mean time
   * between requests is multiplied by a random factor from 2 to 5.
   */
  enum Balance {
    BALANCED,
    IMBALANCED
  }

  /** Returns the name of a value on the command line. */
  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  String topology() {
    return sites.name();
  }

  int replicas() {
    return replicaSites.length;
  }

  int partitions() {
    return partitioning == Partitioning.SINGLE ? 1 : replicas();
  }

  /** Returns the number of runs, including those with fixed leaders. */
  int runs() {
    return seeds.size() * (replicas() + strategies.size());
  }

  /** Returns a human-readable title. */
  String title() {
    return "%s, %s, %d replicas, %s, from %s"
        .formatted(topology(), scenario, replicas(), word(partitioning), REQUESTS);
  }

  Experiment experiment(long seed) {
    return experiment(trace.apply(seed), spacingMillis, seed);
  }

  /** Returns a short experiment with twice the load and no injections. */
  Experiment warmUp() {
    return experiment(
        new InjectionTrace(List.of(), Scenario.WARM_UP_SECONDS), spacingMillis / 2, 0);
  }

  /**
   * Generates the requests in advance, so that every run serves the same ones. Arrivals are
   * exponentially distributed, and each request concerns a random switch.
   */
  private Experiment experiment(InjectionTrace injectionTrace, double spacing, long seed) {
    double[][] delays = sites.delaysTo(replicaSites);
    SplittableRandom random = new SplittableRandom(seed ^ REQUEST_SALT);
    List<Request> requests = new ArrayList<>();
    for (int source = 0; source < replicas(); source++) {
      double mean = spacing * (balance == Balance.IMBALANCED ? 2 + 3 * random.nextDouble() : 1);
      for (double millis = exponential(mean, random);
          millis < injectionTrace.endSeconds() * 1e3;
          millis += exponential(mean, random)) {
        int dpid = random.nextInt(sites.size());
        int partition = partitions() == 1 ? 0 : nearest(delays[replicas() + dpid]);
        requests.add(new Request((long) (millis * 1e6), source, partition));
      }
    }
    requests.sort(Comparator.comparingLong(Request::atNanos));
    return new Experiment(delays, partitions(), requests, injectionTrace, seed);
  }

  private static int nearest(double[] delays) {
    return Doubles.asList(delays).indexOf(Doubles.min(delays));
  }

  private static double exponential(double mean, SplittableRandom random) {
    return -Math.log1p(-random.nextDouble()) * mean;
  }
}
