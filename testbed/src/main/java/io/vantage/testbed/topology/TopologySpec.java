package io.vantage.testbed.topology;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Describes a network: its switches, the links between them, and its hosts.
 *
 * @param repairs how an incomplete file was made usable, such as "left out the links from a node to
 *     itself"
 */
public record TopologySpec(
    String name,
    List<SwitchNode> switches,
    List<SwitchLink> links,
    List<HostNode> hosts,
    List<String> repairs) {
  /** Returns the repairs as lines for the user. */
  public List<String> warnings() {
    return repairs.stream().map(repair -> "warning: " + name + ": " + repair).toList();
  }

  /**
   * A switch.
   *
   * @param name sK, where K is the datapath ID, or sIxJ in a torus
   * @param label the human-readable name of its site, or else the same as the name
   */
  public record SwitchNode(
      String name, long datapathId, String label, Optional<Coordinates> coordinates) {}

  /** One endpoint of a link. */
  public record End(long datapathId, int port) {}

  /** A link and its one-way delay, which is zero if unknown. */
  public record SwitchLink(End a, End b, Duration delay, Optional<Double> megabitsPerSecond) {
    /** Returns whether one of the endpoints is at this switch. */
    public boolean joins(long datapathId) {
      return a.datapathId() == datapathId || b.datapathId() == datapathId;
    }
  }

  /**
   * A host. Host K has the MAC address K and the IPv4 address 10.0.0.0 + K, both given as numbers.
   */
  public record HostNode(String name, long mac, int ipv4, End attachedTo) {}
}
