package io.vantage.kit;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A host that answers ARP and remembers all that reaches it. */
public final class FakeHost {
  private static final int UDP = 17;
  private static final int SOURCE_PORT = 5000;

  private final Fabric fabric;
  private MacAddress mac;
  private InetAddress address;
  private final List<byte[]> received = new ArrayList<>();
  private Optional<InetAddress> ipv6 = Optional.empty();
  private ConnectPoint location;
  private Duration delay = Duration.ZERO;

  FakeHost(Fabric fabric, int number, ConnectPoint location) {
    this.fabric = fabric;
    this.mac = new MacAddress(number);
    this.address = InetAddresses.forString("10.0." + number / 256 + "." + number % 256);
    this.location = location;
  }

  public MacAddress mac() {
    return mac;
  }

  public InetAddress address() {
    return address;
  }

  /** Gives the host another address, or its first one of IPv6, without a word to anybody. */
  public void take(InetAddress given) {
    if (given instanceof Inet4Address) {
      address = given;
    } else {
      ipv6 = Optional.of(given);
    }
  }

  /** Gives the host another network card, without a word to anybody. */
  public void take(MacAddress given) {
    mac = given;
  }

  public ConnectPoint location() {
    return location;
  }

  void moveTo(ConnectPoint place) {
    location = place;
  }

  /** Has all that the host sends take so long from now on. */
  public void delay(Duration given) {
    delay = given;
  }

  public void send(byte[] frame) {
    var _ =
        fabric
            .loop()
            .schedule(() -> fabric.receive(location, frame), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  public void askFor(FakeHost other) {
    send(Frames.arpRequest(mac, address, other.address, 0));
  }

  /** Sends a frame with the text as its payload to the other host's MAC address, without ARP. */
  public void sendText(FakeHost other, String text) {
    send(Frames.ethernet(other.mac, mac, 0, 0x88b5, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Broadcasts a frame with the text as its payload. */
  public void broadcastText(String text) {
    send(
        Frames.ethernet(
            MacAddress.BROADCAST, mac, 0, 0x88b5, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Sends a UDP packet to a port of another host, whose address has been resolved. */
  public void sendUdp(FakeHost other, int port) {
    ByteBuffer packet = ByteBuffer.allocate(28);
    packet.put((byte) 0x45).put((byte) 0).putShort((short) 28).putInt(0);
    packet.put((byte) 64).put((byte) UDP).putShort((short) 0);
    packet.put(address.getAddress()).put(other.address.getAddress());
    packet.putShort((short) SOURCE_PORT).putShort((short) port).putInt(8 << 16);
    send(Frames.ethernet(other.mac, mac, 0, EthernetFrame.IPV4, packet.array()));
  }

  /** Returns how many frames that meet a match, such as "udp,udp_dst=7", have reached this host. */
  public long count(String match) {
    Match conditions = MatchText.parse(match);
    return received.stream()
        .filter(frame -> new PacketFields(0, 0, frame).meets(conditions))
        .count();
  }

  /** UDP packets of another host that reached this one, for whichever host and to that port. */
  public long heardUdp(FakeHost from, int port) {
    return received.stream()
        .map(frame -> EthernetFrame.parse(frame).orElseThrow())
        .filter(frame ->
            frame.payload() instanceof Ip ip
                && ip.src().equals(from.address)
                && ip.transport().equals(new TransportHeader.Ports(SOURCE_PORT, port)))
        .count();
  }

  /** How often the text has reached this host. */
  public long heard(String text) {
    return received.stream()
        .map(frame -> new String(frame, 14, frame.length - 14, StandardCharsets.UTF_8).strip())
        .filter(got -> got.replace("\0", "").equals(text))
        .count();
  }

  /** ARP frames of an operation that reached this host. */
  public long heardArp(int operation) {
    return received.stream()
        .map(frame -> EthernetFrame.parse(frame).orElseThrow())
        .filter(frame -> frame.payload() instanceof Arp arp && arp.operation() == operation)
        .count();
  }

  /** Returns the owner of an address, as this host last learned it by ARP. */
  public Optional<MacAddress> neighbour(InetAddress wanted) {
    return received.stream()
        .flatMap(frame -> EthernetFrame.parse(frame).stream())
        .filter(frame -> frame.payload() instanceof Arp arp && arp.senderAddress().equals(wanted))
        .map(frame -> ((Arp) frame.payload()).senderMac())
        .reduce((before, last) -> last);
  }

  public List<byte[]> received() {
    return received;
  }

  void receive(byte[] frame) {
    received.add(frame);
    EthernetFrame parsed = EthernetFrame.parse(frame).orElseThrow();
    if (!parsed.dst().isMulticast() && !parsed.dst().equals(mac)) {
      return;
    }
    if (parsed.payload() instanceof Arp arp
        && arp.operation() == Arp.REQUEST
        && arp.targetAddress().equals(address)) {
      send(Frames.arpReply(mac, address, arp.senderMac(), arp.senderAddress(), parsed.vlan()));
    }
    if (parsed.payload() instanceof Ip ip
        && ip.transport() instanceof NeighbourSolicitation asked
        && ipv6.equals(Optional.of(asked.target()))) {
      send(
          Frames.neighbourAdvertisement(
              mac, asked.target(), parsed.src(), ip.src(), parsed.vlan()));
    }
  }
}
