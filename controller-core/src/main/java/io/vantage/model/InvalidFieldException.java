package io.vantage.model;

import com.google.common.base.Strings;

/** Thrown by the constructor of a record if a field is invalid or conflicts with another field. */
public final class InvalidFieldException extends IllegalArgumentException {
  private final String field;

  /**
   * Creates the exception.
   *
   * @param field the name of the field in the API
   * @param message what is wrong with the field
   */
  public InvalidFieldException(String field, String message) {
    super(message);
    this.field = field;
  }

  /**
   * Throws this exception unless a field is valid.
   *
   * @param message the error message, in which each {@code %s} stands for an argument
   */
  public static void checkField(
      boolean isValid, String field, String message, Object... arguments) {
    if (!isValid) {
      throw new InvalidFieldException(field, Strings.lenientFormat(message, arguments));
    }
  }

  public String field() {
    return field;
  }
}
