package io.vantage.runtime.apps;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.vantage.northbound.AppRequest;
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
record AppOperation(String method, String path, Function<AppRequest, String> handler) {
  private static final Splitter PARTS = Splitter.on('/').omitEmptyStrings();

  /** Answers a request on the thread of its app. */
  static CompletableFuture<AppRequest.Response> serve(AppRuntime app, AppRequest request) {
    CompletableFuture<AppRequest.Response> response = new CompletableFuture<>();
    List<AppOperation> all = app.context.registrations.operations;
    app.context.schedule(
        Duration.ZERO,
        () -> {
          try {
            response.complete(
                all.stream()
                    .flatMap(
                        each ->
                            each.bind(request).stream()
                                .map(each.handler)
                                .map(json -> new AppRequest.Response(200, String.valueOf(json))))
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new NoSuchElementException(
                                "the app has no such operation. It serves " + all)));
          } catch (IllegalArgumentException | NoSuchElementException e) {
            response.complete(
                new AppRequest.Response(
                    e instanceof NoSuchElementException ? 404 : 400,
                    String.valueOf(e.getMessage())));
          } finally {
            response.complete(new AppRequest.Response(500, "the app has failed. See its log"));
          }
        });
    return response;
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
