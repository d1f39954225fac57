package io.vantage.runtime.apps;

import static com.google.common.base.Preconditions.checkState;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Wraps a future that is returned to an isolated app, which is an app with its own thread.
 * Dependent stages run on the app's thread, and not on the thread that applies commits. The app's
 * thread may also block on this future, because {@code join} and {@code get} wait for the original
 * one.
 */
final class AppFuture<T> extends CompletableFuture<T> {
  private final AppThread thread;

  /** It completes without the app's thread, unless this future is a dependent stage. */
  private final CompletableFuture<T> source;

  private final boolean isDependent;

  AppFuture(CompletableFuture<T> source, AppThread thread) {
    this.thread = thread;
    this.source = source;
    this.isDependent = false;
    source.whenCompleteAsync(passTo(this), thread::execute);
  }

  private AppFuture(AppThread thread) {
    this.thread = thread;
    this.source = this;
    this.isDependent = true;
  }

  private static <T> BiConsumer<T, Throwable> passTo(CompletableFuture<T> target) {
    return (value, error) -> {
      if (error == null) {
        target.complete(value);
      } else {
        target.completeExceptionally(error);
      }
    };
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new AppFuture<>(thread);
  }

  private void beforeWait() {
    checkState(
        !isDependent || isDone() || !thread.isCurrent(),
        "an app cannot wait for this future, because it needs the app's own thread to complete. Continue with thenRun instead");
    thread.beforeWait(source);
  }

  @Override
  public T join() {
    beforeWait();
    return isDependent ? super.join() : source.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    beforeWait();
    return isDependent ? super.get() : source.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    beforeWait();
    return isDependent ? super.get(timeout, unit) : source.get(timeout, unit);
  }
}
