package io.vantage.devtools.faults;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.vantage.apps.support.Neighbours;
import io.vantage.datapath.simulated.PlainSwitch;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.TransportHeader;
import io.vantage.network.NetworkView;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Simulates the hosts, which announce themselves, send traffic and move. At first there is one host
 * on each switch, and more join later.
 */
final class SimulatedHosts {
  private static final int PORT = 3;
  private static final int UDP_PORT = 1000;
  private static final int ATTACKER_HOST_NUMBER = 98;
  private static final String TEMPORARY_PREFIX = "2001:db8:1::";

  /** IP addresses, in hexadecimal, that no host should use but an attacker can spoof. */
  private static final List<String> INVALID_ADDRESSES =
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
  private final List<PlainSwitch> locations;
  private final SplittableRandom random;
  private int datagrams;
  private int temporaryAddresses;

  SimulatedHosts(List<PlainSwitch> switches, SplittableRandom random) {
    this.switches = switches;
    this.random = random;
    this.locations = new ArrayList<>(switches);
    switches.forEach(sw ->
        sw.tap(PORT, bytes -> EthernetFrame.parse(bytes).ifPresent(frame -> onFrame(sw, frame))));
  }

  /** Answers ARP requests and neighbour solicitations for the addresses of the hosts. */
  private void onFrame(PlainSwitch location, EthernetFrame frame) {

    if (frame.payload() instanceof Payload.Arp arp && arp.operation() == Payload.Arp.REQUEST) {
      answer(location, frame, arp.targetAddress());
    } else if (frame.payload() instanceof Payload.Ip ip
        && ip.transport() instanceof TransportHeader.NeighbourSolicitation asked) {
      answer(location, frame, asked.target());
    }
  }

  private void answer(PlainSwitch location, EthernetFrame request, InetAddress target) {
    IntStream.range(0, locations.size())
        .filter(host -> locations.get(host).equals(location) && addresses(host).contains(target))
        .mapToObj(SimulatedHosts::mac)
        .findFirst()
        .ifPresent(owner -> location.receive(PORT, Neighbours.answer(request, owner)));
  }

  private static MacAddress mac(int host) {
    return new MacAddress(0x0a00_0000_0001L + host);
  }

  private static List<InetAddress> addresses(int host) {
    return List.of(
        InetAddresses.forString("10.0.0." + (1 + host)),
        InetAddresses.forString("2001:db8::" + (1 + host)));
  }

  /** Makes a host announce its addresses and send a datagram to another host. */
  void sendTraffic(int host) {
    PlainSwitch location = locations.get(host);
    for (InetAddress address : addresses(host)) {
      location.receive(PORT, Frames.announcement(mac(host), address, 0));
    }
    int other = (host + 1 + ++datagrams % (locations.size() - 1)) % locations.size();
    location.receive(
        PORT,
        Frames.udp(
            mac(other),
            mac(host),
            0,
            new Frames.Endpoint(addresses(host).get(0), UDP_PORT),
            new Frames.Endpoint(addresses(other).get(0), UDP_PORT),
            new byte[8]));
  }

  /** Makes a host announce a new temporary address (RFC 8981), which it never mentions again. */
  void announceTemporaryAddress(int host) {
    InetAddress address = InetAddresses.forString(TEMPORARY_PREFIX + ++temporaryAddresses);
    locations.get(host).receive(PORT, Frames.announcement(mac(host), address, 0));
  }

  /** Makes a host claim its own IPv4 address in the form of IPv6 (RFC 4291, section 2.5.5.2). */
  private void announceMappedAddress(int host) {
    byte[] mapped =
        Bytes.concat(new byte[10], new byte[] {-1, -1}, addresses(host).get(0).getAddress());
    locations.get(host).receive(PORT, Frames.announcement(mac(host), IpPrefix.address(mapped), 0));
  }

  static boolean isTemporary(InetAddress address) {
    return InetAddresses.toAddrString(address).startsWith(TEMPORARY_PREFIX);
  }

  /** Makes each of the initial hosts send traffic. */
  void sendTraffic() {
    for (int host = 0; host < switches.size(); host++) {
      sendTraffic(host);
    }
  }

  /**
   * Sends a packet with a spoofed address, either that of another host or an invalid one. The
   * packet may also be malformed.
   */
  void sendSpoofedPacket() {
    if (random.nextInt(8) == 0) {
      announceMappedAddress(random.nextInt(switches.size()));
    }
    String own = random.nextBoolean() ? "10.0.0.1" : "2001:db8::9";
    InetAddress address = InetAddresses.forString(own);
    byte[] invalid =
        HexFormat.of().parseHex(INVALID_ADDRESSES.get(random.nextInt(INVALID_ADDRESSES.size())));
    if (invalid.length == address.getAddress().length) {
      address = IpPrefix.address(invalid);
    }
    byte[] frame = Frames.announcement(mac(ATTACKER_HOST_NUMBER), address, 0);
    if (random.nextInt(4) == 0) {
      frame[random.nextInt(14, frame.length)] = (byte) random.nextInt();
    }
    int length = random.nextInt(8) == 0 ? random.nextInt(14, frame.length) : frame.length;
    switches.get(random.nextInt(switches.size())).receive(PORT, Arrays.copyOf(frame, length));
  }

  /** Attaches a new host to each switch. Each new host sends traffic once. */
  void join() {
    for (PlainSwitch sw : switches) {
      locations.add(sw);
      sendTraffic(locations.size() - 1);
    }
  }

  void move(int host, int switchNumber) {
    locations.set(host % locations.size(), switches.get(switchNumber % switches.size()));
    sendTraffic(host % locations.size());
  }

  /** Returns a message for each host whose location or addresses are wrong in the view. */
  List<String> misplaced(NetworkView view) {
    List<String> wrong = new ArrayList<>();
    for (int host = 0; host < locations.size(); host++) {
      Optional<Host> known = view.topology().host(mac(host), 0);
      Optional<ConnectPoint> seen = known.map(Host::location);
      ConnectPoint location = locations.get(host).at(PORT);
      if (!seen.equals(Optional.of(location))) {
        wrong.add("host " + mac(host) + " is at " + location + ", not " + seen);
      } else if (!known.get().addresses().containsAll(addresses(host))) {
        wrong.add("host " + mac(host) + " has only " + known.get().addresses());
      }
    }
    return wrong;
  }
}
