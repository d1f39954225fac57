package io.vantage.network.store;

import static io.vantage.network.CommandRejectedException.rejectUnless;

import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.StaleVersionException;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.pcollections.TreePMap;

/** Applies commands to the state of apps in one partition. */
final class StateStore {
  /**
   * The maximum number of entries of one app. Like the other limits, it keeps a faulty app from
   * filling the memory of all replicas.
   */
  static final int MAX_ENTRIES_PER_APP = 50_000;

  static final long MAX_CHARACTERS_PER_APP = 16L << 20;

  private final Consumer<NetworkEvent> events;
  private TreePMap<StateKey, StateEntry> entries = TreePMap.empty();

  /** The size of each app's state. */
  private final Map<String, Size> sizes = new HashMap<>();

  private long newestVersion;

  /** The size of an app's entries. */
  private record Size(int entries, long characters) {
    static final Size NONE = new Size(0, 0);

    Size plus(StateEntry entry, int sign) {
      StateKey key = entry.key();
      int length = key.collection().length() + key.key().length() + entry.value().length();
      return new Size(entries + sign, characters + (long) sign * length);
    }

    boolean isAllowed() {
      return entries <= MAX_ENTRIES_PER_APP && characters <= MAX_CHARACTERS_PER_APP;
    }
  }

  StateStore(Consumer<NetworkEvent> events) {
    this.events = events;
  }

  StateTable table() {
    return new StateTable(entries, newestVersion);
  }

  private Optional<StateEntry> get(StateKey key) {
    return Optional.ofNullable(entries.get(key));
  }

  void put(StateKey key, String value, long expected) {
    requireVersion(key, expected);
    rejectUnless(
        size(new StateEntry(key, value, 0)).isAllowed(),
        "app %s would have more than %s entries or %s characters in this partition",
        key.app(),
        MAX_ENTRIES_PER_APP,
        MAX_CHARACTERS_PER_APP);
    StateEntry entry = new StateEntry(key, value, ++newestVersion);
    restore(entry);
    events.accept(new NetworkEvent.StateChanged(Change.PUT, entry));
  }

  void remove(StateKey key, long expected) {
    requireVersion(key, expected);
    StateEntry removed = entries.get(key);
    if (removed != null) {
      entries = entries.minus(key);
      newestVersion++;
      sizes.compute(key.app(), (app, size) -> size.plus(removed, -1));
      events.accept(new NetworkEvent.StateChanged(Change.REMOVED, removed));
    }
  }

  void forget(String app) {
    entries.tailMap(new StateKey(app, "", "")).values().stream()
        .takeWhile(entry -> entry.key().app().equals(app))
        .forEach(entry -> remove(entry.key(), PutState.ANY_VERSION));
  }

  private void requireVersion(StateKey key, long expected) {
    long version = get(key).map(StateEntry::version).orElse(PutState.ABSENT);
    if (expected != PutState.ANY_VERSION && expected != version) {
      throw new StaleVersionException(
          "entry %s of %s of app %s has version %d, not %d"
              .formatted(key.key(), key.collection(), key.app(), version, expected));
    }
  }

  /** Returns the value of a counter, which starts at 0. */
  long counterValue(StateKey key) {
    return get(key).map(entry -> Long.parseLong(entry.value())).orElse(0L);
  }

  void add(StateKey key, long delta) {
    try {
      put(key, Long.toString(Math.addExact(counterValue(key), delta)), PutState.ANY_VERSION);
    } catch (NumberFormatException e) {
      throw new CommandRejectedException("entry " + key.key() + " is not a counter");
    } catch (ArithmeticException e) {
      throw new CommandRejectedException("counter " + key.key() + " would overflow");
    }
  }

  /** Puts an entry without an event. */
  void restore(StateEntry entry) {
    sizes.put(entry.key().app(), size(entry));
    entries = entries.plus(entry.key(), entry);
  }

  /** Returns the size of the app's state once the entry is in place. */
  private Size size(StateEntry entry) {
    Size current = sizes.getOrDefault(entry.key().app(), Size.NONE);
    StateEntry old = entries.get(entry.key());
    return (old == null ? current : current.plus(old, -1)).plus(entry, 1);
  }

  void restore(long version) {
    newestVersion = version;
  }
}
