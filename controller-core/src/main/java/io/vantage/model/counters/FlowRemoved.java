package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;
import io.vantage.model.rule.FlowKey;

/**
 * Reports that a switch has removed a rule (OpenFlow 1.3, section A.4.2).
 *
 * @param flow the rule with its final counters. The switch does not report its actions.
 */
@PublicApi
public record FlowRemoved(FlowCounters flow, Reason reason) {

  /** Why the switch removed the rule. The constants are in the order of their OpenFlow numbers. */
  public enum Reason {
    IDLE_TIMEOUT,
    HARD_TIMEOUT,
    DELETE,
    GROUP_DELETE
  }

  public FlowKey key() {
    return flow.rule().key();
  }

  public long cookie() {
    return flow.rule().cookie();
  }
}
