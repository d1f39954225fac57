package io.vantage.cluster;

/**
 * Thrown when the state machine failed to apply an update. The update is in the log and failed in
 * the same way on every replica, so a retry would fail again.
 */
public final class UpdateFailedException extends RuntimeException {
  public UpdateFailedException(String message) {
    super(message);
  }
}
