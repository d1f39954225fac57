package io.vantage.server.rest;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.javalin.router.InternalRouter;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Nearest;
import io.vantage.server.openapi.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP server that responds in JSON, and to errors with problem documents (RFC 9457). */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /**
   * Maximum number of threads. Waiting requests hold one each, see {@link Api#MAX_WAITING}; others
   * queue.
   */
  private static final int MAX_THREADS = 64;

  private static final int MIN_THREADS = 4;

  private final Javalin server;

  /**
   * Starts listening; fails with {@link UncheckedIOException} if the address cannot be bound.
   *
   * @param routes registers the handlers
   */
  public HttpServer(String bind, int port, Consumer<RoutesConfig> routes) {
    QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, MIN_THREADS);
    threads.setName("http");
    threads.setDaemon(true);
    server =
        Javalin.create(
            config -> {
              config.startup.showJavalinBanner = false;
              config.startup.startupWatcherEnabled = false;
              config.startup.showOldJavalinVersionWarning = false;
              config.jetty.threadPool = threads;
              config.jetty.addConnector(
                  (jetty, http) -> new DirectConnector(jetty, http, bind, port));
              config.http.maxRequestSize = Api.MAX_BODY_BYTES;
              config.http.prefer405over404 = true;
              config.router.ignoreTrailingSlashes = true;
              routes.accept(config.routes);
              failures(config);
            });
    try {
      server.start();
    } catch (RuntimeException e) {
      server.stop();
      List<Throwable> causes = Throwables.getCausalChain(e);
      Throwable reason = Iterables.tryFind(causes, BindException.class::isInstance).or(e);
      String what = "cannot listen for HTTP at " + bind + ":" + port + ": " + reason.getMessage();
      throw new UncheckedIOException(what, new IOException(what, e));
    }
  }

  private static void failures(JavalinConfig config) {
    config.routes.exception(Problem.class, (problem, context) -> refuse(context, problem));
    config.routes.exception(
        InvalidFieldException.class,
        (e, context) -> refuse(context, Problem.badRequest(e.field(), e.getMessage())));
    config.routes.exception(
        HttpResponseException.class,
        (e, context) -> refuse(context, problem(e, context, config.unsafe.internalRouter)));
    config.routes.exception(
        Exception.class,
        (e, context) -> {
          LOG.error("{} {} failed", context.method(), context.path(), e);
          refuse(context, new Problem(500, "Internal error", "see this replica's log", List.of()));
        });
  }

  /** Returns the answer to a request that no handler takes; it names what exists instead. */
  private static Problem problem(HttpResponseException e, Context context, InternalRouter router) {
    if (e.getStatus() == 404) {
      return Problem.notFound(
          "no such resource: %s %s; %s"
              .formatted(context.method(), context.path(), nearest(context.path(), router)));
    }
    String methods = e.getDetails().get("availableMethods");
    String detail =
        methods == null
            ? String.valueOf(e.getMessage())
            : "%s is not possible at %s; possible: %s"
                .formatted(context.method(), context.path(), methods);
    String title = HttpStatus.forStatus(e.getStatus()).getMessage();
    return new Problem(e.getStatus(), title, detail, List.of());
  }

  /** Suggests the most similar path, or else lists all paths without parameters. */
  private static String nearest(String path, InternalRouter router) {
    if (withoutPrefix(path).isEmpty()) {
      return Operation.PREFIX + "docs describes all";
    }
    Map<String, String> known = new TreeMap<>();
    router.allHttpHandlers().stream()
        .map(each -> each.endpoint)
        .filter(each -> each.method.isHttpMethod())
        .forEach(each -> known.put(withoutPrefix(each.path), each.path));
    return Nearest.to(withoutPrefix(path), known.keySet())
        .map(near -> "did you mean " + known.get(near) + "?")
        .orElseGet(
            () ->
                known.values().stream()
                    .filter(each -> !each.contains("{"))
                    .collect(Collectors.joining(", ", "known: ", "")));
  }

  private static String withoutPrefix(String path) {
    return path.replaceFirst("^(" + Operation.PREFIX + "|/)", "");
  }

  /** Returns the bound port, also if port 0 was requested. */
  public int port() {
    return server.port();
  }

  private static void refuse(Context context, Problem problem) {
    context.status(problem.status);
    context.contentType("application/problem+json");
    context.result(Json.write(problem.at(context.path())));
  }

  @Override
  public void close() {
    server.stop();
  }
}
