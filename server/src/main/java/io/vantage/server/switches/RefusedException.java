package io.vantage.server.switches;

/** Thrown if a switch or its database rejects a request. The message gives the reason. */
public final class RefusedException extends RuntimeException {
  RefusedException(String message) {
    super(message);
  }
}
