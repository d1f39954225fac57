package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the rules that one app has stored. An app learns about others from their {@link Facts}, and
 * not from their rules. Thread-safe.
 *
 * @param view the latest state, or one {@linkplain NetworkView#image image}
 */
public record OwnRules(NetworkView view, String owner) {
  /** Returns the app's rule with this key, unless it is being removed. */
  public Optional<FlowEntry> get(FlowKey key) {
    return view.flow(key)
        .filter(entry -> isOwn(entry) && entry.state() != FlowState.PENDING_REMOVE);
  }

  /** Returns whether the switch has confirmed the app's rule with this key. */
  public boolean isInstalled(FlowKey key) {
    return get(key).filter(entry -> entry.state() == FlowState.ADDED).isPresent();
  }

  /** Returns whether the switch has yet to confirm the removal of a rule. */
  public boolean isBeingRemoved(FlowKey key) {
    return view.flow(key).filter(entry -> entry.state() == FlowState.PENDING_REMOVE).isPresent();
  }

  /**
   * Returns the app's rules, meters and groups on a switch, except those that are being removed.
   */
  public DesiredRules on(DatapathId dpid) {
    return DesiredRules.requestedBy(view, dpid, owner);
  }

  /** Returns some of these rules, by table and descending priority. */
  public Stream<FlowRule> on(DatapathId dpid, Predicate<FlowRule> filter) {
    return all(dpid)
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(FlowEntry::rule)
        .filter(filter);
  }

  /** Returns some of the app's rules on a switch, in any state. */
  public List<FlowEntry> entries(DatapathId dpid, Predicate<FlowEntry> filter) {
    return all(dpid).filter(filter).toList();
  }

  /** Returns the app's rules within a range of priorities, in any state. It visits no others. */
  public List<FlowEntry> entries(DatapathId dpid, int lowestPriority, int highestPriority) {
    return view.rules(dpid).ownedBy(owner, lowestPriority, highestPriority);
  }

  private Stream<FlowEntry> all(DatapathId dpid) {
    return view.rules(dpid).ownedBy(owner).stream();
  }

  /** Returns the app's rule that an event is about. */
  public Optional<FlowEntry> changedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.FlowChanged changed && isOwn(changed.entry())
        ? Optional.of(changed.entry())
        : Optional.empty();
  }

  private boolean isOwn(FlowEntry entry) {
    return entry.rule().owner().equals(owner);
  }
}
