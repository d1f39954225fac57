package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;

/**
 * A flow rule, group or meter that the cluster wants a switch to have (a desired entry), with its
 * state on that switch. See {@link FlowEntry}.
 */
@PublicApi
public interface DesiredEntry {
  FlowState state();

  /** Returns the category of the failure, or {@link FailureCause#NONE}. */
  FailureCause cause();

  /** Returns the error message for users, or an empty string. */
  String reason();

  /**
   * Returns the number of the last change to the desired rule, group or meter. Each partition
   * counts these changes. A change of the {@link #state} that the switch reports does not raise the
   * revision.
   */
  long revision();

  /** Returns whether the switch has not answered the entry's latest change yet. */
  default boolean isPending() {
    return state() == FlowState.PENDING_ADD || state() == FlowState.PENDING_REMOVE;
  }
}
