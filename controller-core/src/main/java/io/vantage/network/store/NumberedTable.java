package io.vantage.network.store;

import io.vantage.model.rule.DesiredEntry;
import io.vantage.network.EntryTable;
import java.util.Collection;
import java.util.Optional;
import org.pcollections.TreePMap;

/** The groups or the meters of a switch, in the order of their unsigned IDs. */
record NumberedTable<E extends DesiredEntry>(TreePMap<Integer, E> byId)
    implements EntryTable<Integer, E, NumberedTable<E>> {

  static <E extends DesiredEntry> NumberedTable<E> empty() {
    return new NumberedTable<>(TreePMap.<Integer, E>empty(Integer::compareUnsigned));
  }

  @Override
  public Optional<E> get(Integer id) {
    return Optional.ofNullable(byId.get(id));
  }

  @Override
  public Collection<E> all() {
    return byId.values();
  }

  @Override
  public NumberedTable<E> with(Integer id, E entry) {
    return new NumberedTable<>(byId.plus(id, entry));
  }

  @Override
  public NumberedTable<E> without(Integer id) {
    return new NumberedTable<>(byId.minus(id));
  }
}
