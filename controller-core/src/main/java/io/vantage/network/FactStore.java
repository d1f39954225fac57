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
 * record, whose type is known by its simple name. Thread-safe.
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

  /** Returns the fact of this type that an event publishes or withdraws. */
  public static <F extends Record> Optional<F> changedBy(NetworkEvent event, Class<F> type) {
    return event instanceof NetworkEvent.StateChanged changed
            && changed.entry().key().app().equals(APP)
        ? decode(changed.entry(), type)
        : Optional.empty();
  }

  private static <F> Optional<F> decode(StateEntry entry, Class<F> type) {
    try {
      return entry.key().key().startsWith(type.getSimpleName() + "/")
          ? Optional.of(CODECS.get(type).decode(Base64.getDecoder().decode(entry.value()), type))
          : Optional.empty();
    } catch (IncompatibleUpdateException e) {
      return Optional.empty(); // An older version of its app has written it.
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
