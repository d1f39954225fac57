package io.vantage.server.apps;

/** A jar does not contain a valid app; the message says why. */
public final class BadAppException extends Exception {
  BadAppException(String reason) {
    super(reason);
  }
}
