package io.vantage.apps.dhcp;

import io.vantage.northbound.AppMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** A map of leases as replicas see it: one truth, which each of them hears of late. One thread. */
final class SharedMap {
  private final Map<String, AppMap.Versioned<Lease>> truth = new TreeMap<>();
  private final List<View> views = new ArrayList<>();
  private long version;

  View view() {
    View view = new View();
    views.add(view);
    return view;
  }

  /** What one replica has applied. */
  final class View implements AppMap<Lease> {
    @Override
    public AppMap<Lease> asLeader() {
      return this;
    }

    private final Map<String, Versioned<Lease>> applied = new TreeMap<>();
    private BiConsumer<String, Optional<Lease>> listener = (key, lease) -> {};

    void catchUp() {
      truth.forEach((key, entry) -> {
        if (!entry.equals(applied.put(key, entry))) {
          listener.accept(key, Optional.of(entry.value()));
        }
      });
    }

    @Override
    public Optional<Lease> get(String key) {
      return versioned(key).map(Versioned::value);
    }

    @Override
    public Optional<Versioned<Lease>> versioned(String key) {
      return Optional.ofNullable(applied.get(key));
    }

    @Override
    public SortedMap<String, Lease> all() {
      SortedMap<String, Lease> all = new TreeMap<>();
      applied.forEach((key, entry) -> all.put(key, entry.value()));
      return all;
    }

    @Override
    public CompletableFuture<Void> put(String key, Lease value) {
      throw new UnsupportedOperationException("leases are put on conditions only");
    }

    @Override
    public CompletableFuture<Boolean> putIf(String key, Lease value, long expected) {
      long present = Optional.ofNullable(truth.get(key)).map(Versioned::version).orElse(0L);
      if (present != expected) {
        return CompletableFuture.completedFuture(false);
      }
      truth.put(key, new Versioned<>(value, ++version));
      catchUp();
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Optional<Lease>> update(
        String key, UnaryOperator<Optional<Lease>> change) {
      throw new UnsupportedOperationException("leases are put on conditions only");
    }

    @Override
    public CompletableFuture<Void> remove(String key) {
      throw new UnsupportedOperationException("leases stay");
    }

    @Override
    public void onChange(BiConsumer<String, Optional<Lease>> newListener) {
      listener = newListener;
      applied.forEach((key, entry) -> newListener.accept(key, Optional.of(entry.value())));
    }
  }
}
