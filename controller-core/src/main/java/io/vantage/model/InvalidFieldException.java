package io.vantage.model;

import com.google.common.base.Strings;

/** Thrown by the constructor of a record if a field is invalid or conflicts with another field. */
public final class InvalidFieldException extends IllegalArgumentException {
  private final String field;

  /**
   * Creates the exception.
   *
   * @param field the name of the field in the API
   * @param rule what is wrong with the field
   */
  public InvalidFieldException(String field, String rule) {
    super(rule);
    this.field = field;
  }

  /**
   * Throws this exception unless a field is valid.
   *
   * @param rule the message, in which each {@code %s} stands for an argument
   */
  public static void checkField(boolean isValid, String field, String rule, Object... arguments) {
    if (!isValid) {
      throw new InvalidFieldException(field, Strings.lenientFormat(rule, arguments));
    }
  }

  public String field() {
    return field;
  }
}
