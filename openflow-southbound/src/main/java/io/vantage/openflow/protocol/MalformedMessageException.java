package io.vantage.openflow.protocol;

/** Thrown if bytes are not a valid OpenFlow message of their type. Cheap: it has no stack trace. */
public final class MalformedMessageException extends RuntimeException {
  MalformedMessageException(String message) {
    super(message, null, false, false);
  }
}
