package io.vantage.network;

/** The outcome of a committed command; the same on every replica. */
public sealed interface CommandResult {
  /** The command took effect, or the state already was as desired. */
  record Done() implements CommandResult {}

  /**
   * The switch is being moved or has moved away; nothing was changed and the command may be resent.
   */
  record Moving() implements CommandResult {}

  /** The counter now has this value. */
  record CounterValue(long value) implements CommandResult {}

  /** The item to be changed did not have the expected version; nothing was changed. */
  record Stale(String reason) implements CommandResult {}

  /** The command violates a rule of the state machine; nothing was changed. */
  record Rejected(String reason) implements CommandResult {}
}
