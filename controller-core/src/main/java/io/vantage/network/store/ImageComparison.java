package io.vantage.network.store;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.topology.SwitchState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** Finds the events that lead from one image of the network to another. */
final class ImageComparison {
  private final NetworkImage before;
  private final NetworkImage after;
  private final List<NetworkEvent> events = new ArrayList<>();

  private ImageComparison(NetworkImage before, NetworkImage after) {
    this.before = before;
    this.after = after;
  }

  /** See {@link NetworkView#changesSince}. */
  static List<NetworkEvent> events(NetworkImage before, NetworkImage after, PartitionId partition) {
    ImageComparison comparison = new ImageComparison(before, after);
    comparison.events.add(new NetworkEvent.PartitionRestored(partition));
    if (partition.isSystem()) {
      comparison.compareSystem();
    } else {
      comparison.compareData(partition);
    }
    return comparison.events;
  }

  private void compareSystem() {
    compare(
        before.assignments(),
        after.assignments(),
        (dpid, _, now) -> now.map(partition -> new NetworkEvent.SwitchAssigned(dpid, partition)));
    compare(before.moves(), after.moves(), (_, _, now) -> now.map(NetworkEvent.MoveChanged::new));
    compare(
        before.configuration(),
        after.configuration(),
        (key, _, now) -> Optional.of(new NetworkEvent.ConfigurationChanged(key, now)));
    if (!before.drainState().equals(after.drainState())) {
      events.add(new NetworkEvent.DrainChanged());
    }
  }

  /** A moved switch is compared across partitions, so it neither disappears nor appears. */
  private void compareData(PartitionId partition) {
    PartitionImage old = before.partitions.get(partition);
    PartitionImage now = after.partitions.get(partition);
    SortedSet<DatapathId> switches = new TreeSet<>(now.moves().keySet());
    switches.addAll(old.topology().switches().keySet());
    switches.addAll(now.topology().switches().keySet());
    switches.forEach(this::compareSwitch);
    // A listener that knows a host by its key alone must see it leave before it arrives.
    switches.forEach(dpid -> compareHosts(dpid, Change.REMOVED));
    switches.forEach(dpid -> compareHosts(dpid, Change.PUT));
    compareRecords(old.states().entries(), now.states().entries(), NetworkEvent.StateChanged::new);
  }

  private void compareSwitch(DatapathId dpid) {
    PartitionImage old = before.sourceOf(dpid);
    PartitionImage now = after.sourceOf(dpid);
    Optional<SwitchState> was = old.topology().switchState(dpid);
    Optional<SwitchState> is = now.topology().switchState(dpid);
    compareRecords(described(was), described(is), NetworkEvent.SwitchChanged::new);
    compareRecords(ports(was), ports(is), NetworkEvent.PortChanged::new);
    compareRecords(links(was), links(is), NetworkEvent.LinkChanged::new);
    if (is.isPresent()) {
      compareRecords(
          old.metersOf(dpid).byId(), now.metersOf(dpid).byId(), NetworkEvent.MeterChanged::new);
      compareRecords(
          old.groupsOf(dpid).byId(), now.groupsOf(dpid).byId(), NetworkEvent.GroupChanged::new);
      now.flowsOf(dpid).changesSince(old.flowsOf(dpid)).forEach(events::add);
    }
    after
        .copies
        .holder(dpid)
        .filter(
            holder -> holder.acceptsCommands() && !holder.equals(before.copies.holders().get(dpid)))
        .ifPresent(holder -> events.add(new NetworkEvent.SwitchAssigned(dpid, holder.partition())));
  }

  private static Map<DatapathId, SwitchInfo> described(Optional<SwitchState> state) {
    return state.map(each -> Map.of(each.sw().id(), each.sw())).orElse(Map.of());
  }

  private static Map<ConnectPoint, Port> ports(Optional<SwitchState> state) {
    return state.isPresent() ? state.get().ports() : Map.of();
  }

  private static Map<Link, Link> links(Optional<SwitchState> state) {
    return state.isPresent() ? Maps.asMap(state.get().links(), link -> link) : Map.of();
  }

  private void compareHosts(DatapathId dpid, Change wanted) {
    compare(
        before.sourceOf(dpid).topology().hostsAt(dpid),
        after.sourceOf(dpid).topology().hostsAt(dpid),
        (_, old, now) ->
            now.or(() -> old)
                .filter(_ -> now.isPresent() == (wanted == Change.PUT))
                .map(host -> new NetworkEvent.HostChanged(wanted, host, old.orElse(host))));
  }

  private <K, V> void compareRecords(
      Map<K, V> old, Map<K, V> now, BiFunction<Change, V, NetworkEvent> event) {
    compare(
        old,
        now,
        (_, was, is) ->
            is.map(value -> event.apply(Change.PUT, value))
                .or(() -> was.map(value -> event.apply(Change.REMOVED, value))));
  }

  @FunctionalInterface
  private interface EventFactory<K, V> {
    Optional<NetworkEvent> of(K key, Optional<V> old, Optional<V> now);
  }

  /** Adds an event for each key whose value differs, first for those that are gone. */
  private <K, V> void compare(Map<K, V> old, Map<K, V> now, EventFactory<K, V> event) {
    if (old == now) {
      return;
    }
    old.forEach((key, value) -> {
      if (!now.containsKey(key)) {
        event.of(key, Optional.of(value), Optional.empty()).ifPresent(events::add);
      }
    });
    now.forEach((key, value) -> {
      V was = old.get(key);
      if (!value.equals(was)) {
        event.of(key, Optional.ofNullable(was), Optional.of(value)).ifPresent(events::add);
      }
    });
  }
}
