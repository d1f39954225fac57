package io.vantage.northbound;

import io.vantage.model.DatapathId;

/**
 * Something that a {@link Step} waits for. The {@link RuleReconciler} then asks for the next one.
 */
public sealed interface Wait {
  /** A switch gets or confirms a change of its rules or groups. */
  record Confirmation(DatapathId dpid) implements Wait {}

  /**
   * The same event, if it may never happen, for example because it depends on a user. So the
   * network counts as converged without it.
   */
  record PossibleChange(DatapathId dpid) implements Wait {}

  /** Link discovery decides what is attached to a port of a switch. */
  record Discovery(DatapathId dpid) implements Wait {}

  /** The clock of {@link InternalContext#nanoTime} reaches a time. */
  record Deadline(long nanos) implements Wait {}
}
