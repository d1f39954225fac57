package io.vantage.server.apps;

/** A jar does not contain a valid app; the message says why. */
public final class BadAppException extends Exception {
  private static final long serialVersionUID = 1L;

  BadAppException(String reason) {
    super(reason);
  }
}
