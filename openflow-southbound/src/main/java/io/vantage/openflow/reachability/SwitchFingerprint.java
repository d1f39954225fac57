package io.vantage.openflow.reachability;

import io.vantage.model.FlowCounters;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.southbound.Cookies;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * What tells switches with the same datapath ID apart.
 *
 * @param model manufacturer, hardware and serial number; blank if unknown
 * @param addresses those of the first ports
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

  /** Returns whether a switch lists any replicated rule. */
  public static boolean hasRules(List<FlowCounters> listed) {
    return listed.stream().anyMatch(each -> Cookies.isReplicated(each.rule().cookie()));
  }

  /** Returns what is still certain after a port has changed: the addresses only if it is known. */
  public SwitchFingerprint after(Port changed) {
    return addresses.contains(changed.mac()) ? this : new SwitchFingerprint(model, List.of(), 0);
  }

  /** Returns whether these cannot be of one switch, even if ports have come and gone. */
  public boolean contradict(SwitchFingerprint other) {
    return (!model.isBlank() && !other.model.isBlank() && !model.equals(other.model))
        || (ports > 0 && other.ports > 0 && Collections.disjoint(addresses, other.addresses));
  }
}
