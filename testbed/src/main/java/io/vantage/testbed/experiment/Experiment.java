package io.vantage.testbed.experiment;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Holds the inputs that are the same for all strategies in a comparison.
 *
 * @param delays the propagation delays, as returned by {@code Sites.delaysTo}
 * @param partitions the number of partitions
 * @param requests the requests in chronological order
 */
record Experiment(
    double[][] delays, int partitions, List<Request> requests, InjectionTrace trace, long seed) {

  /**
   * A request from the client next to a replica.
   *
   * @param atNanos the time of arrival since the start of the run
   * @param source the replica at which it arrives
   * @param partition the partition that it changes
   */
  record Request(long atNanos, int source, int partition) {}

  /**
   * Returns the number of rotations, which equals the number of replicas. A rotation is one choice
   * of the initial {@link #leaders}.
   */
  int rotations() {
    return delays[0].length;
  }

  /**
   * Returns the initial leader of each partition, which is replica {@code partition + rotation}.
   * Over all rotations, every replica leads every partition exactly once.
   */
  int[] leaders(int rotation) {
    return IntStream.range(0, partitions).map(p -> (p + rotation) % rotations()).toArray();
  }

  /**
   * Returns for each request the number of the interval between two injections in which it arrives.
   * It is -1 for a request during the warm-up.
   */
  int[] intervals() {
    long[] boundaries = trace.boundaries();
    return requests.stream()
        .mapToInt(request -> Arrays.binarySearch(boundaries, request.atNanos()))
        // Without an exact match, binarySearch returns -(insertion point) - 1. The interval is the
        // one before the insertion point.
        .map(found -> found < 0 ? -found - 2 : found)
        .toArray();
  }
}
