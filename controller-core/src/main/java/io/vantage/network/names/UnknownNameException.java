package io.vantage.network.names;

/** Thrown if a name is unknown or ambiguous. The message lists the candidates. */
public final class UnknownNameException extends IllegalArgumentException {
  UnknownNameException(String message) {
    super(message);
  }
}
