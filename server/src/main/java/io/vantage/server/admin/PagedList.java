package io.vantage.server.admin;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A list of responses whose {@link #subList} reads only the entries of that page.
 *
 * @param <E> the stored entries
 * @param <R> the responses
 */
public final class PagedList<E, R> extends AbstractList<R> {
  private final List<Collection<E>> parts;
  private final Function<List<E>, List<R>> respond;
  private final int size;
  private final Supplier<List<R>> whole;

  /**
   * Creates the list.
   *
   * @param parts immutable collections that know their sizes, in order
   * @param respond returns one response for each entry of a page
   */
  public PagedList(List<Collection<E>> parts, Function<List<E>, List<R>> respond) {
    this.parts = parts;
    this.respond = respond;
    this.size = parts.stream().mapToInt(Collection::size).sum();
    this.whole = Suppliers.memoize(() -> subList(0, size));
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public R get(int index) {
    return whole.get().get(index);
  }

  @Override
  public List<R> subList(int from, int to) {
    List<Iterable<E>> rest = new ArrayList<>();
    int before = 0;
    for (Collection<E> part : parts) {
      if (before + part.size() > from && before < to) {
        rest.add(Iterables.skip(part, Math.max(0, from - before)));
      }
      before += part.size();
    }
    return respond.apply(Lists.newArrayList(Iterables.limit(Iterables.concat(rest), to - from)));
  }
}
