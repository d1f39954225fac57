package io.vantage.apps.forwarding.plan;

import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.protection.Detours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.Topology;
import io.vantage.path.SpanningTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Everything that a {@link ForwardingPlan} depends on.
 *
 * @param knownShared the ports that are known to lead to an unmanaged switch
 * @param costs the costs of the links. A missing link costs 1
 * @param inUse how the switches flood now, because the tree should change only when it must
 * @param multipath whether connections are spread over all shortest paths
 * @param protection whether the switches should bypass a failed link
 * @param hasRulesForAllHosts false if some hosts get their rules only on demand
 * @param fullSwitches the switches that have no room for further rules
 */
public record Snapshot(
    Topology topology,
    Set<ConnectPoint> knownShared,
    Map<Link, Long> costs,
    Detours detours,
    SpanningTree.InUse inUse,
    boolean multipath,
    boolean protection,
    boolean hasRulesForAllHosts,
    Set<DatapathId> fullSwitches) {

  /**
   * Returns how the switches flood now.
   *
   * @param hasRoom tests whether the links of a detour can carry the largest frames that occur
   */
  public static SpanningTree.InUse inUse(
      Topology topology, Detours detours, Installed installed, Predicate<Detour> hasRoom) {
    Set<ConnectPoint> open = new HashSet<>();
    List<ConnectPoint> frozen = new ArrayList<>();
    List<ConnectPoint> perhapsFrozen = new ArrayList<>();
    for (SwitchInfo sw : topology.switches().values()) {
      installed
          .roles(sw.id())
          .forEach((number, order) -> {
            ConnectPoint port = new ConnectPoint(sw.id(), number);
            if (order.value() == PortRole.TREE) {
              open.add(port);
            }
            if (!sw.connected() && (order.isPending() || order.value().isOpen())) {
              (order.isPending() ? perhapsFrozen : frozen).add(port);
            }
          });
    }
    frozen.addAll(perhapsFrozen);
    Set<Link> detoured =
        detours.aroundFailedLinks().stream()
            .filter(detour -> installed.isChosen(detour) && hasRoom.test(detour))
            .filter(detour -> detours.isInService(detour))
            .filter(detour -> installed.unconfirmedSwitch(detour).isEmpty())
            .map(Detour::link)
            .collect(Collectors.toSet());
    return new SpanningTree.InUse(open, frozen, detoured);
  }
}
