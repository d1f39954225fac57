package io.vantage.server.api.schema;

import java.util.List;

/**
 * The position in a request that is being parsed, such as {@code [2].priority}.
 *
 * @param path the name of the field or parameter, or an empty string for the whole body
 * @param errors collects all errors of the request, so that one response can report them
 * @param isBody whether the position is in the body. Only there do paths contain list indexes.
 */
record InputPath(String path, List<FieldError> errors, boolean isBody, Aliases aliases) {
  static InputPath body(List<FieldError> errors, Aliases aliases) {
    return new InputPath("", errors, true, aliases);
  }

  static InputPath parameter(String name, List<FieldError> errors, Aliases aliases) {
    return new InputPath(name, errors, false, aliases);
  }

  InputPath field(String name) {
    return new InputPath(path.isEmpty() ? name : path + "." + name, errors, isBody, aliases);
  }

  InputPath item(int index) {
    return isBody ? new InputPath(path + "[" + index + "]", errors, true, aliases) : this;
  }

  /**
   * Records an error at this position. Always returns null, which readers return in place of the
   * invalid value.
   */
  Object reject(String rule) {
    if (errors.size() >= TooManyErrorsException.MAX_ERRORS) {
      throw new TooManyErrorsException(errors);
    }
    errors.add(new FieldError(path.isEmpty() ? "body" : path, rule));
    return null;
  }
}
