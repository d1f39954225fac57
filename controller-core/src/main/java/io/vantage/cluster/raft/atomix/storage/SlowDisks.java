package io.vantage.cluster.raft.atomix.storage;

import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Says how much longer Raft must wait because of slow disks. A replica answers nothing while it
 * flushes. With fixed timeouts, every response from a slow disk would come too late, and nothing
 * would ever be committed. Thread-safe.
 */
public final class SlowDisks {
  /** The configured timeouts leave room for flushes of this length. */
  private static final long ORDINARY_FLUSH_MILLIS = 25;

  /** A disk that needs longer is not waited for, because it hangs. */
  private static final long LONGEST_FLUSH_MILLIS = 1_000;

  /**
   * A replica can be silent for this many flushes. For example, a new leader stores its voters
   * twice, with two flushes each, and its first entry needs five if it begins a new log file.
   */
  private static final int FLUSHES_IN_A_ROW = 12;

  /** Only replicas with slow disks have an entry. */
  private final Map<ReplicaId, Duration> allowances = new ConcurrentHashMap<>();

  /** Records how long the flushes of a replica take at present. */
  public void record(ReplicaId replica, long flushMillis) {
    long excessMillis = Math.min(flushMillis, LONGEST_FLUSH_MILLIS) - ORDINARY_FLUSH_MILLIS;
    if (flushMillis > ORDINARY_FLUSH_MILLIS) {
      allowances.put(replica, Duration.ofMillis(excessMillis * FLUSHES_IN_A_ROW));
    } else {
      allowances.remove(replica);
    }
  }

  /**
   * Sends a request whose timeout includes the allowance for the receiver's disk. The timeout
   * shrinks again if that disk recovers, because a lost request would otherwise hold up Raft for
   * many seconds.
   *
   * @param send sends the request with the given timeout
   */
  public <R> CompletableFuture<R> request(
      ReplicaId to, Duration usualTimeout, Function<Duration, CompletableFuture<R>> send) {
    Duration allowance = allowanceFor(to);
    CompletableFuture<R> response = send.apply(usualTimeout.plus(allowance));
    if (!allowance.isZero()) {
      expireAfterRecovery(response, to, usualTimeout);
    }
    return response;
  }

  private void expireAfterRecovery(CompletableFuture<?> response, ReplicaId to, Duration timeout) {
    if (allowanceFor(to).isZero()) {
      var _ = response.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } else if (!response.isDone()) {
      var _ = Async.after(timeout).thenRun(() -> expireAfterRecovery(response, to, timeout));
    }
  }

  /** Returns how much later than usual a replica may respond. */
  private Duration allowanceFor(ReplicaId replica) {
    return allowances.getOrDefault(replica, Duration.ZERO);
  }

  /**
   * Returns how much later than usual the quickest majority may respond. A slow minority adds
   * nothing, so it does not delay the election after a crash.
   */
  public Duration allowanceForMajorityOf(List<ReplicaId> voters) {
    if (allowances.isEmpty()) {
      return Duration.ZERO;
    }
    return voters.stream()
        .map(this::allowanceFor)
        .sorted()
        .skip(voters.size() / 2)
        .findFirst()
        .orElse(Duration.ZERO);
  }
}
