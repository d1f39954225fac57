package io.vantage.testbed.topology;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a topology from nodes and links, and numbers the ports as Mininet does. */
final class TopologyBuilder {
  /** The address 10.0.0.0 as a number. */
  private static final int NETWORK = 10 << 24;

  private final String name;
  private final Map<Long, TopologySpec.SwitchNode> switches = new LinkedHashMap<>();
  private final Map<Long, Integer> lastPort = new LinkedHashMap<>();
  private final List<TopologySpec.SwitchLink> links = new ArrayList<>();
  private final List<TopologySpec.HostNode> hosts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  TopologyBuilder(String name) {
    this.name = name;
  }

  /** Adds the next switch, without coordinates. */
  long addSwitch() {
    return addSwitch("s" + (switches.size() + 1), Optional.empty());
  }

  /** Adds the next switch, sK, where K is its datapath ID. */
  long addSwitch(String label, Optional<Coordinates> coordinates) {
    long k = switches.size() + 1L;
    return addSwitch(k, "s" + k, label, coordinates);
  }

  long addSwitch(long id, String switchName, String label, Optional<Coordinates> coordinates) {
    switches.put(id, new TopologySpec.SwitchNode(switchName, id, label, coordinates));
    return id;
  }

  /** Adds the next host at the next free port of a switch. */
  void addHost(long atSwitch) {
    int k = hosts.size() + 1;
    hosts.add(new TopologySpec.HostNode(k, NETWORK + k, nextPort(atSwitch)));
  }

  /**
   * Adds a link. Its delay follows from the coordinates of its switches, or is zero if they have
   * none.
   */
  void addLink(long a, long b) {
    Duration delay =
        switches
            .get(a)
            .coordinates()
            .flatMap(from -> switches.get(b).coordinates().map(from::delayTo))
            .orElse(Duration.ZERO);
    links.add(new TopologySpec.SwitchLink(nextPort(a), nextPort(b), delay));
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  TopologySpec build() {
    return new TopologySpec(
        name,
        List.copyOf(switches.values()),
        List.copyOf(links),
        List.copyOf(hosts),
        List.copyOf(warnings));
  }

  private TopologySpec.End nextPort(long atSwitch) {
    return new TopologySpec.End(atSwitch, lastPort.merge(atSwitch, 1, Integer::sum));
  }
}
