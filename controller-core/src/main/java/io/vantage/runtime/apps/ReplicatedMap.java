package io.vantage.runtime.apps;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.StateEntry;
import io.vantage.network.StateMap;
import io.vantage.northbound.AppMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Implements an {@link AppMap} on top of the replicated state, where the values are stored as text.
 */
record ReplicatedMap<V>(
    RuntimeContext context, StateMap entries, Function<V, String> write, Function<String, V> read)
    implements AppMap<V> {

  @Override
  public AppMap<V> asLeader() {
    return context.asLeader().mapOf(entries.app(), entries.name(), write, read);
  }

  @Override
  public Optional<V> get(String key) {
    return entries.get(key).map(StateEntry::value).map(read);
  }

  @Override
  public Optional<Versioned<V>> versioned(String key) {
    return entries
        .get(key)
        .map(entry -> new Versioned<>(read.apply(entry.value()), entry.version()));
  }

  @Override
  public SortedMap<String, V> all() {
    SortedMap<String, V> all = new TreeMap<>();
    entries.all().forEach((key, entry) -> all.put(key, read.apply(entry.value())));
    return all;
  }

  @Override
  public CompletableFuture<Void> put(String key, V value) {
    return context.app.forApp(set(key, PutState.ANY_VERSION, Optional.of(value)).thenRun(() -> {}));
  }

  @Override
  public CompletableFuture<Boolean> putIf(String key, V value, long version) {
    checkArgument(version >= 0, "version %s of an entry", version);
    return context.app.forApp(set(key, version, Optional.of(value)));
  }

  @Override
  public CompletableFuture<Void> remove(String key) {
    return context.app.forApp(set(key, PutState.ANY_VERSION, Optional.empty()).thenRun(() -> {}));
  }

  @Override
  public CompletableFuture<Optional<V>> update(String key, UnaryOperator<Optional<V>> change) {
    AtomicReference<Optional<V>> latest = new AtomicReference<>();
    Supplier<CompletableFuture<Boolean>> attempt =
        () -> {
          Optional<Versioned<V>> current = versioned(key);
          latest.set(change.apply(current.map(Versioned::value)));
          return set(key, current.map(Versioned::version).orElse(PutState.ABSENT), latest.get());
        };
    return context.app.forApp(
        context.updates.run(entries.key(key), attempt).thenApply(done -> latest.get()));
  }

  private CompletableFuture<Boolean> set(String key, long expected, Optional<V> value) {
    return context.commits.unlessStopped(
        () -> entries.compareAndSet(key, expected, value.map(write)));
  }

  @Override
  public void onChange(BiConsumer<String, Optional<V>> listener) {
    Set<String> knownKeys = ConcurrentHashMap.newKeySet();
    context.onEvent((partition, index, event) -> {
      if (event instanceof NetworkEvent.StateChanged changed
          && entries.owns(changed.entry().key())) {
        notifyListener(changed.entry().key().key(), knownKeys, listener);
      }
    });
    entries.inOrder().forEach(entry -> notifyListener(entry.key().key(), knownKeys, listener));
  }

  /**
   * Reports the value of a key. It holds a lock, so that the last call reports the current value.
   */
  private void notifyListener(
      String key, Set<String> knownKeys, BiConsumer<String, Optional<V>> listener) {
    synchronized (knownKeys) {
      Optional<V> current = get(key);
      boolean wasKnown = current.isPresent() ? !knownKeys.add(key) : knownKeys.remove(key);
      if (current.isPresent() || wasKnown) {
        listener.accept(key, current);
      }
    }
  }
}
