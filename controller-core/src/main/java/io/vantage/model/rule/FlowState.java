package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;

/**
 * The state of a desired flow rule, group or meter on its switch.
 *
 * <pre>{@code
 * add ---> PENDING_ADD --confirmed--> ADDED --remove--> PENDING_REMOVE --confirmed--> (gone)
 *           |       ^                   |
 *        refused    +--lost by switch---+
 *           v
 *         FAILED
 * }</pre>
 */
@PublicApi
public enum FlowState {
  /** Committed, but not yet confirmed by the switch. */
  PENDING_ADD,
  /** Confirmed by the switch. */
  ADDED,
  /** Removal committed, but not yet confirmed by the switch. */
  PENDING_REMOVE,
  /** Rejected or not kept by the switch. The entry has the reason. */
  FAILED
}
