package io.vantage.openflow.reachability;

import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowCounters;
import io.vantage.southbound.Cookies;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The properties that distinguish two switches with the same datapath ID.
 *
 * @param model the manufacturer, hardware and serial number, or blank if they are unknown
 * @param addresses the MAC addresses of the first ports
 */
public record SwitchFingerprint(String model, List<MacAddress> addresses, int ports) {
  private static final int MAX_ADDRESSES = 16;

  public static SwitchFingerprint of(SwitchDescription description, Collection<Port> ports) {
    // The LOCAL port is left out, because it is listed only while it is up.
    List<Port> ordinary =
        ports.stream().filter(port -> PortNumbers.isOrdinary(port.number())).toList();
    return new SwitchFingerprint(
        String.join(
            " ", description.manufacturer(), description.hardware(), description.serialNumber()),
        ordinary.stream()
            .sorted(Comparator.comparingInt(Port::number))
            .limit(MAX_ADDRESSES)
            .map(Port::mac)
            .toList(),
        ordinary.size());
  }

  /** Returns whether a switch has any rule from the cluster's replicated state. */
  public static boolean hasRules(List<FlowCounters> listed) {
    return listed.stream().anyMatch(each -> Cookies.isReplicated(each.rule().cookie()));
  }

  /**
   * Returns the fingerprint after a port has changed. If the port has an unknown MAC address, the
   * result ignores all ports, because the stored addresses are out of date.
   */
  public SwitchFingerprint after(Port changed) {
    return addresses.contains(changed.mac()) ? this : new SwitchFingerprint(model, List.of(), 0);
  }

  /**
   * Returns whether two fingerprints must belong to different switches, even if ports were added or
   * removed.
   */
  public boolean contradicts(SwitchFingerprint other) {
    return (!model.isBlank() && !other.model.isBlank() && !model.equals(other.model))
        || (ports > 0 && other.ports > 0 && Collections.disjoint(addresses, other.addresses));
  }
}
