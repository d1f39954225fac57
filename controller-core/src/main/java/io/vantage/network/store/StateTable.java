package io.vantage.network.store;

import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import java.util.Collection;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The state of apps in one partition. Immutable.
 *
 * @param newestVersion grows with every change of an entry
 */
record StateTable(TreePMap<StateKey, StateEntry> entries, long newestVersion) {
  private static final String LAST_KEY =
      Character.toString(Character.MAX_VALUE).repeat(StateKey.MAX_LENGTH);

  Optional<StateEntry> get(StateKey key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns the entries of one collection of an app, without copying them. */
  Collection<StateEntry> of(String app, String collection) {
    StateKey first = new StateKey(app, collection, "");
    return entries.subMap(first, true, new StateKey(app, collection, LAST_KEY), true).values();
  }
}
