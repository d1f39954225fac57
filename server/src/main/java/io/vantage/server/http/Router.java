package io.vantage.server.http;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.network.names.Names;
import io.vantage.server.admin.ClusterHealth;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.schema.Aliases;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Document;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Registers the operations of a replica, and does what all of them have in common. It limits
 * concurrent requests, writes the audit log, waits for {@code minIndex}, and checks that the named
 * switches, partitions and replicas exist.
 *
 * <p>Add all operations on one thread, before the server starts.
 */
public final class Router {
  /**
   * The maximum number of requests that wait, each on an HTTP thread. There are enough threads for
   * these and for {@link #MAX_READING}, so that health checks are always served.
   */
  public static final int MAX_WAITING = 48;

  /**
   * The maximum number of slow requests, such as those with {@code wait} or {@code minIndex}. It is
   * lower than {@link #MAX_WAITING}, so that writes are never locked out.
   */
  public static final int MAX_SLOW = 32;

  /**
   * The maximum number of other reads that run at once. Some are costly, for example traces, so
   * further ones are queued without occupying an HTTP thread.
   */
  public static final int MAX_READING = 24;

  private static final int MAX_QUEUED_READS = 1_000;
  private static final int MAX_QUEUED_LARGE = 16;
  private static final int LARGE_BODY_BYTES = 256 << 10;
  private static final int LARGE_ITEMS = 10_000;
  private static final byte[] NO_BODY = {};

  /** The commits that a read must include. */
  private record Freshness(
      @Description(
              "Wait until this replica has applied these commits: a comma-separated list of"
                  + " PARTITION:INDEX as returned by changes, for example p1:123.")
          @Default("[]")
          List<Commit> minIndex,
      @Description("How long the request may wait, in milliseconds.")
          @Bounds(min = 1, max = 120_000)
          @Default("5000")
          int timeoutMs) {}

  private final ConcurrencyLimit waiting =
      ConcurrencyLimit.of(MAX_WAITING, "requests are already waiting");
  private final ConcurrencyLimit slow =
      ConcurrencyLimit.withLimitPerToken(MAX_SLOW, "requests are already waiting");
  private final ConcurrencyLimit reading =
      ConcurrencyLimit.withLimitPerToken(MAX_READING, "reads are running");
  private final RequestQueue reads = new RequestQueue("reads", MAX_QUEUED_READS);
  private final RequestQueue largeBodies = new RequestQueue("large bodies", MAX_QUEUED_LARGE);
  private final RequestQueue largeResponses = new RequestQueue("large responses", MAX_QUEUED_LARGE);
  private final RouteTable routes;
  private final Document document;
  private final ReplicatedState state;
  private final ClusterHealth health;
  private final Auditor auditor;

  public Router(
      RouteTable routes,
      Document document,
      ReplicatedState state,
      ClusterHealth health,
      Auditor auditor) {
    this.routes = routes;
    this.document = document;
    this.state = state;
    this.health = health;
    this.auditor = auditor;
  }

  /** Serves the operations of an API, and documents them under a tag. */
  public <T> void add(String tag, Class<T> api, T resource) {
    addPerRequest(tag, api, _ -> resource);
  }

  /** Serves an API whose implementation needs the HTTP request, for example for the caller. */
  public <T> void addPerRequest(String tag, Class<T> api, Function<HttpExchange, T> resource) {
    document.tag(tag, api.getAnnotation(Description.class).value());
    for (Operation operation : document.add(tag, api)) {
      RequestBinder binder = new RequestBinder(operation, resource);
      boolean reads = operation.method.equals("GET");
      if (reads && operation.route.replicated()) {
        operation.with(Freshness.class);
      }
      Function<HttpExchange, CompletableFuture<Void>> handler =
          exchange -> receive(binder, exchange);
      var role =
          new Authenticator.MinimumRole(
              operation.role, operation.route.installsCode(), operation.route.monitorsOutages());
      // Users of ONOS know switches as devices.
      for (String path :
          ImmutableSet.of(operation.path, operation.path.replace("/switches", "/devices"))) {
        routes.addAsync(operation.method, path, role, handler);
        if (reads && !operation.route.produces().equals(Route.EVENT_STREAM)) {
          routes.addAsync("HEAD", path, role, handler);
        }
      }
    }
  }

  /**
   * Serves all methods at a path whose operations only an app knows. The handler gets the body, and
   * may block.
   */
  public void addUntyped(String path, BiConsumer<HttpExchange, byte[]> handler) {
    for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
      boolean changes = !method.equals("GET");
      routes.addAsync(
          method,
          path,
          new Authenticator.MinimumRole(changes ? Role.OPERATOR : Role.VIEWER),
          exchange ->
              exchange
                  .receiveBody(LARGE_BODY_BYTES)
                  .thenAccept(body ->
                      serveWithPermits(
                          exchange,
                          changes ? auditor.begin(exchange, body) : status -> {},
                          /* isSlow= */ true,
                          () -> handler.accept(exchange, body))));
    }
  }

  /**
   * Serves a WebSocket for operators. The handler must call {@link HttpExchange#upgrade}, or throw.
   */
  public void addWebSocket(String path, Consumer<HttpExchange> handler) {
    routes.add(
        "GET",
        path,
        new Authenticator.MinimumRole(Role.OPERATOR),
        exchange -> {
          handler.accept(exchange);
          auditor.begin(exchange, NO_BODY).accept(exchange.status());
        });
  }

  /** Serves a request once its body has arrived. A large request waits in a queue first. */
  private CompletableFuture<Void> receive(RequestBinder binder, HttpExchange exchange) {
    Operation operation = binder.operation;
    Consumer<byte[]> serve = body -> serveAudited(binder, exchange, body);
    if (operation.route.large() && hasLargeResponse(exchange)) {
      return largeResponses.run(() -> serve.accept(NO_BODY));
    } else if (isOrdinaryRead(operation, exchange)) {
      return read(exchange, () -> serve.accept(NO_BODY));
    } else if (!operation.hasBody()) {
      return runNow(() -> serve.accept(NO_BODY));
    }
    return exchange
        .receiveBody(operation.route.maxBytes())
        .thenCompose(body ->
            body.length > LARGE_BODY_BYTES
                ? largeBodies.run(() -> serve.accept(body))
                : runNow(() -> serve.accept(body)));
  }

  private CompletableFuture<Void> read(HttpExchange exchange, Runnable serve) {
    Optional<Runnable> permit = reading.tryAcquire(exchange.caller());
    if (permit.isEmpty()) {
      return reads.run(serve);
    }
    try {
      return runNow(serve);
    } finally {
      permit.get().run();
    }
  }

  private static CompletableFuture<Void> runNow(Runnable serve) {
    serve.run();
    return CompletableFuture.completedFuture(null);
  }

  /** Health checks are never limited. Streams and slow requests have limits of their own. */
  private static boolean isOrdinaryRead(Operation operation, HttpExchange exchange) {
    return operation.method.equals("GET")
        && !operation.path.endsWith("/health")
        && !operation.route.produces().equals(Route.EVENT_STREAM)
        && !isSlow(operation, exchange);
  }

  private static boolean isSlow(Operation operation, HttpExchange exchange) {
    return exchange.query().containsKey("minIndex")
        || exchange.query().containsKey("wait")
        || (operation.method.equals("GET")
            ? operation.route.waits()
            : operation.role == Role.VIEWER);
  }

  private boolean hasLargeResponse(HttpExchange exchange) {
    Optional<String> dpid =
        Optional.ofNullable(exchange.pathParameters().get("dpid")).or(() -> exchange.query("dpid"));
    try {
      return state.size(dpid.map(state.names()::switchId)) > LARGE_ITEMS;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private void serveAudited(RequestBinder binder, HttpExchange exchange, byte[] body) {
    Operation operation = binder.operation;
    boolean changes = !operation.method.equals("GET");
    boolean audited = changes ? operation.role.includes(Role.OPERATOR) : operation.route.audited();
    boolean isSlow = isSlow(operation, exchange);
    IntConsumer auditEntry = audited ? auditor.begin(exchange, body) : status -> {};
    serveWithPermits(
        exchange,
        auditEntry,
        isSlow,
        () -> serve(binder, exchange, binder.bind(exchange, body, aliases(state.names()))));
  }

  private interface Serving {
    void run() throws Exception;
  }

  private void serveWithPermits(
      HttpExchange exchange, IntConsumer auditEntry, boolean isSlow, Serving serving) {
    boolean changes = !exchange.method().equals("GET") && !exchange.wantsOnlyHead();
    List<Runnable> permits = new ArrayList<>();
    try {
      if (isSlow) {
        permits.add(slow.acquire(exchange.caller()));
      }
      if (isSlow || changes) {
        permits.add(waiting.acquire(Optional.empty()));
      }
      serving.run();
    } catch (Exception e) {
      Problems.respond(exchange, e);
    } finally {
      permits.forEach(Runnable::run);
    }
    auditEntry.accept(exchange.status());
  }

  private static Aliases aliases(Names names) {
    return (type, text) -> {
      if (type == DatapathId.class && Names.isName(text)) {
        return names.switchId(text).toString();
      }
      return type == ConnectPoint.class ? names.port(text).toString() : text;
    };
  }

  /** Without a majority of the replicas, a change fails at once, before anything is submitted. */
  private void serve(RequestBinder binder, HttpExchange exchange, Object[] arguments)
      throws Exception {
    boolean replicated = binder.operation.route.replicated();
    boolean changes = replicated && !binder.operation.method.equals("GET");
    Optional<String> outage = changes ? health.outage() : Optional.empty();
    if (outage.isPresent()) {
      throw ApiException.unavailable("nothing was changed: " + outage.get());
    }
    for (Freshness freshness : Iterables.filter(Arrays.asList(arguments), Freshness.class)) {
      state.awaitApplied(freshness.minIndex, Duration.ofMillis(freshness.timeoutMs));
    }
    if (replicated && !changes && !binder.operation.route.diagnostic()) {
      requireCompleteState();
    }
    if (replicated ? !changes : binder.operation.route.produces().equals(Route.EVENT_STREAM)) {
      state
          .staleness()
          .ifPresent(age -> exchange.setHeader(Route.AGE_HEADER, Long.toString(age.toSeconds())));
    }
    if (replicated) {
      Stream.of(arguments).forEach(state::requireKnown);
    }
    try {
      binder.call(exchange, arguments);
    } catch (ApiException e) {
      boolean timedOut = changes && e.status() == ApiException.TIMEOUT;
      Optional<String> cause = timedOut ? health.outage() : Optional.empty();
      throw cause.map(why -> ApiException.timeout(e.getMessage() + " (" + why + ")")).orElse(e);
    }
  }

  private void requireCompleteState() {
    if (!state.cluster().isOperational()) {
      throw ApiException.unavailable(
          "%s may lack confirmed changes: %s"
              .formatted(state.cluster().local(), String.join(", ", health.local().reasons())));
    }
  }
}
