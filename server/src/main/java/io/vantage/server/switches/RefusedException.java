package io.vantage.server.switches;

/** Thrown if a switch or its database does not do what it is asked; the message says why. */
public final class RefusedException extends RuntimeException {
  RefusedException(String message) {
    super(message);
  }
}
