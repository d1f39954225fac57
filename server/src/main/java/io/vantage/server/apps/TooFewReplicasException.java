package io.vantage.server.apps;

/** Too few replicas could be reached to store a jar. */
public final class TooFewReplicasException extends RuntimeException {
  TooFewReplicasException(String message) {
    super(message);
  }
}
