package io.vantage.model;

/**
 * A flow rule, group or meter that the cluster wants a switch to have (a desired entry), with its
 * state on that switch. See {@link FlowEntry}.
 */
public interface DesiredEntry {
  FlowState state();

  /** Returns why the entry has failed, or {@link FailureCause#NONE}. */
  FailureCause cause();

  /** Returns the failure as text for users, or an empty string. */
  String reason();

  long revision();
}
