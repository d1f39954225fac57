package io.vantage.runtime.apps;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Calls one running instance of an app through an interface that the app implements. Two callers
 * are equal if they call the same instance. Thread-safe and non-blocking.
 */
public record AppCaller<S>(AppRuntime runtime, Class<S> type) {
  /**
   * Runs code on the app's thread. Its time and its exceptions count as the app's. Callers must
   * limit the number of concurrent calls.
   *
   * @param what the purpose of the call, such as "a decision"
   * @return the result, or empty if the code threw. The future never completes if the code does not
   *     return or the app stops first
   */
  public <T> CompletableFuture<Optional<T>> call(String what, Function<S, T> code) {
    CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    Runnable calling = () -> result.complete(runtime.instance().map(type::cast).map(code));
    runtime.thread.execute(() -> {
      runtime.callSafely(what, calling);
      result.complete(Optional.empty());
    });
    return result;
  }
}
