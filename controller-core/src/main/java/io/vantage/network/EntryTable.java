package io.vantage.network;

import io.vantage.model.rule.DesiredEntry;
import java.util.Collection;
import java.util.Optional;

/**
 * The desired rules, groups or meters of one switch. Immutable. A change shares almost all memory
 * with the old table, so it takes logarithmic time.
 *
 * @param <K> the key of an entry on its switch
 * @param <T> the type of the table itself
 */
public interface EntryTable<K, E extends DesiredEntry, T extends EntryTable<K, E, T>> {
  Optional<E> get(K key);

  /** Returns the entries, in the same order on all replicas. */
  Collection<E> all();

  T with(K key, E entry);

  T without(K key);
}
