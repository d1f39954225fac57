package io.vantage.northbound;

import java.util.Set;
import java.util.function.Function;

/**
 * What is safe now, on the way to a final result.
 *
 * @param waits any of these may allow the next step. There are none if the value is final
 */
public record Step<T>(T value, Set<Wait> waits) {
  public Step {
    waits = Set.copyOf(waits);
  }

  public static <T> Step<T> done(T value) {
    return new Step<>(value, Set.of());
  }

  public static <T> Step<T> waiting(T value, Wait wait) {
    return new Step<>(value, Set.of(wait));
  }

  /** Returns a step that waits for the same. */
  public <R> Step<R> map(Function<T, R> function) {
    return new Step<>(function.apply(value), waits);
  }
}
