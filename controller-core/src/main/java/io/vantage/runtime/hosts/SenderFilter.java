package io.vantage.runtime.hosts;

import io.netty.util.collection.IntObjectHashMap;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.MacTable;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.Edges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the rate of new source addresses on each edge port of one switch, to contain address
 * spoofing. A packet from a new address above the limit is dropped before any app sees it, so it
 * causes no host entry, rule, broadcast or reply. Known hosts and addresses that were admitted
 * earlier always pass.
 *
 * <p>There is one instance per mastership. It must be used only on the event loop of the switch.
 */
public final class SenderFilter {
  /**
   * Limits the packets from new addresses on one port to a fifth of the event loop's time.
   * Otherwise, on a slow replica, a burst on one port would delay all other ports.
   *
   * <p>Each port has a debt, like the level of a leaky bucket. The processing time of such a packet
   * is multiplied by this factor and added to the debt. The debt shrinks by one second per second.
   */
  private static final int TIME_COST_FACTOR = 5;

  /**
   * Above this debt, a port's new senders are dropped. This value allows half a second of
   * continuous processing.
   */
  private static final long MAX_DEBT_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The maximum processing time that is counted for one packet. A longer time is not the packet's
   * fault, but is caused by garbage collection, for example.
   */
  private static final long MAX_PROCESSING_NANOS = Duration.ofMillis(200).toNanos();

  private final Edges edges;
  private final LongSupplier nanoTime;
  private final BiConsumer<PacketIn, SwitchHandle> next;
  private final PortRateLimiter rateLimiter;

  private final IntObjectHashMap<PortState> ports = new IntObjectHashMap<>();

  /** The state of one port. */
  private final class PortState {
    /** The admitted addresses. The table is used as a set. */
    final MacTable admitted = new MacTable(2 * HostLearning.MAX_PER_PORT);

    long debtFreeAtNanos = nanoTime.getAsLong();
  }

  public SenderFilter(Edges edges, LongSupplier nanoTime, BiConsumer<PacketIn, SwitchHandle> next) {
    this.edges = edges;
    this.nanoTime = nanoTime;
    this.next = next;
    this.rateLimiter =
        new PortRateLimiter(
            "new source addresses", HostLearning.BURST, HostLearning.INTERVAL, nanoTime);
  }

  /**
   * Passes a packet on towards the apps, or drops it. The packet must have a complete Ethernet
   * header.
   */
  public void filter(PacketIn packet, SwitchHandle from) {
    byte[] frame = packet.data();
    long mac = (long) EthernetHeader.vlan(frame) << 48 | EthernetHeader.src(frame);
    Optional<InetAddress> claimed =
        EthernetHeader.isMulticast(EthernetHeader.dst(frame))
            ? EthernetFrame.parse(frame).flatMap(EthernetFrame::claimedAddress)
            : Optional.empty();
    // The key of an IP address is negative, so that it cannot collide with a MAC address.
    long address = claimed.isPresent() ? Long.MIN_VALUE | claimed.get().hashCode() : mac;
    PortState state = ports.get(packet.inPort());
    boolean isAdmitted =
        state != null && state.admitted.has(mac) && (address == mac || state.admitted.has(address));
    if (isAdmitted || isDirectLink(packet.receivedAt())) {
      next.accept(packet, from);
      return;
    }
    state = ports.computeIfAbsent(packet.inPort(), port -> new PortState());
    long start = nanoTime.getAsLong();
    long debt = Math.max(0, state.debtFreeAtNanos - start);
    if (isKnownHost(frame, claimed) || mayAdmit(packet.receivedAt(), debt)) {
      state.admitted.put(mac, 0);
      state.admitted.put(address, 0);
      next.accept(packet, from);
      long processingNanos = Math.min(nanoTime.getAsLong() - start, MAX_PROCESSING_NANOS);
      state.debtFreeAtNanos =
          start + Math.min(debt, MAX_DEBT_NANOS) + TIME_COST_FACTOR * processingNanos;
    }
  }

  private boolean mayAdmit(ConnectPoint port, long debtNanos) {
    // Ports with links are exempt. A new master at first assumes that every link crosses an
    // unmanaged switch, so all senders behind the link look new.
    if (debtNanos > MAX_DEBT_NANOS && edges.paths().isEdge(port)) {
      rateLimiter.warn(port, "processing time for new source addresses");
      return false;
    }
    return rateLimiter.tryAcquire(port);
  }

  /**
   * Returns whether the port has a direct link. Packets from there were checked where they entered
   * the network.
   */
  private boolean isDirectLink(ConnectPoint port) {
    return !edges.paths().isEdge(port) && !edges.isShared(port);
  }

  private boolean isKnownHost(byte[] frame, Optional<InetAddress> claimed) {
    return edges
        .topology()
        .get()
        .host(new MacAddress(EthernetHeader.src(frame)), EthernetHeader.vlan(frame))
        .filter(host -> claimed.map(host.addresses()::contains).orElse(true))
        .isPresent();
  }
}
