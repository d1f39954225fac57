package io.vantage.runtime;

import io.netty.util.collection.IntObjectHashMap;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.northbound.MacTable;
import io.vantage.northbound.PortRateLimiter;
import java.net.InetAddress;
import java.time.Duration;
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
   * The new senders of a port get a fifth of the event loop's time, so that a cold or overloaded
   * replica does not keep other ports waiting behind a whole burst.
   */
  private static final int REST_FACTOR = 5;

  /** How much rest a port may owe: enough for half a second of work at a stretch. */
  private static final long MAX_OWED_NANOS = Duration.ofSeconds(2).toNanos();

  /** A longer wait is the replica's fault. */
  private static final long MAX_WORK_NANOS = Duration.ofMillis(200).toNanos();

  private final Dispatcher dispatcher;
  private final Consumer<PacketIn> onwards;
  private final PortRateLimiter budget;

  private final IntObjectHashMap<Entrance> entrances = new IntObjectHashMap<>();

  /** The state of one port. */
  private final class Entrance {
    /** Used as a set. */
    final MacTable admitted = new MacTable(2 * HostLearning.MAX_PER_PORT);

    long restedAtNanos = dispatcher.nanoTime.getAsLong();
  }

  Senders(Dispatcher dispatcher, Consumer<PacketIn> onwards) {
    this.onwards = onwards;
    this.dispatcher = dispatcher;
    this.budget =
        new PortRateLimiter(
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
    Entrance entrance = entrances.get(packet.inPort());
    boolean isAdmitted =
        entrance != null
            && entrance.admitted.has(mac)
            && (address == mac || entrance.admitted.has(address));
    if (isAdmitted || isOfLink(packet.receivedAt())) {
      onwards.accept(packet);
      return;
    }
    entrance = entrances.computeIfAbsent(packet.inPort(), port -> new Entrance());
    long began = dispatcher.nanoTime.getAsLong();
    long owed = Math.max(0, entrance.restedAtNanos - began);
    if (isOfHost(frame, claimed) || hasRoom(packet.receivedAt(), owed)) {
      entrance.admitted.put(mac, 0);
      entrance.admitted.put(address, 0);
      onwards.accept(packet);
      long work = Math.min(dispatcher.nanoTime.getAsLong() - began, MAX_WORK_NANOS);
      entrance.restedAtNanos = began + Math.min(owed, MAX_OWED_NANOS) + REST_FACTOR * work;
    }
  }

  private boolean hasRoom(ConnectPoint port, long owedNanos) {
    // A new master takes each link for a shared one at first, and all its senders for new.
    if (owedNanos > MAX_OWED_NANOS && dispatcher.edges.paths().isEdge(port)) {
      budget.warn(port, "time for new source addresses");
      return false;
    }
    return budget.tryAcquire(port);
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
