package io.vantage.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.schema.Aliases;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Document;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.Tagged;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Binds an HTTP request to the arguments of an operation, and its result to the response. */
public final class RequestBinder {
  /** The estimated memory for each item of a list until it has been sent. */
  private static final int ITEM_BYTES = 256;

  private static final int ITEMS_PER_CHUNK = 32;

  /** The part of a list that a request asks for. */
  private record Page(
      @Description("Maximum number of items, by default all.") @Bounds(min = 1, max = 10_000)
          Optional<Integer> limit,
      @Description("Number of items to skip.") @Bounds(max = Integer.MAX_VALUE) @Default("0")
          int offset) {}

  final Operation operation;
  private final Function<HttpExchange, ?> resource;

  /**
   * Creates the binder of an operation.
   *
   * @param resource returns the object that implements the operation for a request
   */
  RequestBinder(Operation operation, Function<HttpExchange, ?> resource) {
    this.operation = operation;
    this.resource = resource;
    operation.list().ifPresent(name -> operation.with(Page.class));
  }

  /** Serves an API without authentication and limits, as a tool on the local machine may. */
  public static <T> void serveAll(RouteTable routes, Class<T> api, T resource) {
    for (Operation operation :
        new Document("", "", Json.TYPES, ProblemDetails.class).add("", api)) {
      RequestBinder binder = new RequestBinder(operation, _ -> resource);
      routes.addAsync(
          operation.method,
          operation.path,
          new Authenticator.MinimumRole(Role.ANYONE),
          exchange ->
              exchange
                  .receiveBody(operation.route.maxBytes())
                  .thenAccept(body -> {
                    try {
                      binder.call(exchange, binder.bind(exchange, body, Aliases.NONE));
                    } catch (Exception e) {
                      Problems.respond(exchange, e);
                    }
                  }));
    }
  }

  /** Returns the arguments in a request. Fails with a list of all errors if it is invalid. */
  Object[] bind(HttpExchange exchange, byte[] body, Aliases aliases) {
    List<FieldError> errors = new ArrayList<>();
    Object[] arguments =
        operation.read(new HttpRequest(exchange, body, operation.route), aliases, errors);
    ApiException.check(errors);
    return arguments;
  }

  /** Calls the operation and sets the response. An event stream writes its own response. */
  void call(HttpExchange exchange, Object[] arguments) throws Exception {
    Object result = operation.call(resource.apply(exchange), arguments);
    if (result instanceof Tagged<?> tagged) {
      exchange.setHeader("ETag", tagged.tag());
      result = tagged.value();
    }
    if (result instanceof RawResponse raw) {
      exchange.respond(raw.mediaType(), raw.bytes());
    } else if (result instanceof Collection<?> all) {
      Page page = Iterables.getOnlyElement(Iterables.filter(Arrays.asList(arguments), Page.class));
      int from = Math.min(page.offset, all.size());
      int count = Math.min(page.limit.orElse(Integer.MAX_VALUE), all.size() - from);
      List<?> items =
          (all instanceof List<?> list ? list : List.copyOf(all)).subList(from, from + count);
      exchange.respond(Route.JSON, lazyList(items, all.size()), (long) all.size() * ITEM_BYTES);
    } else if (!operation.route.produces().equals(Route.EVENT_STREAM)) {
      exchange.respond(Route.JSON, Json.write(result));
    }
  }

  /** Returns the JSON of a list. Its items are written only as the client reads, to save memory. */
  private InputStream lazyList(Iterable<?> items, int total) {
    boolean[] first = {true};
    Iterable<byte[]> chunks =
        Iterables.transform(
            Iterables.partition(items, ITEMS_PER_CHUNK),
            chunk -> {
              byte[] array = Json.write(chunk);
              array[0] = (byte) (first[0] ? ' ' : ','); // Replaces the chunk's '['.
              first[0] = false;
              return Arrays.copyOf(array, array.length - 1);
            });
    byte[] start = ("{\"" + operation.list().orElseThrow() + "\":[").getBytes(UTF_8);
    byte[] end = ("],\"total\":" + total + "}").getBytes(UTF_8);
    Iterator<byte[]> parts = Iterables.concat(List.of(start), chunks, List.of(end)).iterator();
    return new SequenceInputStream(
        Iterators.asEnumeration(Iterators.transform(parts, ByteArrayInputStream::new)));
  }
}
