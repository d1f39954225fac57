package io.vantage.cluster;

/**
 * Thrown when a bounded queue is full. The request was not accepted, so it is safe to retry it
 * after a pause.
 */
public final class OverloadedException extends RuntimeException {
  public OverloadedException(String message) {
    super(message);
  }
}
