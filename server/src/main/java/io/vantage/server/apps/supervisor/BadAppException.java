package io.vantage.server.apps.supervisor;

/** Thrown if a jar does not contain a valid app. The message says why. */
public final class BadAppException extends Exception {
  public BadAppException(String reason) {
    super(reason);
  }
}
