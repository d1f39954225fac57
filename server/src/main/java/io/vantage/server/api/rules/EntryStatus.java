package io.vantage.server.api.rules;

import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.server.api.schema.Description;

/** The state of a flow rule, group or meter on its switch. */
public record EntryStatus(
    FlowState state,
    @Description(
            "In state 'FAILED', the reason for the failure. In state 'ADDED', why the item"
                + " has no effect, if that is known. Otherwise empty.")
        String reason,
    @Description("Revision number, which grows with every change to a definition in the partition.")
        long revision) {

  public static EntryStatus of(DesiredEntry entry) {
    return new EntryStatus(entry.state(), entry.reason(), entry.revision());
  }

  /** Returns the state, followed by the reason in brackets if there is one. */
  @Override
  public String toString() {
    return reason.isEmpty() ? state.name() : state + " (" + reason + ")";
  }
}
