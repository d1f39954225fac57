package io.vantage.network;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One shared map of an app, with its values as text. Thread-safe; never blocks. */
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

  /**
   * Puts a value, or removes the entry if the value is empty, provided that the entry has the
   * expected version. The partition's log decides, so this is linearizable. Fails like {@link
   * Network#submit}; after a timeout, the change may still take effect.
   *
   * @param expected a version, {@link PutState#ABSENT} or {@link PutState#ANY_VERSION}
   * @return whether the entry had that version; either way, this replica then shows the state in
   *     which that was decided, or a later one
   */
  public CompletableFuture<Boolean> compareAndSet(
      String key, long expected, Optional<String> value) {
    StateKey where = key(key);
    PartitionId partition = network.view().partitionOf(where);
    NetworkCommand command =
        value.isPresent()
            ? new PutState(partition, where, value.get(), expected)
            : new RemoveState(partition, where, expected);
    return network
        .submit(command)
        .thenCompose(receipt -> awaitVisible(receipt, true))
        .exceptionallyCompose(
            failure ->
                Throwables.getRootCause(failure) instanceof StaleVersionException stale
                    ? awaitVisible(stale.refusal(), false)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Boolean> awaitVisible(Receipt receipt, boolean outcome) {
    return network.await(receipt, Network.VIEW_TIMEOUT).thenApply(done -> outcome);
  }
}
