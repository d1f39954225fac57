package io.vantage.path;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.network.TestNetwork;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A network under construction: connected OpenFlow 1.3 switches 1 to n with ports of 1 Gbit/s. Port
 * 1 of each switch is free, links take the next ones.
 */
public final class TopologyBuilder {
  public static final int HOST_PORT = 1;

  final Map<DatapathId, SwitchInfo> switches = new TreeMap<>();
  final Map<ConnectPoint, Port> ports = new TreeMap<>();
  final Set<Link> links = new TreeSet<>();
  private final List<Host> hosts = new ArrayList<>();
  private final Map<DatapathId, Integer> used = new HashMap<>();
  private long version;

  public TopologyBuilder(int switches) {
    for (int id = 1; id <= switches; id++) {
      DatapathId dpid = new DatapathId(id);
      this.switches.put(dpid, TestNetwork.connectCommand(dpid, 0).description());
      free(dpid);
    }
  }

  /** Switches with random cables between them, some parallel, some known in one direction only. */
  public static TopologyBuilder random(Random random, int switches, int cables) {
    TopologyBuilder builder = new TopologyBuilder(switches);
    for (int i = 0; i < cables; i++) {
      int a = 1 + random.nextInt(switches);
      int b = 1 + random.nextInt(switches);
      if (a != b && random.nextInt(8) == 0) {
        builder.oneWay(a, b);
      } else if (a != b) {
        builder.link(a, b);
      }
    }
    return builder;
  }

  /** The port of a switch that is kept free for a host. */
  public static ConnectPoint host(long dpid) {
    return new ConnectPoint(new DatapathId(dpid), HOST_PORT);
  }

  /** A new port. */
  public ConnectPoint free(DatapathId dpid) {
    Port port = TestNetwork.port(dpid, used.merge(dpid, 1, Integer::sum), true);
    ports.put(port.connectPoint(), port);
    return port.connectPoint();
  }

  public Link oneWay(long from, long to) {
    Link link = new Link(free(new DatapathId(from)), free(new DatapathId(to)));
    links.add(link);
    return link;
  }

  /** A cable; the answer is its link from a to b. */
  public Link link(long a, long b) {
    Link link = oneWay(a, b);
    links.add(link.reversed());
    return link;
  }

  public TopologyBuilder put(Host host) {
    hosts.removeIf(old -> old.mac().equals(host.mac()) && old.vlan() == host.vlan());
    hosts.add(host);
    return this;
  }

  public TopologyBuilder speed(ConnectPoint place, long kbps) {
    Port old = ports.get(place);
    ports.put(place, new Port(old.dpid(), old.number(), old.name(), old.mac(), old.up(), kbps));
    return this;
  }

  /** Takes a port down, with the links that use it, or up, without them. */
  public TopologyBuilder up(ConnectPoint place, boolean up) {
    Port old = ports.get(place);
    ports.put(
        place, new Port(old.dpid(), old.number(), old.name(), old.mac(), up, old.speedKbps()));
    if (!up) {
      links.removeIf(link -> link.from().equals(place) || link.to().equals(place));
    }
    return this;
  }

  /** Cuts a cable; its ports stay up. */
  public TopologyBuilder cut(Link link) {
    links.remove(link);
    links.remove(link.reversed());
    return this;
  }

  public TopologyBuilder connected(long dpid, boolean connected) {
    switches.computeIfPresent(new DatapathId(dpid), (id, known) -> known.withConnected(connected));
    return this;
  }

  public TopologyBuilder version(long dpid, OpenFlowVersion spoken) {
    switches.computeIfPresent(
        new DatapathId(dpid),
        (id, old) -> new SwitchInfo(id, spoken, old.description(), old.tables(), old.connected()));
    return this;
  }

  public List<Link> links() {
    return List.copyOf(links);
  }

  public Topology build() {
    return new Topology(
        ++version,
        ImmutableSortedMap.copyOf(switches),
        ImmutableSortedMap.copyOf(ports),
        ImmutableSortedSet.copyOf(links),
        List.copyOf(hosts));
  }

  Paths paths() {
    Topology built = build();
    return new Paths(() -> built);
  }
}
