package io.vantage.cluster;

import java.io.IOException;

/** Thrown when another replica received a request, but failed to handle it. */
public final class RemoteFailureException extends IOException {
  public RemoteFailureException(String message) {
    super(message);
  }
}
