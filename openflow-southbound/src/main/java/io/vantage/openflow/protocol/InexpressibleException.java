package io.vantage.openflow.protocol;

/**
 * Thrown if Vantage's records cannot express what a message says, such as another controller's
 * extensions. Cheap: it has no stack trace.
 */
public final class InexpressibleException extends RuntimeException {
  InexpressibleException(String message) {
    super(message, null, false, false);
  }
}
