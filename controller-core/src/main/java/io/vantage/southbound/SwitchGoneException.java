package io.vantage.southbound;

/** Thrown if the connection to a switch has ended. Requests in flight may have been executed. */
public final class SwitchGoneException extends RuntimeException {
  public SwitchGoneException(String message) {
    super(message);
  }
}
