package io.vantage.network;

import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.util.Comparator;

/**
 * The identity of a host.
 *
 * @param vlan VLAN id, or 0 if its frames are untagged
 */
public record HostKey(MacAddress mac, int vlan) implements Comparable<HostKey> {
  /**
   * Orders the sightings of one host, so that the greatest one wins. A later sighting is greater.
   * If the times are equal, the sighting at the smaller location is greater.
   */
  static final Comparator<Host> BY_SIGHTING =
      Comparator.comparingLong(Host::sinceMillis)
          .thenComparing(Host::location, Comparator.reverseOrder());

  public static HostKey of(Host host) {
    return new HostKey(host.mac(), host.vlan());
  }

  @Override
  public int compareTo(HostKey other) {
    int byMac = mac.compareTo(other.mac);
    return byMac != 0 ? byMac : Integer.compare(vlan, other.vlan);
  }

  @Override
  public String toString() {
    return vlan == 0 ? mac.toString() : mac + "/" + vlan;
  }
}
