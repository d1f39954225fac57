package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;
import io.vantage.model.rule.FlowRule;
import java.util.List;

/**
 * A flow rule as the switch lists it, with its counters (OpenFlow 1.3, section A.3.5.2).
 *
 * @param rule the rule on the switch. Its cookie includes Vantage's tag in the top 16 bits, and its
 *     owner is empty.
 * @param unknownFields the match fields that are missing from {@code rule} because Vantage does not
 *     support them. Only rules of other controllers have any.
 * @param unknownActions the instructions and actions that are missing for the same reason, such as
 *     {@code experimenter action}
 */
@PublicApi
public record FlowCounters(
    FlowRule rule,
    long packets,
    long bytes,
    long durationMillis,
    List<String> unknownFields,
    List<String> unknownActions) {
  public FlowCounters {
    unknownFields = List.copyOf(unknownFields);
    unknownActions = List.copyOf(unknownActions);
  }

  public FlowCounters(FlowRule rule, long packets, long bytes, long durationMillis) {
    this(rule, packets, bytes, durationMillis, List.of(), List.of());
  }

  /**
   * Returns whether Vantage has decoded all match fields and actions of the rule. Any other rule
   * may only be displayed, because without the missing fields its key could equal that of another
   * rule.
   */
  public boolean isFullyDecoded() {
    return unknownFields.isEmpty() && unknownActions.isEmpty();
  }
}
