package io.vantage.runtime.apps;

/** Thrown if an app cannot be started. */
public final class AppFailedException extends RuntimeException {
  AppFailedException(String app, String reason) {
    super("app " + app + " " + reason);
  }

  AppFailedException(String app, String reason, Throwable cause) {
    super("app " + app + " " + reason, cause);
  }
}
