package io.vantage.server.api;

/** The states of a rule that a request can wait for. */
public enum AwaitedState {
  ADDED
}
