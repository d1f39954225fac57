package io.vantage.network;

import com.google.common.collect.Iterators;
import java.util.AbstractCollection;
import java.util.Iterator;

/** Some entries of immutable tables. They are counted already, and found only as they are read. */
public final class Selection<E> extends AbstractCollection<E> {
  private final Iterable<E> entries;
  private final int size;

  public Selection(Iterable<E> entries, int size) {
    this.entries = entries;
    this.size = size;
  }

  @Override
  public Iterator<E> iterator() {
    return Iterators.unmodifiableIterator(entries.iterator());
  }

  @Override
  public int size() {
    return size;
  }
}
