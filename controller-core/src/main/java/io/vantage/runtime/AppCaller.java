package io.vantage.runtime;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Calls one running instance of an app through an interface that it implements. Equal callers call
 * the same instance. Thread-safe; never blocks.
 */
public record AppCaller<S>(AppRuntime runtime, Class<S> type) {
  /**
   * Runs code on the app's thread. Its time and its exceptions count as the app's. Callers must
   * limit how many calls are under way.
   *
   * @param what the reason, such as "a decision"
   * @return empty if the code threw; never completes if it does not return, or the app ends first
   */
  public <T> CompletableFuture<Optional<T>> call(String what, Function<S, T> code) {
    CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    Runnable calling = () -> result.complete(runtime.instance().map(type::cast).map(code));
    runtime.thread.execute(
        () -> {
          runtime.guarded(what, calling);
          result.complete(Optional.empty());
        });
    return result;
  }
}
