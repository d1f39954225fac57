package io.vantage.server.cli.strategy;

/** A user's strategy has failed. The message may have several lines, such as a traceback. */
public final class StrategyFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StrategyFailedException(String message) {
    super(message);
  }
}
