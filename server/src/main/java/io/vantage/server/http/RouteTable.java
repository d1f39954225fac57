package io.vantage.server.http;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.vantage.model.Spelling;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.http.Authenticator.MinimumRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the handler of a request. In a path, {@code {name}} stands for one segment, and a last
 * {@code <name>} for all further ones. The route that was added first wins.
 *
 * <p>Add all routes on one thread, before the server starts.
 */
public final class RouteTable {
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private record Entry(
      String method,
      String template,
      List<String> segments,
      MinimumRole role,
      Function<HttpExchange, CompletableFuture<Void>> handler) {

    boolean matches(List<String> path) {
      boolean takesRest = segments.getLast().startsWith("<");
      if (takesRest ? path.size() < segments.size() : path.size() != segments.size()) {
        return false;
      }
      for (int i = segments.size() - (takesRest ? 2 : 1); i >= 0; i--) {
        String segment = segments.get(i);
        if (segment.startsWith("{") ? path.get(i).isEmpty() : !segment.equals(path.get(i))) {
          return false;
        }
      }
      return true;
    }

    Map<String, String> parametersIn(List<String> path) {
      Map<String, String> parameters = new HashMap<>();
      for (int i = 0; i < segments.size(); i++) {
        String segment = segments.get(i);
        if (segment.startsWith("{")) {
          parameters.put(segment.substring(1, segment.length() - 1), decode(path.get(i)));
        }
      }
      return parameters;
    }
  }

  private final ListMultimap<String, Entry> byMethod = ArrayListMultimap.create();
  private BiConsumer<HttpExchange, MinimumRole> authorizer = (_, _) -> {};

  RouteTable() {}

  /** Sets the check that runs before each handler, and throws to refuse a request. */
  public void setAuthorizer(BiConsumer<HttpExchange, MinimumRole> authorizer) {
    this.authorizer = authorizer;
  }

  /** Adds a handler that sets the response before it returns. It may block. */
  public void add(String method, String path, MinimumRole role, Consumer<HttpExchange> handler) {
    addAsync(
        method,
        path,
        role,
        exchange -> {
          handler.accept(exchange);
          return DONE;
        });
  }

  /** Adds a handler whose result completes when it has set the response. */
  void addAsync(
      String method,
      String path,
      MinimumRole role,
      Function<HttpExchange, CompletableFuture<Void>> handler) {
    byMethod.put(method, new Entry(method, path, split(path), role, handler));
  }

  /** Authorizes a request, and calls its handler. Fails with status 404 or 405 if there is none. */
  CompletableFuture<Void> serve(HttpExchange exchange) {
    List<String> path = split(exchange.path());
    for (Entry entry : byMethod.asMap().getOrDefault(exchange.method(), List.of())) {
      if (entry.matches(path)) {
        exchange.setRoute(entry.template, entry.parametersIn(path));
        authorizer.accept(exchange, entry.role);
        return entry.handler.apply(exchange);
      }
    }
    throw noRoute(exchange);
  }

  private static List<String> split(String path) {
    return Splitter.on('/').splitToList(CharMatcher.is('/').trimTrailingFrom(path));
  }

  private static String decode(String segment) {
    try {
      return new QueryStringDecoder(segment).path();
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("path", "has a broken escape. Write a percent sign as %25");
    }
  }

  /** Returns the error for a request that matches no route, with valid methods or paths. */
  private ApiException noRoute(HttpExchange exchange) {
    List<String> path = split(exchange.path());
    String methods =
        byMethod.values().stream()
            .filter(entry -> entry.matches(path))
            .map(Entry::method)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    if (methods.isEmpty()) {
      return ApiException.notFound(
          "no such resource: %s %s. %s"
              .formatted(exchange.method(), exchange.path(), suggestPath(exchange.path())));
    }
    exchange.setHeader("Allow", methods);
    return new ApiException(
        405,
        "%s is not possible at %s. Possible: %s"
            .formatted(exchange.method(), exchange.path(), methods));
  }

  /** Suggests the most similar path, or else lists all paths without parameters. */
  private String suggestPath(String path) {
    if (withoutPrefix(path).isEmpty()) {
      return Operation.PREFIX + "docs describes all";
    }
    Map<String, String> known = new TreeMap<>();
    byMethod.values().stream()
        .map(Entry::template)
        .filter(each -> !each.contains("/devices"))
        .forEach(each -> known.put(withoutPrefix(each), each));
    return Spelling.closest(withoutPrefix(path), known.keySet())
        .map(similar -> "Did you mean " + known.get(similar) + "?")
        .orElseGet(() ->
            known.values().stream()
                .filter(each -> !each.contains("{"))
                .collect(Collectors.joining(", ", "Known: ", "")));
  }

  private static String withoutPrefix(String path) {
    return path.replaceFirst("^(" + Operation.PREFIX + "|/)", "");
  }
}
