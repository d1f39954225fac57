package io.vantage.runtime;

import io.netty.util.collection.IntObjectHashMap;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.northbound.MacTable;
import io.vantage.northbound.PortBudget;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The addresses that send at the ports of one switch, during one mastership. A port for hosts may
 * bring in only so many new ones; packets from further ones reach no app, so they cause no hosts,
 * rules, broadcasts or answers. Those that have been admitted, and known hosts, always pass.
 * Confined to the event loop of the switch.
 */
final class Senders {
  /**
   * A new sender that is slow to handle counts for more, so that a cold or overloaded replica does
   * not keep other ports waiting behind a whole burst: that lasts 0.8 s at most.
   */
  private static final int SLOWNESS_FACTOR = 50;

  private final Dispatcher dispatcher;
  private final Consumer<PacketIn> onwards;
  private final PortBudget budget;

  /** By port; each is used as a set. */
  private final IntObjectHashMap<MacTable> admitted = new IntObjectHashMap<>();

  Senders(Dispatcher dispatcher, Consumer<PacketIn> onwards) {
    this.onwards = onwards;
    this.dispatcher = dispatcher;
    this.budget =
        new PortBudget(
            "new source addresses", HostLearning.BURST, HostLearning.INTERVAL, dispatcher.nanoTime);
  }

  /** Passes a packet on, or drops it; it must have a complete header. */
  void filter(PacketIn packet) {
    byte[] frame = packet.data();
    long mac = (long) EthernetHeader.vlan(frame) << 48 | EthernetHeader.src(frame);
    Optional<InetAddress> claimed =
        EthernetHeader.isMulticast(EthernetHeader.dst(frame))
            ? EthernetFrame.parse(frame).flatMap(EthernetFrame::claimedAddress)
            : Optional.empty();
    // Negative, unlike any MAC address.
    long address = claimed.isPresent() ? Long.MIN_VALUE | claimed.get().hashCode() : mac;
    MacTable known = admitted.get(packet.inPort());
    boolean isAdmitted = known != null && known.has(mac) && (address == mac || known.has(address));
    if (isAdmitted || isOfLink(packet.receivedAt())) {
      onwards.accept(packet);
      return;
    }
    if (isOfHost(frame, claimed) || budget.spend(packet.receivedAt())) {
      if (known == null) {
        known = new MacTable(2 * HostLearning.MAX_PER_PORT);
        admitted.put(packet.inPort(), known);
      }
      known.put(mac, 0);
      known.put(address, 0);
      long began = dispatcher.nanoTime.getAsLong();
      onwards.accept(packet);
      long nanos = dispatcher.nanoTime.getAsLong() - began;
      budget.surcharge(packet.receivedAt(), SLOWNESS_FACTOR * nanos);
    }
  }

  /** What comes over a direct link was admitted where it entered the network. */
  private boolean isOfLink(ConnectPoint port) {
    return !dispatcher.edges.paths().isEdge(port) && !dispatcher.edges.isShared(port);
  }

  private boolean isOfHost(byte[] frame, Optional<InetAddress> claimed) {
    return dispatcher
        .view
        .topology()
        .host(new MacAddress(EthernetHeader.src(frame)), EthernetHeader.vlan(frame))
        .filter(host -> claimed.map(host.addresses()::contains).orElse(true))
        .isPresent();
  }
}
