package io.vantage.server.http;

import static java.util.function.Predicate.not;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import io.javalin.Javalin;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.javalin.router.InternalRouter;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Spelling;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.names.UnknownNameException;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.TooManyErrorsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP server that responds with JSON. It reports errors as problem documents (RFC 9457). */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /**
   * The maximum number of threads. Each request that waits for the cluster occupies one thread (see
   * {@link Router#MAX_WAITING}). Further requests are queued.
   */
  private static final int MAX_THREADS = Router.MAX_WAITING + Router.MAX_READING + 16;

  private static final int MIN_THREADS = 4;

  private final Javalin server;

  /**
   * Creates the server and starts listening.
   *
   * @param isOwnName returns whether a lower-case host name is a name of this server
   * @param isTrustedOrigin returns whether web pages from another origin may send requests (CORS)
   * @param tls the TLS settings. Without TLS, other machines may request only {@code /health}.
   * @param routes registers the handlers
   * @throws UncheckedIOException if the address cannot be bound
   */
  public HttpServer(
      String bind,
      int port,
      Predicate<String> isOwnName,
      Predicate<String> isTrustedOrigin,
      Optional<SslContextFactory.Server> tls,
      Consumer<RoutesConfig> routes) {
    QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, MIN_THREADS);
    threads.setName("http");
    threads.setDaemon(true);
    server =
        Javalin.create(config -> {
          config.startup.showJavalinBanner = false;
          config.startup.startupWatcherEnabled = false;
          config.startup.showOldJavalinVersionWarning = false;
          config.jetty.threadPool = threads;
          // Javalin adds Jetty's statistics to every request, but nothing reads them.
          config.jetty.modifyServer(jetty -> jetty.setHandler((Handler) null));
          config.jetty.addConnector(
              (jetty, http) -> new DirectConnector(jetty, http, bind, port, tls));
          config.http.prefer405over404 = true;
          config.router.ignoreTrailingSlashes = true;
          config.routes.before(context -> checkSource(context, isOwnName, isTrustedOrigin));
          config.routes.wsBeforeUpgrade(
              context -> checkSource(context, isOwnName, isTrustedOrigin));
          routes.accept(config.routes);
          config.routes.after(new Transfers()::send);
          config.routes.exception(Exception.class, (e, context) -> fail(context, e));
          config.routes.exception(
              HttpResponseException.class,
              (e, context) ->
                  fail(context, noRouteError(e, context, config.unsafe.internalRouter)));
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

  /**
   * Rejects unencrypted requests from other machines, and requests from web pages of other origins.
   * The host name is checked too, because another website can make its own name resolve to this
   * address (DNS rebinding).
   */
  private static void checkSource(
      Context context, Predicate<String> isOwnName, Predicate<String> isTrustedOrigin) {
    if (context.path().equals("/health")) {
      return;
    }
    String name = Ascii.toLowerCase(context.req().getServerName());
    String origin = context.header("Origin");
    if (!context.req().isSecure() && !DirectConnector.clientOf(context).isLoopback()) {
      throw ApiException.forbidden("other machines must use HTTPS");
    } else if (!InetAddresses.isUriInetAddress(name)
        && !name.equals("localhost")
        && !isOwnName.test(name)) {
      throw ApiException.forbidden(
          "the host name " + name + " is neither a replica's nor in http.names");
    } else if (context.path().equals(Operation.PREFIX + "proof")) {
      context.header("Access-Control-Allow-Origin", "*"); // The pages of other replicas ask for it.
    } else if (origin != null && isTrustedOrigin.test(origin)) {
      context.header("Access-Control-Allow-Origin", origin);
    } else if (origin != null && !origin.replaceFirst("^https?://", "").equals(context.host())) {
      throw ApiException.forbidden("pages of other origins may not send requests");
    }
  }

  /** Converts the failure of a request to the error that is sent to the client. */
  private static ApiException toApiException(Throwable failure, Context context) {
    if (failure instanceof ApiException known) {
      return known;
    } else if (failure instanceof CompletionException) {
      return toApiException(failure.getCause(), context);
    } else if (failure instanceof InvalidFieldException invalid) {
      return ApiException.badRequest(invalid.field(), invalid.getMessage());
    } else if (failure instanceof UnknownNameException unknown) {
      return ApiException.notFound(unknown.getMessage());
    } else if (failure instanceof TooManyErrorsException many) {
      return ApiException.badRequest(many.errors);
    }
    LOG.error("{} {} failed", context.method(), context.path(), failure);
    return new ApiException(500, "internal error. See this replica's log");
  }

  /**
   * Returns the error for a request that matches no route. The message suggests valid paths or
   * methods.
   */
  private static ApiException noRouteError(
      HttpResponseException e, Context context, InternalRouter router) {
    if (e.getStatus() == 404) {
      return ApiException.notFound(
          "no such resource: %s %s. %s"
              .formatted(context.method(), context.path(), suggestPath(context.path(), router)));
    }
    String methods = e.getDetails().get("availableMethods");
    String detail =
        methods == null
            ? String.valueOf(e.getMessage())
            : "%s is not possible at %s. Possible: %s"
                .formatted(context.method(), context.path(), methods);
    return new ApiException(e.getStatus(), detail);
  }

  /** Suggests the most similar path, or else lists all paths without parameters. */
  private static String suggestPath(String path, InternalRouter router) {
    if (withoutPrefix(path).isEmpty()) {
      return Operation.PREFIX + "docs describes all";
    }
    Map<String, String> known = new TreeMap<>();
    router.allHttpHandlers().stream()
        .map(each -> each.endpoint)
        .filter(each -> each.method.isHttpMethod() && !each.path.contains("/devices"))
        .forEach(each -> known.put(withoutPrefix(each.path), each.path));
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

  /**
   * Returns the port that the server listens on. If port 0 was requested, this is the port that the
   * system chose.
   */
  public int port() {
    return server.port();
  }

  /** Returns the server's address, if a request has come from the same machine. */
  public static Optional<InetSocketAddress> loopbackAddress(Context context) {
    return Optional.of(DirectConnector.clientOf(context))
        .filter(DirectConnector.Client::isLoopback)
        .map(DirectConnector.Client::local);
  }

  /**
   * Sets the headers for server-sent events, so that caches and proxies do not buffer the stream.
   */
  public static void beginEventStream(Context context) {
    context.contentType(Route.EVENT_STREAM);
    context.header("Cache-Control", "no-store");
    context.header("X-Accel-Buffering", "no");
  }

  /** Sets the time after which the connection of a request is closed if no data passes. */
  public static void setIdleTimeout(Context context, Duration timeout) {
    DirectConnector.clientOf(context).setIdleTimeout(timeout.toMillis());
  }

  /** Responds to a failed request with a problem document. */
  static void fail(Context context, Throwable failure) {
    ApiException error =
        failure instanceof CommandRejectedException
            ? ApiException.conflict(failure.getMessage())
            : toApiException(failure, context);
    int status = error.status();
    if (status == ApiException.UNAUTHORIZED) {
      context.header("WWW-Authenticate", "Bearer realm=\"vantage\"");
    }
    ProblemDetails problem =
        new ProblemDetails(
            "about:blank",
            HttpStatus.forStatus(status).getMessage(),
            status,
            error.getMessage(),
            context.path(),
            Optional.of(error.errors()).filter(not(List::isEmpty)));
    context.status(status).contentType("application/problem+json").result(Json.write(problem));
  }

  @Override
  public void close() {
    server.stop();
  }
}
