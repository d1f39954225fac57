package io.vantage.network;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A replicated map of an app, with text values. Thread-safe, and never blocks. */
public record StateMap(Network network, String app, String name) {
  /**
   * Returns the key of an entry in the replicated state.
   *
   * @throws IllegalArgumentException if a part of it is too long
   */
  public StateKey key(String key) {
    return new StateKey(app, StateKey.ofMap(name), key);
  }

  /** Returns whether an entry belongs to this map. */
  public boolean owns(StateKey key) {
    return key.app().equals(app) && key.collection().equals(StateKey.ofMap(name));
  }

  /** Returns an entry as applied on this replica. */
  public Optional<StateEntry> get(String key) {
    return network.view().state(key(key));
  }

  /** Returns all entries as applied on this replica, by key. */
  public Map<String, StateEntry> all() {
    return network.view().states(app, StateKey.ofMap(name));
  }

  /** Returns the same entries without copying them. */
  public Collection<StateEntry> inOrder() {
    return network.view().entries(app, StateKey.ofMap(name));
  }

  /**
   * Puts or removes an entry if it has the expected version. The operation is linearizable. It
   * fails like {@link Network#submit}, and may still take effect after a timeout.
   *
   * @param expected a version, {@link PutState#ABSENT} or {@link PutState#ANY_VERSION}
   * @param value the new value, or empty to remove the entry
   * @return whether the entry had the expected version. In both cases, this replica's view has
   *     caught up with the command when the future completes.
   */
  public CompletableFuture<Boolean> compareAndSet(
      String key, long expected, Optional<String> value) {
    return change(key, expected, value).thenApply(Optional::isPresent);
  }

  /** Works like {@link #compareAndSet}, but returns the commit if the entry had the version. */
  public CompletableFuture<Optional<Receipt>> change(
      String key, long expected, Optional<String> value) {
    StateKey where = key(key);
    PartitionId partition = network.view().partitionOf(where);
    NetworkCommand command =
        value.isPresent()
            ? new PutState(partition, where, value.get(), expected)
            : new RemoveState(partition, where, expected);
    return network
        .submit(command)
        .thenCompose(receipt -> awaitVisible(receipt, Optional.of(receipt)))
        .exceptionallyCompose(failure ->
            Throwables.getRootCause(failure) instanceof StaleVersionException stale
                ? awaitVisible(stale.rejectedAt(), Optional.empty())
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Optional<Receipt>> awaitVisible(
      Receipt receipt, Optional<Receipt> outcome) {
    return network.await(receipt, Network.VIEW_TIMEOUT).thenApply(done -> outcome);
  }
}
