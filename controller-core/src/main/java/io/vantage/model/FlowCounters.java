package io.vantage.model;

import java.util.List;

/**
 * What a flow rule has matched since the switch installed it (OpenFlow 1.3, section A.3.5.2).
 *
 * @param rule as it is on the switch: with another cookie than its owner chose, and without the
 *     owner, whom the switch does not know
 * @param unknownFields the conditions that {@code rule} lacks because Vantage cannot express them;
 *     only rules of others have any
 * @param unknownActions likewise, its instructions and actions, such as {@code experimenter action}
 */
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

  /** Returns false if the rule is only fit to be shown: by its key, it would pass for another. */
  public boolean isComplete() {
    return unknownFields.isEmpty() && unknownActions.isEmpty();
  }
}
