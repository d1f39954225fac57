package io.vantage.apps.fragments;

import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Fragment;
import io.vantage.model.packet.FragmentLabel;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.MatchField;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds the protocol and the TCP or UDP ports of IP fragments. Only the first fragment of a
 * datagram contains the ports, so a switch cannot match fragments by port. It sends them to the
 * controller, which sends each fragment back with a {@link FragmentLabel} that holds the protocol
 * and the ports.
 *
 * <p>Fragments that arrive before the first one are held back. Their number and waiting time are
 * limited. Thread-safe.
 */
final class FragmentTracker {
  static final int MAX_WAITING = 4096;
  private static final int MAX_RECENT = 65_536;
  private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The datagrams with a recently received fragment, oldest first. */
  private final Map<Key, Datagram> recentDatagrams = new LinkedHashMap<>();

  private final LongSupplier nanoTime;
  private int waiting;

  /**
   * Identifies a datagram. The key includes the MAC address, because hosts in different VLANs may
   * have the same IP address.
   */
  private record Key(DatapathId dpid, MacAddress from, InetAddress src, InetAddress dst, int id) {}

  /**
   * An IP datagram that arrives in fragments.
   *
   * @param waiting fragments that arrived before the first one
   */
  private record Datagram(long sinceNanos, Optional<MatchField> label, List<PacketIn> waiting) {}

  /** A packet-in with its label, ready to be sent back to the switch. */
  record Labelled(PacketIn packet, MatchField label) {}

  FragmentTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Handles a packet-in whose TCP or UDP ports the switch could not see.
   *
   * @return the fragments that can be sent back now, in order. A first fragment that is too short
   *     to contain the ports is dropped
   */
  synchronized List<Labelled> arrive(PacketIn packet) {
    removeExpired();
    return EthernetFrame.parse(packet.data())
        .filter(frame -> frame.payload() instanceof Ip)
        .map(frame -> arrive(packet, frame, (Ip) frame.payload()))
        .orElse(List.of());
  }

  private List<Labelled> arrive(PacketIn packet, EthernetFrame frame, Ip ip) {
    Optional<MatchField> label = label(ip);
    Optional<Fragment> fragment = Fragment.of(frame, packet.data());
    if (fragment.isEmpty()) {
      return label.map(own -> List.of(new Labelled(packet, own))).orElse(List.of());
    }
    Key key = new Key(packet.dpid(), frame.src(), ip.src(), ip.dst(), fragment.get().id());
    return fragment.get().first()
        ? onFirstFragment(key, packet, label)
        : onLaterFragment(key, packet, label);
  }

  private List<Labelled> onFirstFragment(Key key, PacketIn packet, Optional<MatchField> label) {
    List<Labelled> ready = new ArrayList<>();
    if (label.isPresent()) {
      ready.add(new Labelled(packet, label.get()));
      Optional.ofNullable(recentDatagrams.remove(key)).stream()
          .flatMap(before -> release(before).stream())
          .forEach(each -> ready.add(new Labelled(each, label.get())));
      recentDatagrams.put(key, new Datagram(nanoTime.getAsLong(), label, List.of()));
    }
    return ready;
  }

  private List<Labelled> onLaterFragment(Key key, PacketIn packet, Optional<MatchField> label) {
    Datagram datagram =
        recentDatagrams.computeIfAbsent(
            key, absent -> new Datagram(nanoTime.getAsLong(), label, new ArrayList<>()));
    if (datagram.label().isPresent()) {
      return List.of(new Labelled(packet, datagram.label().get()));
    }
    if (waiting < MAX_WAITING) {
      waiting++;
      datagram.waiting().add(packet);
    }
    return List.of();
  }

  private static Optional<MatchField> label(Ip ip) {
    if (ip.transport() instanceof TransportHeader.Ports ports) {
      return Optional.of(FragmentLabel.of(ip.protocol(), ports.src(), ports.dst()));
    } else if (ip.transport() instanceof TransportHeader.Icmp icmp) {
      return Optional.of(FragmentLabel.of(ip.protocol(), icmp.type(), 0));
    }
    return FragmentLabel.needsPorts(ip.protocol())
        ? Optional.empty()
        : Optional.of(FragmentLabel.of(ip.protocol(), 0, 0));
  }

  private void removeExpired() {
    long now = nanoTime.getAsLong();
    Iterator<Datagram> eldest = recentDatagrams.values().iterator();
    while (eldest.hasNext()) {
      Datagram datagram = eldest.next();
      if (now - datagram.sinceNanos() < LIFETIME_NANOS && recentDatagrams.size() < MAX_RECENT) {
        return;
      }
      eldest.remove();
      release(datagram);
    }
  }

  private List<PacketIn> release(Datagram datagram) {
    waiting -= datagram.waiting().size();
    return datagram.waiting();
  }
}
