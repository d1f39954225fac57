package io.vantage.apps.forwarding;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.apps.support.DesiredRules;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.northbound.AppContext;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * An index of an app's rules by the MAC addresses that they match. With it, a change of one host
 * concerns only the rules of that host, and no check has to read the rules of other apps. It
 * follows the events of the network view. Thread-safe.
 */
final class PairRules {
  private final NetworkView view;
  private final Predicate<FlowRule> isOurs;

  /**
   * May contain keys whose rules are gone, so the rules themselves are read from the view. Guarded
   * by this.
   */
  private final SetMultimap<MacAddress, FlowKey> keysByMac = LinkedHashMultimap.create();

  /** Whether all rules must be read again, because events are missing. */
  private final AtomicBoolean isIncomplete = new AtomicBoolean(true);

  PairRules(AppContext context, Predicate<FlowRule> isOurs) {
    this.view = context.network();
    this.isOurs = isOurs;
    context.onEvent((partition, index, event) -> onEvent(event));
  }

  private void onEvent(NetworkEvent event) {
    if (event instanceof NetworkEvent.FlowChanged flow && isOurs.test(flow.entry().rule())) {
      update(flow.entry().rule(), flow.change() == Change.PUT);
    } else if (event instanceof NetworkEvent.SwitchAssigned moved) {
      addRulesOf(moved.dpid()); // a switch brings its rules to a new partition without events
    } else if (event instanceof NetworkEvent.PartitionRestored) {
      isIncomplete.set(true);
    }
  }

  private void addRulesOf(DatapathId dpid) {
    DesiredRules.rulesOn(view, dpid, isOurs).forEach(rule -> update(rule, /* exists= */ true));
  }

  private synchronized void update(FlowRule rule, boolean exists) {
    Consumer<MacAddress> change =
        mac -> {
          if (exists) {
            keysByMac.put(mac, rule.key());
          } else if (view.flow(rule.key())
              .isEmpty()) { // after a move, another partition may have it again
            keysByMac.remove(mac, rule.key());
          }
        };
    HostPair.of(rule).ifPresent(pair -> List.of(pair.src(), pair.dst()).forEach(change));
  }

  /**
   * Returns the rules from or to these hosts on all switches, except those that are being removed.
   */
  List<FlowRule> of(Collection<MacAddress> hosts) {
    return read(
        () ->
            hosts.stream()
                .flatMap(mac -> keysByMac.get(mac).stream())
                .collect(ImmutableSet.toImmutableSet()));
  }

  /** Returns all rules, except those that are being removed. */
  List<FlowRule> all() {
    return read(() -> ImmutableSet.copyOf(keysByMac.values()));
  }

  private List<FlowRule> read(Supplier<Set<FlowKey>> selection) {
    if (isIncomplete.getAndSet(false)) {
      synchronized (this) {
        keysByMac.clear();
      }
      view.topology().switches().keySet().forEach(this::addRulesOf);
    }
    Set<FlowKey> keys;
    synchronized (this) {
      keys = selection.get();
    }
    return keys.stream()
        .flatMap(key -> view.flow(key).stream())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(FlowEntry::rule)
        .filter(isOurs)
        .toList();
  }
}
