package io.vantage.apps.balancer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Assigns the buckets of a select group to backends, with consistent hashing.
 *
 * <p>A switch selects a bucket by a hash of the connection. If the number of buckets or a weight
 * changed, all connections could move. So the number of buckets is fixed, and all have the same
 * weight. When a backend fails, only its buckets go to other backends, and the backend gets the
 * same buckets back when it recovers.
 */
final class BucketAssignment {
  /** The number of buckets, which is also the largest sum of weights. */
  static final int BUCKETS = 64;

  private BucketAssignment() {}

  /**
   * Returns the backend of each bucket, or an empty list if no backend is healthy. The result
   * depends only on the arguments, so all replicas and switches agree.
   *
   * @param backends backends whose weights add up to at most {@link #BUCKETS}
   */
  static List<Backend> of(List<Backend> backends, Predicate<Backend> isHealthy) {
    List<Backend> healthy = backends.stream().filter(isHealthy).toList();
    List<Backend> backendByBucket = new ArrayList<>();
    Map<Backend, Integer> remaining = bucketCounts(backends);
    for (int bucket = 0; bucket < BUCKETS && !healthy.isEmpty(); bucket++) {
      Backend owner =
          pickBackend(bucket, backends.stream().filter(each -> remaining.get(each) > 0).toList());
      remaining.merge(owner, -1, Integer::sum);
      backendByBucket.add(isHealthy.test(owner) ? owner : pickBackend(bucket, healthy));
    }
    return backendByBucket;
  }

  /** Returns the number of buckets that each backend gets while all are healthy. */
  private static Map<Backend, Integer> bucketCounts(List<Backend> backends) {
    int total = backends.stream().mapToInt(Backend::weight).sum();
    Map<Backend, Integer> bucketCounts = new HashMap<>();
    int weightBefore = 0;
    for (Backend backend : backends) {
      int weightAfter = weightBefore + backend.weight();
      bucketCounts.put(backend, BUCKETS * weightAfter / total - BUCKETS * weightBefore / total);
      weightBefore = weightAfter;
    }
    return bucketCounts;
  }

  /**
   * Picks the backend for a bucket by rendezvous hashing, so that adding or removing a backend
   * changes little for the others.
   */
  private static Backend pickBackend(int bucket, List<Backend> candidates) {
    ToDoubleFunction<Backend> score =
        backend -> {
          long seed = ((long) backend.number() << 8) + bucket;
          return Math.pow(new SplittableRandom(seed).nextDouble(), 1.0 / backend.weight());
        };
    return candidates.stream().max(Comparator.comparingDouble(score)).orElseThrow();
  }
}
