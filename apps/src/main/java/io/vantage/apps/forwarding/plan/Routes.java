package io.vantage.apps.forwarding.plan;

import io.vantage.apps.forwarding.plan.Installed.Order;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.HostKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Answers what the installed routes do with the frames for a host. Thread-safe. */
record Routes(ForwardingPlan plan, Installed installed) {

  /** Returns whether some ports lead to a host, by the routes that the next switches have now. */
  boolean deliver(SwitchInfo from, List<Integer> ports, Host host) {
    return follow(
            from,
            ports,
            host,
            sw -> own(sw, host).map(Order::value).orElseGet(() -> plan.nextHops(sw, host)))
        .isPresent();
  }

  /**
   * Returns the nearest switch on the final paths to a host that may still use an old route, and
   * that meets a condition. Nobody can wait for a disconnected switch.
   */
  Optional<SwitchInfo> unfinishedSwitch(SwitchInfo from, Host host, Predicate<SwitchInfo> matters) {
    return follow(from, plan.nextHops(from, host), host, sw -> plan.nextHops(sw, host)).stream()
        .flatMap(Set::stream)
        .filter(sw -> sw.connected() && !isFinished(sw, host) && matters.test(sw))
        .findFirst();
  }

  private boolean isFinished(SwitchInfo sw, Host host) {
    return installed
        .route(sw, HostKey.of(host))
        .map(route -> !route.isPending() && plan.nextHops(sw, host).containsAll(route.value()))
        .orElse(true);
  }

  /** Returns the route by which a switch itself forwards. Otherwise, the controller stands in. */
  private Optional<Order<List<Integer>>> own(SwitchInfo sw, Host host) {
    return installed.route(sw, HostKey.of(host)).filter(route -> !route.value().isEmpty());
  }

  /**
   * Follows all branches from some ports, and returns the switches on the way, the nearest first.
   * The result is empty unless all branches reach the host.
   */
  private Optional<Set<SwitchInfo>> follow(
      SwitchInfo from, List<Integer> ports, Host host, Function<SwitchInfo, List<Integer>> routes) {
    List<ConnectPoint> exits = plan.graph.exits(host.location());
    Set<SwitchInfo> visited = new LinkedHashSet<>();
    Set<ConnectPoint> outputs = new LinkedHashSet<>();
    ports.forEach(port -> outputs.add(new ConnectPoint(from.id(), port)));
    // A walk with more steps than switches has found a loop.
    for (int steps = 0; steps <= visited.size() && !ports.isEmpty(); steps++) {
      outputs.removeIf(port -> exits.contains(port) || crossesUnmanagedSwitch(port, host));
      if (outputs.isEmpty()) {
        return Optional.of(visited);
      }
      List<ConnectPoint> current = List.copyOf(outputs);
      outputs.clear();
      for (ConnectPoint output : current) {
        Optional<SwitchInfo> next = behind(output).filter(sw -> !sw.id().equals(from.id()));
        List<Integer> onward = next.map(routes).orElse(List.of());
        if (onward.isEmpty()) {
          return Optional.empty();
        }
        visited.add(next.get());
        onward.forEach(port -> outputs.add(new ConnectPoint(next.get().id(), port)));
      }
    }
    return Optional.empty();
  }

  /** Beyond an unmanaged switch, the way does not depend on the port that leads there. */
  private boolean crossesUnmanagedSwitch(ConnectPoint port, Host host) {
    return plan.graph.tree.shared.contains(port)
        && plan.graph.ports(port.dpid(), host.location()).contains(port.port());
  }

  /**
   * Returns the switch that gets the frames of a port, by its link or its detour. The policies take
   * a port without a link for a host's port if it is up, so they may drop what a detour brings.
   */
  private Optional<SwitchInfo> behind(ConnectPoint port) {
    return plan.graph.neighbours(port).stream()
        .findFirst()
        .or(() ->
            plan.snapshot.inUse().detoured().stream()
                .filter(link -> link.from().equals(port))
                .filter(link -> !plan.topology.isUp(port) || !plan.topology.isUp(link.to()))
                .map(link -> link.to().dpid())
                .findFirst())
        .map(plan.topology.switches()::get);
  }

  /**
   * Returns a switch that floods the frames for a host, because it lacks a route.
   *
   * @param counts tests whether a route is sure enough to count
   */
  Optional<SwitchInfo> floodingSwitch(Host host, Predicate<Order<?>> counts) {
    return plan.topology.switches().values().stream()
        .filter(sw ->
            plan.snapshot.hasRulesForAllHosts()
                && sw.connected()
                && sw.hasOvsExtensions()
                && installed.mayFloodUnknownHosts(sw.id())
                && installed.route(sw, HostKey.of(host)).filter(counts).isEmpty()
                && !plan.graph.portsOnTree(sw.id(), host.location()).isEmpty())
        .findFirst();
  }

  /**
   * Returns a switch in the same LAN whose outdated route may lead a host's frames off the tree.
   */
  Optional<SwitchInfo> switchWithShortcut(SwitchInfo from, HostKey host) {
    return plan.topology.switches().values().stream()
        .filter(sw -> sw.connected() && plan.topology.areJoined(from.id(), sw.id()))
        .filter(sw ->
            plan.topology
                .hostSeenFrom(sw.id(), host)
                .filter(known -> !plan.nextHops(sw, known).isEmpty())
                .isEmpty())
        .filter(sw -> installed.route(sw, host).filter(route -> leavesTree(sw, route)).isPresent())
        .findFirst();
  }

  private boolean leavesTree(SwitchInfo sw, Order<List<Integer>> route) {
    return route.isPending()
        || route.value().stream().anyMatch(port -> plan.isOffTree(new ConnectPoint(sw.id(), port)));
  }
}
