package io.vantage.network.topology;

import io.vantage.annotation.PublicApi;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.util.Comparator;

/**
 * The identity of a host.
 *
 * @param vlan VLAN id, or 0 if its frames are untagged
 */
@PublicApi
public record HostKey(MacAddress mac, int vlan) implements Comparable<HostKey> {
  /**
   * Orders the reports of where one host was seen, so that the maximum is the report to trust. That
   * is the latest report or, if the times are equal, the one with the smallest location.
   */
  public static final Comparator<Host> BY_SIGHTING =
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
