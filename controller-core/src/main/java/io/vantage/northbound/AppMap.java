package io.vantage.northbound;

import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A map that all instances of an app share. Changes are committed like those of the network, and
 * are never lost once acknowledged; reads return what this replica has applied, without a network
 * hop. Keys are spread over the partitions by hash. Per partition, an app may have 50,000 entries
 * and 16 million characters; a key may have 256 characters, a value about 48,000 bytes.
 *
 * <p>Thread-safe; never blocks. Changes fail like {@link AppContext#addFlows}; a key that is too
 * long causes an {@link IllegalArgumentException}.
 */
public interface AppMap<V> {
  /**
   * A value with its version.
   *
   * @param version grows with every change of the entry; never 0
   */
  record Versioned<V>(V value, long version) {}

  /** Returns the value as applied on this replica. */
  Optional<V> get(String key);

  /** Returns the value with its version, for {@link #putIf}. */
  Optional<Versioned<V>> versioned(String key);

  /** Returns all entries as applied on this replica; a snapshot, but not of one instant. */
  SortedMap<String, V> all();

  /** Puts a value; completes when it is committed and this replica shows it. */
  CompletableFuture<Void> put(String key, V value);

  /**
   * Puts a value if the entry still has this version, or does not exist if the version is 0.
   * Completes with whether the value was put; if not, this replica then shows the newer version.
   */
  CompletableFuture<Boolean> putIf(String key, V value, long version);

  /**
   * Changes an entry atomically: of simultaneous updates, on whichever replicas, each sees the
   * result of the one before (they are linearizable). Updates of one key by this instance take
   * effect in the order of the calls. To count: {@code visits.update(host, n ->
   * Optional.of(n.orElse(0) + 1))}.
   *
   * <p>Fails with what the function throws; with {@link io.vantage.cluster.OverloadedException} if
   * 1,024 updates are waiting, or if other replicas have always come first for 10 s. Nothing has
   * changed then. After a {@link java.util.concurrent.TimeoutException}, the update has taken
   * effect once or not at all.
   *
   * @param change gets the value, or empty if there is none; returns the new one, or empty to
   *     remove the entry. It runs on another thread, may see an outdated value, and then runs
   *     again: it must have no side effects
   * @return the value that was committed
   */
  CompletableFuture<Optional<V>> update(String key, UnaryOperator<Optional<V>> change);

  /** Removes an entry if it exists. */
  CompletableFuture<Void> remove(String key);

  /**
   * Registers a listener for changes by any instance; the value is empty for a removal. It is first
   * called for all existing entries. If called more than once for an entry, the last call counts.
   */
  void onChange(BiConsumer<String, Optional<V>> listener);
}
