package io.vantage.server.apps;

/** Thrown if a jar does not contain a valid app. The message says why. */
public final class BadAppException extends Exception {
  BadAppException(String reason) {
    super(reason);
  }
}
