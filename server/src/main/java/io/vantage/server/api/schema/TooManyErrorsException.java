package io.vantage.server.api.schema;

import java.util.List;

/** Thrown to stop the validation of a request after {@value #MAX_ERRORS} errors. */
public final class TooManyErrorsException extends IllegalArgumentException {
  static final int MAX_ERRORS = 1000;

  /** The errors that were found before the validation stopped. */
  public final transient List<FieldError> errors;

  TooManyErrorsException(List<FieldError> errors) {
    super("%s: %s (and many more)".formatted(errors.get(0).field(), errors.get(0).rule()));
    this.errors = errors;
  }
}
