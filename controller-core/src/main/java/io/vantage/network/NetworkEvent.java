package io.vantage.network;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import java.util.List;
import java.util.Optional;

/** A change of the network's state, published after the local view shows it. */
@PublicApi
public sealed interface NetworkEvent {

  /** Returns the switches at which this event changes a port, or the link of a port. */
  default List<DatapathId> switchesWithChangedPorts() {
    if (this instanceof PortChanged changed) {
      return List.of(changed.port.dpid());
    }
    return (this instanceof LinkChanged changed
            ? Optional.of(changed.link)
            : KnownLinks.forgottenBy(this))
        .map(link -> List.of(link.from().dpid(), link.to().dpid()))
        .orElse(List.of());
  }

  /** Whether the value was put (added or changed) or removed. */
  enum Change {
    PUT,
    REMOVED
  }

  /**
   * A switch was added, changed or removed. Its rules, groups and meters are removed without
   * events.
   */
  record SwitchChanged(Change change, SwitchInfo sw) implements NetworkEvent {}

  record PortChanged(Change change, Port port) implements NetworkEvent {}

  /**
   * A link was added or removed. The topology shows a link only while both its ports are up, so
   * listeners should also handle {@link PortChanged} and {@link SwitchChanged}.
   */
  record LinkChanged(Change change, Link link) implements NetworkEvent {}

  /**
   * A host was added, changed or removed.
   *
   * @param before the host before the change. It equals {@code host} if that is new or removed.
   */
  record HostChanged(Change change, Host host, Host before) implements NetworkEvent {}

  record FlowChanged(Change change, FlowEntry entry) implements NetworkEvent {}

  record GroupChanged(Change change, GroupEntry entry) implements NetworkEvent {}

  record MeterChanged(Change change, MeterEntry entry) implements NetworkEvent {}

  /**
   * A switch was assigned to a partition, or a partition owns it after a move or an aborted move.
   *
   * @hidden
   */
  record SwitchAssigned(DatapathId dpid, PartitionId partition) implements NetworkEvent {}

  /**
   * The move of a switch to another partition has begun, or has been committed or aborted.
   *
   * @hidden
   */
  record MoveChanged(SwitchMove move) implements NetworkEvent {}

  /**
   * A move has ended.
   *
   * @param move the move with its last phase, {@code COMMITTED} or {@code ABORTED}
   * @param pauseNanos how long commands for the switch had to wait, if known
   * @hidden
   */
  record MoveEnded(SwitchMove move, long pauseNanos) implements NetworkEvent {}

  /**
   * A configuration value was set, or removed if {@code value} is empty.
   *
   * @hidden
   */
  record ConfigurationChanged(String key, Optional<String> value) implements NetworkEvent {}

  /**
   * The {@link DrainState} has changed.
   *
   * @hidden
   */
  record DrainChanged() implements NetworkEvent {}

  /**
   * An entry of an app's state was put or removed.
   *
   * @hidden
   */
  record StateChanged(Change change, StateEntry entry) implements NetworkEvent {}

  /**
   * Events of the partition are missing, because a snapshot has replaced its state, or the listener
   * was too slow. One event for each record that differs follows, with the same index. So only a
   * listener that needs every change, such as each flap of a link, must handle this.
   */
  record PartitionRestored(PartitionId partition) implements NetworkEvent {}
}
