package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.LinkMedium;
import io.vantage.model.packet.Frames;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Knows which links cross an unmanaged switch. With more than two ports, the topology shows that.
 * With two, only their masters can distinguish it from a cable, so they record the port in a shared
 * map.
 */
final class UnmanagedSwitches {
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The Ethertype of the Configuration Testing Protocol (Ethernet 2.0, section 8), whose replies
   * hosts ignore.
   */
  private static final int LOOPBACK = 0x9000;

  private static final byte[] LOOPBACK_REPLY = {0, 0, 1, 0, 0, 0};

  private final AppContext context;
  private final AppMap<Boolean> recorded;

  UnmanagedSwitches(AppContext context) {
    this.context = context;
    this.recorded = context.map("shared-ports", String::valueOf, Boolean::valueOf);
  }

  void onChange(Runnable listener) {
    recorded.onChange((key, value) -> listener.run());
  }

  private Set<ConnectPoint> recordedPorts() {
    return recorded.all().keySet().stream()
        .map(key -> key.split("/", 2))
        .map(parts -> new ConnectPoint(DatapathId.parse(parts[0]), Integer.parseInt(parts[1])))
        .collect(Collectors.toSet());
  }

  private static String key(ConnectPoint port) {
    return port.dpid() + "/" + port.port();
  }

  /** Returns all ports whose links cross an unmanaged switch. Thread-safe. */
  Set<ConnectPoint> ports(Topology topology) {
    Set<ConnectPoint> known = recordedPorts();
    Set<ConnectPoint> ports = new HashSet<>();
    ConnectPoint previous = ConnectPoint.NOWHERE;
    for (Link link : topology.links()) {
      if (link.from().equals(previous) || known.contains(link.from())) {
        ports.addAll(topology.portAndNeighbours(link.from()));
      }
      previous = link.from();
    }
    return ports;
  }

  /** Compares the map with link discovery. Must be called periodically. */
  void check() {
    Set<ConnectPoint> known = recordedPorts();
    for (Link link : context.network().topology().links()) {
      ConnectPoint port = link.from();
      LinkMedium medium = context.medium(port);
      if (medium == LinkMedium.UNMANAGED_SWITCH && !known.contains(port)) {
        recorded.put(key(port), true);
      } else if (medium == LinkMedium.CABLE && known.contains(port)) {
        recorded.remove(key(port));
      }
    }
  }

  /**
   * Shows the unmanaged switches where the hosts are after the tree has changed. They would
   * otherwise send frames to a blocked port for minutes. Each frame goes from a host to itself, so
   * they learn from it without forwarding it.
   */
  void teach(ForwardingGraph graph) {
    for (ConnectPoint port : Sets.intersection(graph.shared, graph.tree)) {
      for (Host host :
          context.isMasterOf(port.dpid())
              ? context.network().topology().hosts()
              : List.<Host>of()) {
        List<Integer> towardsHost = graph.ports(port.dpid(), host.location());
        if (!towardsHost.isEmpty() && !towardsHost.contains(port.port())) {
          context.send(
              port, Frames.ethernet(host.mac(), host.mac(), host.vlan(), LOOPBACK, LOOPBACK_REPLY));
        }
      }
    }
  }
}
