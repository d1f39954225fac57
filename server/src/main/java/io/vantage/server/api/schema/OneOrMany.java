package io.vantage.server.api.schema;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;

/** A request body that may be either a list of objects or a single object. */
public record OneOrMany<T>(@JsonValue List<T> all) {
  public static <T> OneOrMany<T> of(T one) {
    return new OneOrMany<>(List.of(one));
  }
}
