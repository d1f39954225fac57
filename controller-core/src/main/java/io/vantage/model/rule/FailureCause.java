package io.vantage.model.rule;

/** Why a flow rule, group or meter is {@link FlowState#FAILED}. */
public enum FailureCause {
  /** The entry has not failed. */
  NONE,
  /** The switch rejected the entry. A flow rule that failed in this way is not retried. */
  REJECTED,
  /**
   * The switch rejected the entry because its table is full or a port is missing. It is retried.
   */
  REJECTED_TEMPORARILY,
  /** The switch confirms the entry, but then loses it again and again. It is retried. */
  NOT_KEPT
}
