package io.vantage.network;

import com.google.common.hash.Hashing;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the facts of all apps in the replicated state, one entry for each (ADR 62). A fact is a
 * record, whose type is known by its simple name. So neither that name nor its components may
 * change, and a new layout needs a new type. Thread-safe.
 */
public final class FactStore {
  private static final String APP = "core.facts";
  private static final String COLLECTION = "facts";
  private static final ClassValue<RecordCodec> CODECS =
      new ClassValue<>() {
        @Override
        protected RecordCodec computeValue(Class<?> type) {
          return new RecordCodec(1, List.of(new RecordCodec.Type(10, type)));
        }
      };

  private FactStore() {}

  /** Returns the facts of one type, each with the app that has published it. */
  public static <F extends Record> Map<F, String> read(NetworkView view, Class<F> type) {
    Map<F, String> facts = new LinkedHashMap<>();
    view.states(APP, COLLECTION)
        .forEach(
            (key, entry) -> decode(entry, type).ifPresent(fact -> facts.put(fact, publisher(key))));
    return Collections.unmodifiableMap(facts);
  }

  /** Returns the apps that have published a fact of this type which this version cannot read. */
  public static Set<String> unreadable(NetworkView view, Class<? extends Record> type) {
    Set<String> publishers = new TreeSet<>();
    view.states(APP, COLLECTION)
        .forEach((key, entry) -> {
          if (hasType(entry, type) && decode(entry, type).isEmpty()) {
            publishers.add(publisher(key));
          }
        });
    return publishers;
  }

  /** Returns whether an event publishes or withdraws a fact of this type, readable or not. */
  public static boolean isChangedBy(NetworkEvent event, Class<? extends Record> type) {
    return event instanceof NetworkEvent.StateChanged changed && hasType(changed.entry(), type);
  }

  /** Returns the readable fact of this type that an event publishes or withdraws. */
  public static <F extends Record> Optional<F> changedBy(NetworkEvent event, Class<F> type) {
    return event instanceof NetworkEvent.StateChanged changed
        ? decode(changed.entry(), type)
        : Optional.empty();
  }

  private static boolean hasType(StateEntry entry, Class<?> type) {
    return entry.key().app().equals(APP)
        && entry.key().key().startsWith(type.getSimpleName() + "/");
  }

  private static <F> Optional<F> decode(StateEntry entry, Class<F> type) {
    try {
      return hasType(entry, type)
          ? Optional.of(CODECS.get(type).decode(Base64.getDecoder().decode(entry.value()), type))
          : Optional.empty();
    } catch (IncompatibleUpdateException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  private static String publisher(String key) {
    return key.split("/", 3)[2];
  }

  /**
   * Returns the next commands that make these the facts of an app, or none if they are. Old facts
   * are withdrawn only when all new ones are stored.
   */
  public static List<NetworkCommand> nextChanges(
      NetworkView view, String app, Collection<? extends Record> facts) {
    Set<String> stale = new TreeSet<>(view.states(APP, COLLECTION).keySet());
    stale.removeIf(key -> !publisher(key).equals(app));
    List<NetworkCommand> puts = new ArrayList<>();
    for (Record fact : new LinkedHashSet<>(facts)) {
      byte[] bytes = CODECS.get(fact.getClass()).encode(fact);
      StateKey key =
          key(
              fact.getClass().getSimpleName()
                  + "/"
                  + Hashing.murmur3_128().hashBytes(bytes)
                  + "/"
                  + app);
      if (!stale.remove(key.key())) {
        puts.add(
            new PutState(
                view.partitionOf(key),
                key,
                Base64.getEncoder().encodeToString(bytes),
                PutState.ANY_VERSION));
      }
    }
    return !puts.isEmpty()
        ? puts
        : stale.stream()
            .map(FactStore::key)
            .<NetworkCommand>map(
                key -> new RemoveState(view.partitionOf(key), key, PutState.ANY_VERSION))
            .toList();
  }

  private static StateKey key(String name) {
    return new StateKey(APP, COLLECTION, name);
  }

  /** Returns the app that has published an entry, or empty if the entry is no fact. */
  public static Optional<String> publisherOf(StateKey key) {
    return key.app().equals(APP) ? Optional.of(publisher(key.key())) : Optional.empty();
  }
}
