package io.vantage.network.names;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.network.topology.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A port as a user has given it: by its number, or by the name that its switch gives it. A name
 * stands for whichever port has it now, because Open vSwitch numbers a port anew when it is added
 * again, for example after a container has restarted.
 *
 * @param port the name, or the number as {@link PortNumbers#text} writes it
 */
public record PortRef(DatapathId dpid, String port) implements Comparable<PortRef> {
  private static final Comparator<PortRef> ORDER =
      Comparator.comparing(PortRef::dpid).thenComparing(PortRef::port);

  public static PortRef byNumber(ConnectPoint port) {
    return new PortRef(port.dpid(), PortNumbers.text(port.port()));
  }

  /** Refers to a port by its name, or by its number if that has not the form of a name. */
  public static PortRef byName(Port port) {
    return isName(port.name())
        ? new PortRef(port.dpid(), port.name())
        : byNumber(port.connectPoint());
  }

  /** Returns all references that stand for a port now. The one by name comes first. */
  public static List<PortRef> allOf(ConnectPoint port, Topology topology) {
    Port known = topology.ports().get(port);
    return known != null && isName(known.name())
        ? List.of(new PortRef(port.dpid(), known.name()), byNumber(port))
        : List.of(byNumber(port));
  }

  /** Returns whether a text is the name of a port, rather than a number or a reserved port. */
  public static boolean isName(String text) {
    return Names.isName(text) && !PortNumbers.isName(text.toLowerCase(Locale.ROOT));
  }

  public boolean isByName() {
    return isName(port);
  }

  /** Returns the port that this stands for. It is empty only for a name that no port has now. */
  public Optional<ConnectPoint> resolve(Topology topology) {
    return isByName()
        ? topology.portsOf(dpid).stream()
            .filter(each -> each.name().equals(port))
            .findFirst()
            .map(Port::connectPoint)
        : Optional.of(new ConnectPoint(dpid, PortNumbers.parse(port)));
  }

  /** Returns the short form that is stored, such as {@code 0x1/s1-eth2}. */
  public String text() {
    return "0x" + Long.toHexString(dpid.value()) + "/" + port;
  }

  @Override
  public int compareTo(PortRef other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return dpid + "/" + port;
  }
}
