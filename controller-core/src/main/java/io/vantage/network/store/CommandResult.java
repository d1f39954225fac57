package io.vantage.network.store;

/** The result of applying a committed command. It is the same on every replica. */
public sealed interface CommandResult {
  /** The command took effect, or the state already was as desired. */
  record Done() implements CommandResult {}

  /**
   * The switch is being moved or has moved away. Nothing was changed, and the command may be sent
   * again.
   */
  record Moving() implements CommandResult {}

  /** The counter now has this value. */
  record CounterValue(long value) implements CommandResult {}

  /**
   * The entry, group, meter or configuration value did not have the expected version. Nothing was
   * changed.
   */
  record Stale(String reason) implements CommandResult {}

  /** The command was decided on a state that has ended. Nothing was changed. */
  record Outdated(String reason) implements CommandResult {}

  /** The command is not valid in the current state. Nothing was changed. */
  record Rejected(String reason) implements CommandResult {}
}
