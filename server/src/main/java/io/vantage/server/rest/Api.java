package io.vantage.server.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.vantage.model.DatapathId;
import io.vantage.network.Receipt;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Document;
import io.vantage.server.openapi.FieldError;
import io.vantage.server.openapi.Operation;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Tagged;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Serves operations and documents them. Requests that do not match the documentation are refused.
 * Used by one thread, before the server starts.
 */
public final class Api {
  /** Bodies above this size, and answers about more items than this, wait for their turn. */
  private static final int LARGE_BODY_BYTES = 256 << 10;

  private static final int LARGE_ITEMS = 10_000;

  /** Estimated memory for each item of a list until it has been sent. */
  private static final int ITEM_BYTES = 256;

  /** Enough for 10,000 rules; a tree of JSON takes up to 50 bytes for each token. */
  private static final int MAX_JSON_TOKENS = 1_000_000;

  /** A part of a list. */
  private record Page(
      @Description("Maximum number of items; by default all.") @Bounds(min = 1, max = 10_000)
          Optional<Integer> limit,
      @Description("Number of items to skip.") @Bounds(max = Integer.MAX_VALUE) @Default("0")
          int offset) {
    void send(String name, Collection<?> all, Context context) {
      Iterable<?> shown =
          Iterables.limit(Iterables.skip(all, offset), limit.orElse(Integer.MAX_VALUE));
      context.contentType("application/json");
      Transfers.stream(context, Json.list(name, shown, all.size()), (long) all.size() * ITEM_BYTES);
    }
  }

  /** The commits that a read must include. */
  private record Freshness(
      @Description(
              "Wait until this replica has applied these commits: a comma-separated list of"
                  + " PARTITION:INDEX as returned by changes, for example p1:123.")
          @Default("[]")
          List<Receipt> minIndex,
      @Description("How long the request may wait, in milliseconds.")
          @Bounds(min = 1, max = 120_000)
          @Default("5000")
          int timeoutMs) {}

  /** A request as the HTTP server has received it. */
  public record Request(Context context) implements Operation.Request {
    private static final String BODY = Request.class.getName();
    static final JsonMapper JSON =
        JsonMapper.builder(
                JsonFactory.builder()
                    .streamReadConstraints(
                        StreamReadConstraints.builder().maxTokenCount(MAX_JSON_TOKENS).build())
                    .build())
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    @Override
    public Set<String> queryNames() {
      return context.queryParamMap().keySet();
    }

    @Override
    public List<String> values(Operation.In in, String name) {
      return switch (in) {
        case PATH -> List.of(context.pathParam(name));
        case QUERY -> context.queryParams(name);
        case HEADER -> Optional.ofNullable(context.header(name)).stream().toList();
      };
    }

    @Override
    public JsonNode body() {
      return parse(body("application/json"));
    }

    static JsonNode parse(byte[] bytes) {
      try {
        return JSON.readTree(bytes);
      } catch (JsonProcessingException e) {
        String where =
            Optional.ofNullable(e.getLocation())
                .map(at -> " at line " + at.getLineNr() + ", column " + at.getColumnNr())
                .orElse("");
        String reason = e.getOriginalMessage().replaceFirst(" \\(start marker at .*", "");
        throw Problem.badRequest("body", "is not JSON" + where + ": " + reason);
      } catch (IOException e) {
        throw Problem.badRequest("body", "is not JSON: " + e.getMessage()); // its encoding
      }
    }

    /** Returns the body; empty if there is none. */
    public byte[] body(String mediaType) {
      byte[] bytes = context.attribute(BODY);
      if (bytes.length > 0 && !String.valueOf(context.contentType()).startsWith(mediaType)) {
        throw new Problem(
            415, "Unsupported media type", "Content-Type must be " + mediaType, List.of());
      }
      return bytes;
    }
  }

  /**
   * Maximum number of waiting requests: writes, reads with {@code minIndex}, and reads from
   * switches. Each holds an HTTP thread; the remaining threads are reserved for immediate reads
   * such as health checks. Must be less than the number of HTTP threads.
   */
  static final int MAX_WAITING = 48;

  /**
   * The same, of requests with {@code wait} or {@code minIndex}, and of all that viewers may send:
   * they leave places to changes.
   */
  static final int MAX_PATIENT = 32;

  private final Semaphore places = new Semaphore(MAX_WAITING);
  private final Quota patientPlaces = new Quota(MAX_PATIENT, "requests are already waiting");
  private final RoutesConfig routes;
  private final Document document;
  private final Optional<ApiContext> backend;
  private final Optional<AuditResource> audit;
  private final Transfers transfers = new Transfers();
  private final Turns largeBodies = new Turns("large bodies");
  private final Turns largeAnswers = new Turns("large answers");

  /**
   * @param backend what operations on the replicated state need
   */
  Api(
      RoutesConfig routes,
      Document document,
      Optional<ApiContext> backend,
      Optional<AuditResource> audit) {
    this.audit = audit;
    this.routes = routes;
    this.document = document;
    this.backend = backend;
  }

  /** Serves the operations of an object that has nothing to do with a replicated state. */
  public static void serve(RoutesConfig routes, Object resource) {
    Document document = new Document("", "", Json.TYPES, Problem.ProblemAnswer.class);
    new Api(routes, document, Optional.empty(), Optional.empty()).add("", "", resource);
  }

  /** Serves the operations of an object: its methods with a {@link Route}. */
  void add(String tag, String description, Object resource) {
    document.tag(tag, description);
    for (Operation operation : document.add(tag, resource.getClass())) {
      boolean reads = operation.method.equals("GET");
      if (operation.list().isPresent()) {
        operation.with(Page.class);
      }
      if (reads && operation.route.replicated()) {
        operation.with(Freshness.class);
      }
      HandlerType method = HandlerType.findOrCreate(operation.method);
      Handler handler = context -> receive(operation, resource, context);
      Guard.Least role = new Guard.Least(operation.role);
      routes.addHttpHandler(method, operation.path, handler, role);
      if (reads && !operation.route.answers().equals("text/event-stream")) {
        routes.head(operation.path, handler, role); // else it would be 200 whatever the answer
      }
    }
  }

  /** Answers a request once its body has arrived, and its turn has come if it is large. */
  private void receive(Operation operation, Object resource, Context context) throws IOException {
    Consumer<byte[]> answer = body -> answer(operation, resource, context, body);
    Optional<byte[]> arrived =
        operation.hasBody() ? Transfers.arrived(context) : Optional.of(new byte[0]);
    boolean large = operation.route.large() && isLarge(context);
    if (arrived.isPresent() && !large) {
      answer.accept(arrived.get());
      return;
    }
    Function<byte[], CompletableFuture<Void>> inTurn =
        body ->
            body.length > LARGE_BODY_BYTES
                ? largeBodies.run(() -> answer.accept(body))
                : CompletableFuture.runAsync(() -> answer.accept(body), Runnable::run);
    context.future(
        () ->
            (large
                    ? largeAnswers.run(() -> answer.accept(new byte[0]))
                    : transfers.receive(context, operation.route.maxBytes()).thenCompose(inTurn))
                .exceptionally(
                    failure -> {
                      HttpServer.refuse(context, HttpServer.problem(failure, context));
                      return null;
                    }));
  }

  private boolean isLarge(Context context) {
    String dpid = context.pathParamMap().getOrDefault("dpid", context.queryParam("dpid"));
    try {
      return backend.orElseThrow().size(Optional.ofNullable(dpid).map(DatapathId::parse))
          > LARGE_ITEMS;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  /** Serves a request, and records it if it changes something or hands out the whole state. */
  private void answer(Operation operation, Object resource, Context context, byte[] body) {
    boolean recorded =
        operation.method.equals("GET")
            ? operation.route.audited()
            : operation.role.includes(Role.OPERATOR);
    Optional<IntConsumer> record =
        audit.filter(log -> recorded).map(log -> log.begin(context, body));
    context.attribute(Request.BODY, body);
    try {
      admit(operation, resource, context);
    } catch (Exception e) {
      HttpServer.refuse(context, HttpServer.problem(e, context));
    }
    context.attribute(Request.BODY, null);
    record.ifPresent(entry -> entry.accept(context.statusCode()));
  }

  /** Serves a request, unless it would wait and too many others do. */
  private void admit(Operation operation, Object resource, Context context) throws Exception {
    boolean changes = !operation.method.equals("GET");
    boolean patient =
        context.queryParam("minIndex") != null
            || context.queryParam("wait") != null
            || (changes ? operation.role == Role.VIEWER : operation.route.waits());
    List<Runnable> taken = new ArrayList<>();
    try {
      if (patient) {
        taken.add(patientPlaces.take(context));
      }
      if (patient || changes) {
        if (!places.tryAcquire()) {
          throw Problem.unavailable(MAX_WAITING + " requests are already waiting at this replica");
        }
        taken.add(places::release);
      }
      serve(operation, resource, context);
    } finally {
      taken.forEach(Runnable::run);
    }
  }

  private void serve(Operation operation, Object resource, Context context) throws Exception {
    List<FieldError> errors = new ArrayList<>();
    Object[] arguments = operation.read(new Request(context), errors);
    Problem.check(errors);
    Object answer =
        operation.route.replicated()
            ? serve(operation, resource, arguments, backend.orElseThrow())
            : operation.call(resource, arguments);
    if (answer instanceof Tagged<?> tagged) {
      context.header("ETag", tagged.tag());
      answer = tagged.value();
    }
    for (Object last : arguments) {
      if (last instanceof Page page) {
        page.send(operation.list().orElseThrow(), (Collection<?>) answer, context);
        return;
      }
    }
    if (answer != null) {
      context.contentType("application/json");
      context.result(Json.write(answer));
    }
  }

  /**
   * Reads or changes the replicated state. While a majority of the replicas does not answer, a
   * change fails at once, before anything is submitted.
   */
  private static Object serve(
      Operation operation, Object resource, Object[] arguments, ApiContext state) throws Exception {
    if (arguments.length > 0 && arguments[arguments.length - 1] instanceof Freshness freshness) {
      await(freshness, state);
      Stream.of(arguments).forEach(state::requireKnown);
      return operation.call(resource, arguments);
    }
    state.outage().ifPresent(Api::refuse);
    Stream.of(arguments).forEach(state::requireKnown);
    try {
      return operation.call(resource, arguments);
    } catch (Problem problem) {
      throw problem.status == Problem.TIMEOUT
          ? state
              .outage()
              .map(why -> Problem.timeout(problem.getMessage() + " (" + why + ")"))
              .orElse(problem)
          : problem;
    }
  }

  private static void refuse(String outage) {
    throw Problem.unavailable("nothing was changed: " + outage);
  }

  private static void await(Freshness freshness, ApiContext state) {
    freshness.minIndex.forEach(receipt -> state.requireKnown(receipt.partition()));
    Duration deadline = Duration.ofMillis(freshness.timeoutMs);
    Map<Receipt, CompletableFuture<Void>> applied =
        Maps.toMap(freshness.minIndex, receipt -> state.network().await(receipt, deadline));
    applied.forEach(
        (receipt, future) ->
            ApiContext.await(
                future,
                deadline.plusSeconds(1),
                "this replica has not applied %s:%d within %d ms"
                    .formatted(receipt.partition(), receipt.index(), deadline.toMillis())));
  }
}
