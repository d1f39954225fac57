package io.vantage.openflow.protocol;

/**
 * Thrown if bytes are not a valid OpenFlow message. It has no stack trace, so that it is cheap to
 * throw.
 */
public final class MalformedMessageException extends RuntimeException {
  MalformedMessageException(String message) {
    super(message, null, false, false);
  }
}
