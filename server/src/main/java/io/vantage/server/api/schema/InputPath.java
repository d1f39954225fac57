package io.vantage.server.api.schema;

import java.util.List;

/**
 * A part of a request that is being read.
 *
 * @param path name of the field or parameter; empty for the whole body
 * @param errors everything that is wrong with the request, so that one response can report it
 * @param isBody whether it is in the body, where the items of a list have numbers
 */
record InputPath(String path, List<FieldError> errors, boolean isBody) {
  static InputPath body(List<FieldError> errors) {
    return new InputPath("", errors, true);
  }

  static InputPath parameter(String name, List<FieldError> errors) {
    return new InputPath(name, errors, false);
  }

  InputPath field(String name) {
    return new InputPath(path.isEmpty() ? name : path + "." + name, errors, isBody);
  }

  InputPath item(int index) {
    return isBody ? new InputPath(path + "[" + index + "]", errors, true) : this;
  }

  /** Adds an error. Returns null, which stands for the value. */
  Object reject(String rule) {
    if (errors.size() >= TooManyErrorsException.MAX_ERRORS) {
      throw new TooManyErrorsException(errors);
    }
    errors.add(new FieldError(path.isEmpty() ? "body" : path, rule));
    return null;
  }
}
