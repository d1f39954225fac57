package io.vantage.testbed.experiment;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Everything that is the same for all compared strategies.
 *
 * @param delays as of {@code Sites.delaysTo}
 * @param partitions number of partitions
 * @param requests in chronological order
 */
record Experiment(
    double[][] delays, int partitions, List<Request> requests, InjectionTrace trace, long seed) {

  /**
   * A request of the client beside a replica.
   *
   * @param atNanos arrival, since the start of the run
   * @param source replica at which it arrives
   * @param partition partition that it concerns
   */
  record Request(long atNanos, int source, int partition) {}

  /** Returns the number of initial leaderships to compare; see {@link #leaders}. */
  int rotations() {
    return delays[0].length;
  }

  /**
   * Returns the initial leaders of the partitions: of each, replica {@code partition + rotation}.
   * Over all rotations, every replica leads every partition once, and none leads more than another.
   */
  int[] leaders(int rotation) {
    return IntStream.range(0, partitions).map(p -> (p + rotation) % rotations()).toArray();
  }

  /** Returns the interval of the trace in which each request arrives; -1 in the warm-up. */
  int[] intervals() {
    long[] boundaries = trace.boundaries();
    return requests.stream()
        .mapToInt(request -> Arrays.binarySearch(boundaries, request.atNanos()))
        .map(found -> found < 0 ? -found - 2 : found)
        .toArray();
  }
}
