package io.vantage.server.openapi;

import java.util.List;

/**
 * A part of a request that is being read.
 *
 * @param path name of the field or parameter; empty for the whole body
 * @param errors everything that is wrong with the request, so that one response can report it
 * @param isBody whether it is in the body, where the items of a list have numbers
 */
record Place(String path, List<FieldError> errors, boolean isBody) {
  static Place body(List<FieldError> errors) {
    return new Place("", errors, true);
  }

  static Place parameter(String name, List<FieldError> errors) {
    return new Place(name, errors, false);
  }

  Place field(String name) {
    return new Place(path.isEmpty() ? name : path + "." + name, errors, isBody);
  }

  Place item(int index) {
    return isBody ? new Place(path + "[" + index + "]", errors, true) : this;
  }

  /** Adds an error. Returns null, which stands for the value. */
  Object refuse(String rule) {
    if (errors.size() >= TooManyErrorsException.MOST) {
      throw new TooManyErrorsException(errors);
    }
    errors.add(new FieldError(path.isEmpty() ? "body" : path, rule));
    return null;
  }
}
