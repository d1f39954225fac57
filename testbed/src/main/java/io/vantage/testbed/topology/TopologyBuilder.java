package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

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

  private static final int MAX_NODES = 5_000;

  private final Optional<Double> defaultDelayMillis;
  private final Map<Long, TopologySpec.SwitchNode> switches = new LinkedHashMap<>();
  private final Map<Long, Integer> lastPort = new LinkedHashMap<>();
  private final List<TopologySpec.SwitchLink> links = new ArrayList<>();
  private final List<TopologySpec.HostNode> hosts = new ArrayList<>();
  private final List<String> repairs = new ArrayList<>();

  TopologyBuilder(Optional<Double> defaultDelayMillis) {
    this.defaultDelayMillis = defaultDelayMillis;
  }

  /** Returns the delay that the user has chosen for links that have none of their own. */
  Optional<Double> defaultDelayMillis() {
    return defaultDelayMillis;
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
    checkSize();
    switches.put(id, new TopologySpec.SwitchNode(switchName, id, label, coordinates));
    return id;
  }

  /** Adds the next hosts at the next free ports of a switch. */
  void addHosts(long atSwitch, int count) {
    for (int i = 0; i < count; i++) {
      addHost(atSwitch, "h" + (hosts.size() + 1));
    }
  }

  void addHost(long atSwitch, String name) {
    checkSize();
    int k = hosts.size() + 1;
    hosts.add(new TopologySpec.HostNode(name, k, NETWORK + k, nextPort(atSwitch)));
  }

  private void checkSize() {
    checkArgument(
        switches.size() + hosts.size() < MAX_NODES,
        "it has more than %s switches and hosts",
        MAX_NODES);
  }

  /** Adds a link with the default delay, or else without a delay. */
  void addLink(long a, long b) {
    addLink(a, b, defaultDelayMillis.orElse(0.0), Optional.empty());
  }

  void addLink(long a, long b, double delayMillis, Optional<Double> megabitsPerSecond) {
    links.add(
        new TopologySpec.SwitchLink(
            nextPort(a),
            nextPort(b),
            Duration.ofNanos(Math.round(1e6 * delayMillis)),
            megabitsPerSecond));
  }

  void repaired(String how) {
    repairs.add(how);
  }

  TopologySpec build(String name) {
    return new TopologySpec(
        name,
        List.copyOf(switches.values()),
        List.copyOf(links),
        List.copyOf(hosts),
        List.copyOf(repairs));
  }

  private TopologySpec.End nextPort(long atSwitch) {
    return new TopologySpec.End(atSwitch, lastPort.merge(atSwitch, 1, Integer::sum));
  }
}
