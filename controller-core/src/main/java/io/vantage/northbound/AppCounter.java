package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import java.util.concurrent.CompletableFuture;

/**
 * A counter that all instances of an app share. It starts at 0. All methods are thread-safe and
 * non-blocking, and changes can fail like {@link InternalContext#addFlows}.
 */
@PublicApi
public interface AppCounter {
  /** Returns the value as applied on this replica. */
  long get();

  /**
   * Adds to the counter, and completes with the new value. If all callers add positive numbers,
   * each gets a unique value.
   */
  CompletableFuture<Long> add(long delta);
}
