package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the rules that one app has stored. An app learns about others from their {@link Facts}, and
 * not from their rules. Thread-safe.
 */
public record OwnRules(InternalContext context) {
  /** Returns the app's rule with this key, unless it is being removed. */
  public Optional<FlowEntry> get(FlowKey key) {
    return context
        .network()
        .flow(key)
        .filter(entry -> isOwn(entry) && entry.state() != FlowState.PENDING_REMOVE);
  }

  /** Returns whether the switch has confirmed the app's rule with this key. */
  public boolean isInstalled(FlowKey key) {
    return get(key).filter(entry -> entry.state() == FlowState.ADDED).isPresent();
  }

  /** Returns whether the switch has yet to confirm the removal of a rule. */
  public boolean isBeingRemoved(FlowKey key) {
    return context
        .network()
        .flow(key)
        .filter(entry -> entry.state() == FlowState.PENDING_REMOVE)
        .isPresent();
  }

  /**
   * Returns the app's rules, meters and groups on a switch, except those that are being removed.
   */
  public DesiredRules on(DatapathId dpid) {
    return DesiredRules.requestedBy(context.network(), dpid, context.name());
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

  private Stream<FlowEntry> all(DatapathId dpid) {
    return context.network().rules(dpid).ownedBy(context.name()).stream();
  }

  /** Returns the app's rule that an event is about. */
  public Optional<FlowEntry> changedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.FlowChanged changed && isOwn(changed.entry())
        ? Optional.of(changed.entry())
        : Optional.empty();
  }

  private boolean isOwn(FlowEntry entry) {
    return entry.rule().owner().equals(context.name());
  }

  /**
   * Caches a value for each switch, until one of its ports changes, or one of the rules that the
   * value is computed from. Listeners that are registered afterwards see the new value.
   */
  public <T> Function<DatapathId, T> cache(
      Predicate<FlowRule> isRead, Function<DatapathId, T> compute) {
    Map<DatapathId, T> values = new ConcurrentHashMap<>();
    context.onEvent((partition, index, event) -> {
      changedBy(event)
          .map(FlowEntry::rule)
          .filter(isRead)
          .ifPresent(rule -> values.remove(rule.dpid()));
      if (event instanceof NetworkEvent.PortChanged changed) {
        values.remove(changed.port().dpid());
      } else if (event instanceof NetworkEvent.SwitchChanged
          || event instanceof NetworkEvent.PartitionRestored
          || event instanceof NetworkEvent.MoveEnded) {
        values.clear();
      }
    });
    return dpid -> values.computeIfAbsent(dpid, compute);
  }
}
