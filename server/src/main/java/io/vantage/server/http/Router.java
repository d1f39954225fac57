package io.vantage.server.http;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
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
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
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
  private final Transfers transfers = new Transfers();
  private final RoutesConfig routes;
  private final Document document;
  private final ReplicatedState state;
  private final ClusterHealth health;
  private final Auditor auditor;

  public Router(
      RoutesConfig routes,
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
    addPerRequest(tag, api, context -> resource);
  }

  /** Serves an API whose implementation needs the HTTP request, for example for the caller. */
  public <T> void addPerRequest(String tag, Class<T> api, Function<Context, T> resource) {
    document.tag(tag, api.getAnnotation(Description.class).value());
    for (Operation operation : document.add(tag, api)) {
      RequestBinder binder = new RequestBinder(operation, resource);
      boolean reads = operation.method.equals("GET");
      if (reads && operation.route.replicated()) {
        operation.with(Freshness.class);
      }
      Handler handler = context -> receive(binder, context);
      var role =
          new Authenticator.MinimumRole(
              operation.role, operation.route.installsCode(), operation.route.monitorsOutages());
      // Users of ONOS know switches as devices.
      for (String path :
          ImmutableSet.of(operation.path, operation.path.replace("/switches", "/devices"))) {
        routes.addHttpHandler(HandlerType.findOrCreate(operation.method), path, handler, role);
        if (reads && !operation.route.produces().equals(Route.EVENT_STREAM)) {
          routes.head(path, handler, role); // Otherwise, Javalin answers every HEAD with 200.
        }
      }
    }
  }

  /**
   * Serves all methods at a path whose operations only an app knows. The handler gets the body, and
   * may block.
   */
  public void addUntyped(String path, BiConsumer<Context, byte[]> handler) {
    for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
      boolean changes = !method.equals("GET");
      routes.addHttpHandler(
          HandlerType.findOrCreate(method),
          path,
          context ->
              respondLater(
                  context,
                  () ->
                      transfers
                          .receive(context, LARGE_BODY_BYTES)
                          .thenAccept(body ->
                              serveWithPermits(
                                  context,
                                  changes ? auditor.begin(context, body) : status -> {},
                                  /* isSlow= */ true,
                                  () -> handler.accept(context, body)))),
          new Authenticator.MinimumRole(changes ? Role.OPERATOR : Role.VIEWER));
    }
  }

  /** Serves a request once its body has arrived. A large request waits in a queue first. */
  private void receive(RequestBinder binder, Context context) throws IOException {
    Operation operation = binder.operation;
    Consumer<byte[]> serve = body -> serveAudited(binder, context, body);
    if (operation.route.large() && hasLargeResponse(context)) {
      respondLater(context, () -> largeResponses.run(() -> serve.accept(NO_BODY)));
    } else if (isOrdinaryRead(operation, context)) {
      read(context, () -> serve.accept(NO_BODY));
    } else if (!operation.hasBody()) {
      serve.accept(NO_BODY);
    } else {
      Transfers.bodyIfAlreadyReceived(context)
          .ifPresentOrElse(serve, () -> awaitBody(context, operation.route, serve));
    }
  }

  private void awaitBody(Context context, Route route, Consumer<byte[]> serve) {
    Function<byte[], CompletableFuture<Void>> serveBody =
        body ->
            body.length > LARGE_BODY_BYTES
                ? largeBodies.run(() -> serve.accept(body))
                : CompletableFuture.runAsync(() -> serve.accept(body), Runnable::run);
    respondLater(
        context, () -> transfers.receive(context, route.maxBytes()).thenCompose(serveBody));
  }

  private void read(Context context, Runnable serve) {
    Optional<Runnable> permit = reading.tryAcquire(Authenticator.caller(context));
    if (permit.isEmpty()) {
      respondLater(context, () -> reads.run(serve));
      return;
    }
    try {
      serve.run();
    } finally {
      permit.get().run();
    }
  }

  private static void respondLater(Context context, Supplier<CompletableFuture<Void>> serving) {
    context.future(() ->
        serving
            .get()
            .exceptionally(failure -> {
              HttpServer.fail(context, failure);
              return null;
            }));
  }

  /** Health checks are never limited. Streams and slow requests have limits of their own. */
  private static boolean isOrdinaryRead(Operation operation, Context context) {
    return operation.method.equals("GET")
        && !operation.path.endsWith("/health")
        && !operation.route.produces().equals(Route.EVENT_STREAM)
        && !isSlow(operation, context);
  }

  private static boolean isSlow(Operation operation, Context context) {
    return context.queryParam("minIndex") != null
        || context.queryParam("wait") != null
        || (operation.method.equals("GET")
            ? operation.route.waits()
            : operation.role == Role.VIEWER);
  }

  private boolean hasLargeResponse(Context context) {
    String dpid = context.pathParamMap().getOrDefault("dpid", context.queryParam("dpid"));
    try {
      return state.size(Optional.ofNullable(dpid).map(state.names()::switchId)) > LARGE_ITEMS;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private void serveAudited(RequestBinder binder, Context context, byte[] body) {
    Operation operation = binder.operation;
    boolean changes = !operation.method.equals("GET");
    boolean audited = changes ? operation.role.includes(Role.OPERATOR) : operation.route.audited();
    boolean isSlow = isSlow(operation, context);
    IntConsumer auditEntry = audited ? auditor.begin(context, body) : status -> {};
    serveWithPermits(
        context,
        auditEntry,
        isSlow,
        () -> serve(binder, context, binder.bind(context, body, aliases(state.names()))));
  }

  private interface Serving {
    void run() throws Exception;
  }

  private void serveWithPermits(
      Context context, IntConsumer auditEntry, boolean isSlow, Serving serving) {
    boolean changes = !Set.of(HandlerType.GET, HandlerType.HEAD).contains(context.method());
    List<Runnable> permits = new ArrayList<>();
    try {
      if (isSlow) {
        permits.add(slow.acquire(Authenticator.caller(context)));
      }
      if (isSlow || changes) {
        permits.add(waiting.acquire(Optional.empty()));
      }
      serving.run();
    } catch (Exception e) {
      HttpServer.fail(context, e);
    } finally {
      permits.forEach(Runnable::run);
    }
    auditEntry.accept(context.statusCode());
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
  private void serve(RequestBinder binder, Context context, Object[] arguments) throws Exception {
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
          .ifPresent(age -> context.header(Route.AGE_HEADER, Long.toString(age.toSeconds())));
    }
    if (replicated) {
      Stream.of(arguments).forEach(state::requireKnown);
    }
    try {
      binder.call(context, arguments);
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
