package io.vantage.cluster.codec;

/** Thrown when an update or snapshot was written by a version unknown to this replica. */
public final class IncompatibleUpdateException extends RuntimeException {
  public IncompatibleUpdateException(String message) {
    super(message);
  }

  public IncompatibleUpdateException(String message, Throwable cause) {
    super(message, cause);
  }
}
