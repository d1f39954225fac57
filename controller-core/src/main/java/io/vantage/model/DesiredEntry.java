package io.vantage.model;

/** A desired flow rule, group or meter with its state on the switch. See {@link FlowEntry}. */
public interface DesiredEntry {
  FlowState state();

  /** Returns why the entry has failed, or {@link FailureCause#NONE}. */
  FailureCause cause();

  /** Returns the failure as text for users, or an empty string. */
  String reason();

  long revision();
}
