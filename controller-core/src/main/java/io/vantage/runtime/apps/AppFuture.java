package io.vantage.runtime.apps;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Wraps a future that is returned to an isolated app, which is an app with its own thread.
 * Dependent stages run on the app's thread, and not on the thread that applies commits. The app's
 * thread may also block on this future, because {@code join} and {@code get} wait for the original
 * one.
 */
final class AppFuture<T> extends CompletableFuture<T> {
  private final CompletableFuture<T> source;

  AppFuture(CompletableFuture<T> source, AppThread thread) {
    this.source = source;
    source.whenCompleteAsync(
        (value, error) -> {
          if (error == null) {
            complete(value);
          } else {
            completeExceptionally(error);
          }
        },
        thread::execute);
  }

  @Override
  public T join() {
    return source.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    return source.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return source.get(timeout, unit);
  }
}
