package io.vantage.runtime.apps;

import io.vantage.cluster.OverloadedException;
import io.vantage.model.layout.AppStage;
import io.vantage.network.AppTables;
import io.vantage.network.TableClaims;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The flow table of one app. The app gets it when it first needs one, which takes a commit.
 * Thread-safe.
 */
final class OwnTable {
  private static final int MAX_WAITING = 20_000;

  private final TableClaims claims;
  private final String app;
  private final boolean yields;
  private volatile Optional<Integer> number = Optional.empty();

  /** Completes when the table is known, and all earlier changes have started. Guarded by this. */
  private Optional<CompletableFuture<Integer>> latest = Optional.empty();

  private int waiting;

  OwnTable(TableClaims claims, String app, boolean yields) {
    this.yields = yields;
    this.claims = claims;
    this.app = app;
  }

  /** Returns the table, unless the app has none yet. */
  Optional<Integer> number() {
    if (number.isEmpty()) {
      number =
          AppTables.of(claims.network().view(), app)
              .filter(table -> AppStage.yields(table) == yields);
    }
    return number;
  }

  /** Starts a change as soon as the table is known. Changes start in the order of the calls. */
  synchronized <T> CompletableFuture<T> use(Function<Integer, CompletableFuture<T>> change) {
    CompletableFuture<Integer> earlier =
        latest
            .filter(each -> !each.isCompletedExceptionally())
            .orElseGet(() -> claims.claim(app, yields));
    waiting = earlier.isDone() ? 0 : waiting + 1;
    if (waiting > MAX_WAITING) {
      return CompletableFuture.failedFuture(
          new OverloadedException("app " + app + " is still waiting for its flow table"));
    }
    CompletableFuture<CompletableFuture<T>> started = earlier.thenApply(change);
    latest = Optional.of(started.handle((any, error) -> earlier).thenCompose(Function.identity()));
    return started.thenCompose(Function.identity());
  }

  /** Completes when no claim for the table is on its way. */
  synchronized CompletableFuture<?> whenClaimed() {
    return latest
        .<CompletableFuture<?>>map(each -> each.exceptionally(error -> 0))
        .orElse(CompletableFuture.completedFuture(null));
  }
}
