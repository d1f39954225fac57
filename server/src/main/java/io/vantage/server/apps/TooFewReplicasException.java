package io.vantage.server.apps;

/** Thrown if a jar cannot be stored on a majority of the replicas. */
public final class TooFewReplicasException extends RuntimeException {
  TooFewReplicasException(String message) {
    super(message);
  }
}
