package io.vantage.server.http;

import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A request whose body has arrived completely. */
public record HttpRequest(HttpExchange exchange, byte[] bytes, Route route)
    implements Operation.Request {
  /**
   * Limits a parsed body to about 50 MB of memory, because each JSON token takes up to 50 bytes.
   * The limit is high enough for a request with 10,000 rules.
   */
  private static final int MAX_JSON_TOKENS = 1_000_000;

  /** Parses the JSON of clients. It is strict, and limits the size of the tree. */
  public static final JsonMapper STRICT_JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxTokenCount(MAX_JSON_TOKENS).build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  @Override
  public Set<String> queryNames() {
    return exchange.query().keySet();
  }

  @Override
  public List<String> values(Operation.In in, String name) {
    return switch (in) {
      case PATH -> List.of(exchange.pathParameters().get(name));
      case QUERY -> exchange.query().getOrDefault(name, List.of());
      case HEADER -> exchange.header(name).stream().toList();
    };
  }

  @Override
  public JsonNode body() {
    return parse(rawBody());
  }

  @Override
  public byte[] rawBody() {
    String type = exchange.contentType();
    if (bytes.length > 0 && Stream.of(route.consumes()).noneMatch(type::startsWith)) {
      throw new ApiException(415, "Content-Type must be " + String.join(" or ", route.consumes()));
    }
    return bytes;
  }

  /** Parses a body. Fails with status 400 and the position of the error if it is not JSON. */
  public static JsonNode parse(byte[] json) {
    try {
      return STRICT_JSON.readTree(json);
    } catch (JacksonException e) {
      String position =
          Optional.ofNullable(e.getLocation())
              .filter(at -> at.getLineNr() > 0)
              .map(at -> " at line " + at.getLineNr() + ", column " + at.getColumnNr())
              .orElse("");
      String reason = e.getOriginalMessage().replaceFirst(" \\(start marker at .*", "");
      throw ApiException.badRequest("body", "is not JSON" + position + ": " + reason);
    }
  }
}
