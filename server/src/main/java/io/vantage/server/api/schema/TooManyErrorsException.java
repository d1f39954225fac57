package io.vantage.server.api.schema;

import java.util.List;

/** Ends the reading of a request that has so many invalid parts that more would help nobody. */
public final class TooManyErrorsException extends IllegalArgumentException {
  static final int MAX_ERRORS = 1000;

  /** The first errors. */
  public final transient List<FieldError> errors;

  TooManyErrorsException(List<FieldError> errors) {
    super("%s: %s (and many more)".formatted(errors.get(0).field(), errors.get(0).rule()));
    this.errors = errors;
  }
}
