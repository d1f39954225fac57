package io.vantage.server.api;

/** The result of a request to move a switch or a leader. */
public enum MoveOutcome {
  MOVED,
  ALREADY_THERE
}
