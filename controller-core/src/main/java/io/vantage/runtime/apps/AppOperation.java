package io.vantage.runtime.apps;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.AppResponse;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A REST operation of a Java app. See {@link io.vantage.northbound.AppContext#serve}. */
record AppOperation(String method, String path, Function<AppRequest, ?> handler) {
  private static final Splitter PARTS = Splitter.on('/').omitEmptyStrings();

  /**
   * Answers a request on the thread of its app.
   *
   * @param encoder runs there too, because the app may change the body afterwards
   */
  static <T> CompletableFuture<T> serve(
      AppRuntime app, AppRequest request, Function<AppResponse, T> encoder) {
    CompletableFuture<T> response = new CompletableFuture<>();
    app.context.schedule(
        Duration.ZERO,
        () -> {
          try {
            response.complete(encoder.apply(answer(app.context.registrations.operations, request)));
          } finally {
            if (!response.isDone()) {
              response.complete(
                  encoder.apply(new AppResponse(500, "the app has failed. See its log")));
            }
          }
        });
    return response;
  }

  private static AppResponse answer(List<AppOperation> all, AppRequest request) {
    try {
      for (AppOperation operation : all) {
        Optional<AppRequest> bound = operation.bind(request);
        if (bound.isPresent()) {
          Object result = operation.handler.apply(bound.get());
          return result instanceof AppResponse chosen ? chosen : new AppResponse(200, result);
        }
      }
      return new AppResponse(404, "the app has no such operation. It serves " + all);
    } catch (IllegalArgumentException | NoSuchElementException e) {
      return new AppResponse(
          e instanceof NoSuchElementException ? 404 : 400, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the request with the parameters of its path, if it is for this operation. */
  private Optional<AppRequest> bind(AppRequest request) {
    List<String> pattern = PARTS.splitToList(path);
    List<String> parts = PARTS.splitToList(request.path());
    Map<String, String> parameters = new HashMap<>(request.parameters());
    boolean matches = method.equalsIgnoreCase(request.method()) && pattern.size() == parts.size();
    for (int i = 0; matches && i < parts.size(); i++) {
      if (pattern.get(i).startsWith("{")) {
        parameters.put(
            CharMatcher.anyOf("{}").trimFrom(pattern.get(i)),
            URLDecoder.decode(parts.get(i).replace("+", "%2B"), StandardCharsets.UTF_8));
      } else {
        matches = pattern.get(i).equals(parts.get(i));
      }
    }
    return matches
        ? Optional.of(new AppRequest(request.method(), request.path(), parameters, request.body()))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
