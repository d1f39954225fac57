package io.vantage.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.StaleVersionException;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.northbound.AppMap;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A map of an app, stored in the network's replicated state. */
record ReplicatedMap<V>(
    RuntimeContext context,
    Network network,
    String app,
    String name,
    Function<V, String> write,
    Function<String, V> read)
    implements AppMap<V> {
  private static final Duration READ_YOUR_WRITE = Duration.ofSeconds(10);

  private NetworkView view() {
    return network.view();
  }

  private StateKey key(String key) {
    return new StateKey(app, name, key);
  }

  @Override
  public Optional<V> get(String key) {
    return view().state(key(key)).map(StateEntry::value).map(read);
  }

  @Override
  public Optional<Versioned<V>> versioned(String key) {
    return view()
        .state(key(key))
        .map(entry -> new Versioned<>(read.apply(entry.value()), entry.version()));
  }

  @Override
  public SortedMap<String, V> all() {
    SortedMap<String, V> all = new TreeMap<>();
    view().states(app, name).forEach((key, entry) -> all.put(key, read.apply(entry.value())));
    return all;
  }

  @Override
  public CompletableFuture<Void> put(String key, V value) {
    return context.answer(commit(putting(key, value, PutState.ANY_VERSION)));
  }

  private NetworkCommand putting(String key, V value, long expected) {
    StateKey where = key(key);
    return new PutState(partition(where), where, write.apply(value), expected);
  }

  @Override
  public CompletableFuture<Boolean> putIf(String key, V value, long version) {
    checkArgument(version >= 0, "version %s of an entry", version);
    return context.answer(
        commit(putting(key, value, version))
            .thenApply(done -> true)
            .exceptionallyCompose(
                failure ->
                    Throwables.getRootCause(failure) instanceof StaleVersionException
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure)));
  }

  @Override
  public CompletableFuture<Void> remove(String key) {
    StateKey where = key(key);
    return context.answer(commit(new RemoveState(partition(where), where, PutState.ANY_VERSION)));
  }

  private PartitionId partition(StateKey key) {
    return key.partitionAmong(view().dataPartitions());
  }

  private CompletableFuture<Void> commit(NetworkCommand command) {
    return context.commit(command).thenCompose(receipt -> network.await(receipt, READ_YOUR_WRITE));
  }

  @Override
  public void onChange(BiConsumer<String, Optional<V>> listener) {
    Set<String> known = ConcurrentHashMap.newKeySet();
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.StateChanged changed) {
            StateKey key = changed.entry().key();
            if (key.app().equals(app) && key.collection().equals(name)) {
              tell(key.key(), known, listener);
            }
          } else if (event instanceof NetworkEvent.PartitionRestored) {
            tellAll(known, listener);
          }
        });
    tellAll(known, listener);
  }

  private void tellAll(Set<String> known, BiConsumer<String, Optional<V>> listener) {
    Set<String> keys = new TreeSet<>(known);
    keys.addAll(view().states(app, name).keySet());
    keys.forEach(key -> tell(key, known, listener));
  }

  /** Synchronized so that the last call reports the current value. */
  private void tell(String key, Set<String> known, BiConsumer<String, Optional<V>> listener) {
    synchronized (known) {
      Optional<V> now = get(key);
      boolean wasKnown = now.isPresent() ? !known.add(key) : known.remove(key);
      if (now.isPresent() || wasKnown) {
        listener.accept(key, now);
      }
    }
  }
}
