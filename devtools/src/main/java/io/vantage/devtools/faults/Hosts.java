package io.vantage.devtools.faults;

import com.google.common.net.InetAddresses;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.TransportHeader;
import io.vantage.network.NetworkView;
import io.vantage.openflow.simulated.PlainSwitch;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The hosts, at first one per switch. They announce themselves, and move; more join later. */
final class Hosts {
  private static final int PORT = 3;
  private static final int DATA = 1000;
  private static final int STRANGER = 98;

  /** Hexadecimal addresses that no host should claim, but one can. */
  private static final List<String> STRANGE =
      List.of(
          "00000000",
          "ffffffff",
          "e0000001",
          "7f000001",
          "00000000000000000000000000000000",
          "00000000000000000000ffff0a000001",
          "00000000000000000000ffff0a000002",
          "000000000000000000000000" + "0a000001",
          "ff020000000000000000000000000001",
          "fe800000000000000000000000000001");

  private final List<PlainSwitch> switches;
  private final List<PlainSwitch> places;
  private final SplittableRandom random;
  private int datagrams;

  Hosts(List<PlainSwitch> switches, SplittableRandom random) {
    this.switches = switches;
    this.random = random;
    this.places = new ArrayList<>(switches);
    switches.forEach(sw -> sw.tap(PORT, frame -> hear(sw, frame)));
  }

  /** Answers requests for the addresses of hosts. */
  private void hear(PlainSwitch place, byte[] bytes) {
    EthernetFrame frame = EthernetFrame.parse(bytes).orElseThrow();
    if (frame.payload() instanceof Payload.Arp arp && arp.operation() == Payload.Arp.REQUEST) {
      answer(place, frame, arp.targetAddress());
    } else if (frame.payload() instanceof Payload.Ip ip
        && ip.transport() instanceof TransportHeader.NeighbourSolicitation asked) {
      answer(place, frame, asked.target());
    }
  }

  private void answer(PlainSwitch place, EthernetFrame request, InetAddress wanted) {
    IntStream.range(0, places.size())
        .filter(host -> places.get(host).equals(place) && addresses(host).contains(wanted))
        .mapToObj(Hosts::mac)
        .findFirst()
        .ifPresent(owner -> place.receive(PORT, Neighbours.answer(request, owner)));
  }

  private static MacAddress mac(int host) {
    return new MacAddress(0x0a00_0000_0001L + host);
  }

  private static List<InetAddress> addresses(int host) {
    return List.of(
        InetAddresses.forString("10.0.0." + (1 + host)),
        InetAddresses.forString("2001:db8::" + (1 + host)));
  }

  /** Makes a host announce its addresses to all others, and send one of them data. */
  void speak(int host) {
    PlainSwitch place = places.get(host);
    for (InetAddress address : addresses(host)) {
      place.receive(PORT, Frames.announcement(mac(host), address, 0));
    }
    int other = (host + 1 + ++datagrams % (places.size() - 1)) % places.size();
    place.receive(
        PORT,
        Frames.udp(
            mac(other),
            mac(host),
            0,
            new Frames.Endpoint(addresses(host).get(0), DATA),
            new Frames.Endpoint(addresses(other).get(0), DATA),
            new byte[8]));
  }

  /** Makes all hosts speak that were there from the beginning. */
  void speak() {
    for (int host = 0; host < switches.size(); host++) {
      speak(host);
    }
  }

  /**
   * Makes one more host claim the address of another, or a strange one, in a packet that may be
   * damaged.
   */
  void sendSpoofedPacket() {
    String own = random.nextBoolean() ? "10.0.0.1" : "2001:db8::9";
    InetAddress address = InetAddresses.forString(own);
    byte[] strange = HexFormat.of().parseHex(STRANGE.get(random.nextInt(STRANGE.size())));
    if (strange.length == address.getAddress().length) {
      address = IpPrefix.address(strange);
    }
    byte[] frame = Frames.announcement(mac(STRANGER), address, 0);
    if (random.nextInt(4) == 0) {
      frame[random.nextInt(14, frame.length)] = (byte) random.nextInt();
    }
    int length = random.nextInt(8) == 0 ? random.nextInt(14, frame.length) : frame.length;
    switches.get(random.nextInt(switches.size())).receive(PORT, Arrays.copyOf(frame, length));
  }

  /** Attaches another host to each switch, which speaks once. */
  void join() {
    for (PlainSwitch sw : switches) {
      places.add(sw);
      speak(places.size() - 1);
    }
  }

  void move(int host, int dpid) {
    places.set(host % places.size(), switches.get(dpid % switches.size()));
    speak(host % places.size());
  }

  /** Returns the hosts that are not where the cluster believes them to be. */
  List<String> misplaced(NetworkView view) {
    List<String> wrong = new ArrayList<>();
    for (int host = 0; host < places.size(); host++) {
      Optional<Host> known = view.topology().host(mac(host), 0);
      Optional<ConnectPoint> seen = known.map(Host::location);
      ConnectPoint place = places.get(host).at(PORT);
      if (!seen.equals(Optional.of(place))) {
        wrong.add("host " + mac(host) + " is at " + place + ", not " + seen);
      } else if (!known.get().addresses().containsAll(addresses(host))) {
        wrong.add("host " + mac(host) + " has only " + known.get().addresses());
      }
    }
    return wrong;
  }
}
