package io.vantage.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The cluster's answer to a request of an isolated app. Dependent stages run on the app's thread,
 * not on the thread that applies commits; they are ordinary futures. The app's thread may also wait
 * for the answer itself, and then continues as soon as there is one.
 */
final class AppAnswer<T> extends CompletableFuture<T> {
  private final CompletableFuture<T> source;

  AppAnswer(CompletableFuture<T> source, AppThread thread) {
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
