package io.vantage.network;

import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.GroupEntry;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Names the fast-failover groups with which a switch bypasses a failed link (ADR 64). The app
 * "forwarding" maintains them, and keeps a group for as long as any rule refers to it. So the rules
 * of other apps can be protected too: use {@link #output} for the ports in {@link #all}.
 */
@PublicApi
public final class ProtectedPorts {
  private static final int MAX_PORT = 0xffff;

  private ProtectedPorts() {}

  /** Returns the ID of a port's group, whose last digits are the number of the port. */
  public static int groupId(int port) {
    return TableLayout.PROTECTION_GROUPS + port;
  }

  /** Returns the action that sends a frame out of a port, or over its detour if that is down. */
  public static Action output(int port) {
    return new Action.ToGroup(groupId(port));
  }

  /** Returns the port of a group, or empty if the group is for something else. */
  public static Optional<Integer> portOf(int groupId) {
    return Optional.of(groupId - TableLayout.PROTECTION_GROUPS)
        .filter(port -> port > 0 && port <= MAX_PORT);
  }

  /** Returns the ports that have a group with a detour now. */
  public static Set<ConnectPoint> all(NetworkView view) {
    Set<ConnectPoint> ports = new HashSet<>();
    for (DatapathId dpid : view.topology().switches().keySet()) {
      for (GroupEntry entry : view.groups(dpid)) {
        if (entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD) {
          portOf(entry.group().id())
              .filter(port -> entry.group().buckets().stream().anyMatch(b -> b.watchPort() != port))
              .ifPresent(port -> ports.add(new ConnectPoint(dpid, port)));
        }
      }
    }
    return ports;
  }

  /**
   * Returns the owners of the rules that use the group of a port, or may still do so.
   *
   * @hidden
   */
  public static Set<String> users(ConnectPoint port, NetworkView view) {
    Action toGroup = output(port.port());
    return view.rules(port.dpid()).having(RuleTrait.USES_GROUP).stream()
        .filter(entry -> entry.rule().actions().contains(toGroup))
        .map(entry -> entry.rule().owner())
        .collect(Collectors.toSet());
  }

  /** Returns whether an event changes the group of a port. */
  public static boolean isChangedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.GroupChanged changed
        && portOf(changed.entry().group().id()).isPresent();
  }
}
