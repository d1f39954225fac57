package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A persistent map that all instances of an app share. Changes are committed, and are never lost
 * once they are acknowledged. Reads are local, and return what this replica has applied.
 *
 * <p>Keys are spread over the partitions by their hash. Per partition, an app may store 50,000
 * entries and 16 million characters. A key may have 256 characters, and a value about 48,000 bytes.
 *
 * <p>All methods are thread-safe and non-blocking. Changes can fail like {@link
 * InternalContext#addFlows}. A key that is too long causes an {@link IllegalArgumentException}.
 */
@PublicApi
public interface AppMap<V> {
  /**
   * A value with its version.
   *
   * @param version grows with every change of the entry, and is never 0
   */
  record Versioned<V>(V value, long version) {}

  /** Returns the value as applied on this replica. */
  Optional<V> get(String key);

  /** Returns the value with its version, for {@link #putIf}. */
  Optional<Versioned<V>> versioned(String key);

  /**
   * Returns a copy of all entries as applied on this replica. The copy is not atomic across keys.
   */
  SortedMap<String, V> all();

  /**
   * Puts a value. The future completes when the change is committed and visible on this replica.
   */
  CompletableFuture<Void> put(String key, V value);

  /**
   * Puts a value if the entry still has this version (compare-and-set). Version 0 means that the
   * entry must not exist. The future completes with whether the value was put. After a result of
   * false, the newer version is visible on this replica.
   */
  CompletableFuture<Boolean> putIf(String key, V value, long version);

  /**
   * Changes an entry atomically. Concurrent updates are linearizable: each update sees the result
   * of the previous one, even if they come from different replicas. Updates of one key by this
   * instance take effect in the order of the calls. For example, to count visits: {@code
   * visits.update(host, n -> Optional.of(n.orElse(0) + 1))}.
   *
   * <p>The future fails if the function throws. It fails with {@link
   * io.vantage.cluster.OverloadedException} if 1,024 updates are waiting, or after 10 s of
   * conflicts with other replicas. In these cases nothing has changed. After a {@link
   * java.util.concurrent.TimeoutException}, the update has taken effect once or not at all.
   *
   * @param change gets the current value, if any, and returns the new one, or empty to remove the
   *     entry. The function must have no side effects, because it runs again if the value was
   *     outdated. It runs on another thread
   * @return the value that was committed
   */
  CompletableFuture<Optional<V>> update(String key, UnaryOperator<Optional<V>> change);

  /**
   * Returns this map for a change that this replica decides now, because it {@linkplain
   * AppContext#leadsCluster leads the cluster}. The change fails with an {@link
   * io.vantage.network.OutdatedDecisionException} once another replica has taken over.
   */
  AppMap<V> asLeader();

  /** Removes an entry if it exists. */
  CompletableFuture<Void> remove(String key);

  /**
   * Registers a listener for changes by any instance. The value is empty for a removal. The
   * listener is first called for all existing entries. It may be called more than once for a
   * change, and the last call has the current value.
   */
  void onChange(BiConsumer<String, Optional<V>> listener);
}
