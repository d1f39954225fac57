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
 * One setting in which strategies are compared, over many seeds.
 *
 * @param places switches next to which the replicas are
 * @param scenario name of the scenario
 * @param spacingMillis mean time between two requests of a client
 * @param trace returns the trace for a seed
 * @param strategies without {@code native} and the oracle, which are always compared
 */
record Cell(
    Sites sites,
    int[] places,
    String scenario,
    Partitioning partitioning,
    Balance balance,
    double spacingMillis,
    LongFunction<InjectionTrace> trace,
    List<String> strategies,
    List<Long> seeds) {
  /** Source of the requests: a client next to each replica, as in the paper. */
  static final String REQUESTS = "replicas";

  /** Makes the requests of a seed independent of its injections. */
  private static final long OF_REQUESTS = 0x5DEECE66DL;

  /** The assignment of switches to partitions. */
  enum Partitioning {
    /** One partition has all switches. */
    SINGLE,
    /** One partition per replica; a switch belongs to that of the nearest replica. */
    REGIONAL
  }

  /** If imbalanced, the mean spacing of every source is multiplied by U(2,5). */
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
    return places.length;
  }

  int partitions() {
    return partitioning == Partitioning.SINGLE ? 1 : replicas();
  }

  /** Returns the number of runs, including those with fixed leaders. */
  int runs() {
    return seeds.size() * (replicas() + strategies.size());
  }

  /** Returns a title for people. */
  String title() {
    return "%s, %s, %d replicas, %s, from %s"
        .formatted(topology(), scenario, replicas(), word(partitioning), REQUESTS);
  }

  Experiment experiment(long seed) {
    return experiment(trace.apply(seed), spacingMillis, seed);
  }

  /** Returns a short experiment with twice the load and no disturbance. */
  Experiment warmUp() {
    return experiment(
        new InjectionTrace(List.of(), Scenario.WARM_UP_SECONDS), spacingMillis / 2, 0);
  }

  /**
   * Draws the requests in advance, so that every strategy and every fixed leader serves the same
   * ones: exponential arrivals, each for a switch that is drawn uniformly.
   */
  private Experiment experiment(InjectionTrace drawn, double spacing, long seed) {
    double[][] delays = sites.delaysTo(places);
    SplittableRandom random = new SplittableRandom(seed ^ OF_REQUESTS);
    List<Request> requests = new ArrayList<>();
    for (int source = 0; source < replicas(); source++) {
      double mean = spacing * (balance == Balance.IMBALANCED ? 2 + 3 * random.nextDouble() : 1);
      for (double millis = exponential(mean, random);
          millis < drawn.endSeconds() * 1e3;
          millis += exponential(mean, random)) {
        int dpid = random.nextInt(sites.size());
        int partition = partitions() == 1 ? 0 : nearest(delays[replicas() + dpid]);
        requests.add(new Request((long) (millis * 1e6), source, partition));
      }
    }
    requests.sort(Comparator.comparingLong(Request::atNanos));
    return new Experiment(delays, partitions(), requests, drawn, seed);
  }

  private static int nearest(double[] delays) {
    return Doubles.asList(delays).indexOf(Doubles.min(delays));
  }

  private static double exponential(double mean, SplittableRandom random) {
    return -Math.log1p(-random.nextDouble()) * mean;
  }
}
