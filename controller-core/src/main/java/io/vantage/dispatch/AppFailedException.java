package io.vantage.dispatch;

/** Thrown if an app cannot be started. */
public final class AppFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  AppFailedException(String app, String reason) {
    super("app " + app + " " + reason);
  }

  AppFailedException(String app, String reason, Throwable cause) {
    super("app " + app + " " + reason, cause);
  }
}
