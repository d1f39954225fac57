package io.vantage.cluster.raft.atomix.storage;

import com.google.common.collect.Comparators;
import io.vantage.cluster.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says how much longer Raft must wait because of slow disks. A replica answers nothing while it
 * flushes. With fixed timeouts, every response from a slow disk would come too late, and nothing
 * would ever be committed. Thread-safe.
 */
public final class SlowDisks {
  /** The configured timeouts leave room for flushes of this length. */
  private static final Duration ORDINARY_FLUSH = Duration.ofMillis(25);

  /** A disk that needs longer is not waited for, because it hangs. */
  private static final Duration LONGEST_FLUSH = Duration.ofSeconds(1);

  /**
   * A replica can be silent for this many flushes. For example, a new leader stores its voters
   * twice, with two flushes each, and its first entry needs five if it begins a new log file.
   */
  private static final int FLUSHES_IN_A_ROW = 12;

  private final Map<ReplicaId, Duration> allowances = new ConcurrentHashMap<>();

  /** Records how long the flushes of a replica take at present. */
  public void record(ReplicaId replica, Duration flush) {
    Duration counted = Comparators.max(ORDINARY_FLUSH, Comparators.min(flush, LONGEST_FLUSH));
    allowances.put(replica, counted.minus(ORDINARY_FLUSH).multipliedBy(FLUSHES_IN_A_ROW));
  }

  /** Returns how much later than usual a replica may respond. */
  public Duration allowanceFor(ReplicaId replica) {
    return allowances.getOrDefault(replica, Duration.ZERO);
  }

  /**
   * Returns how much later than usual the quickest majority may respond. A slow minority adds
   * nothing, so it does not delay the election after a crash.
   */
  public Duration allowanceForMajorityOf(List<ReplicaId> voters) {
    return voters.stream()
        .map(this::allowanceFor)
        .sorted()
        .skip(voters.size() / 2)
        .findFirst()
        .orElse(Duration.ZERO);
  }
}
