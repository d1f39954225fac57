package io.vantage.server.api.rules;

import io.vantage.model.rule.FlowState;
import io.vantage.server.api.Json;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import java.util.Optional;

/** Selects the flow rules, groups or meters of a list. */
public record EntryFilter(
    @Description("Only items in this state.") Optional<FlowState> state,
    @Description("Only items of this owner.") @Bounds(min = 1, max = Json.MAX_OWNER)
        Optional<String> owner) {

  public static final EntryFilter ALL = new EntryFilter(Optional.empty(), Optional.empty());

  public static EntryFilter ownedBy(String owner) {
    return new EntryFilter(Optional.empty(), Optional.of(owner));
  }

  public boolean accepts(FlowState entryState, String entryOwner) {
    return state.orElse(entryState) == entryState && owner.orElse(entryOwner).equals(entryOwner);
  }
}
