package io.vantage.devtools.policy;

import static io.vantage.devtools.policy.Model.pick;

import com.google.common.net.InetAddresses;
import io.vantage.devtools.policy.Model.Audience;
import io.vantage.devtools.policy.Model.Header;
import io.vantage.devtools.policy.Model.Redirect;
import io.vantage.devtools.policy.Model.Station;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** A frame that a station has sent, and what became of it. */
final class Packet {
  private static final int LENGTH = 160;
  private static final int MAGIC = 0x5eed_f00d;
  private static final MacAddress BALANCER = MacAddress.parse("02:56:4e:54:47:42");
  private static final Map<String, Integer> NUMBERS = Map.of("icmp", 1, "tcp", 6, "udp", 17);

  /** A copy of the frame on the wire of a station. */
  record Arrival(Station at, int tag) {}

  final Header header;
  final boolean isFragment;
  final long sentNanos;
  final List<Arrival> arrivals = new ArrayList<>();

  /** Stations that have got it with their own MAC address as the destination. */
  final Set<Station> addressed = new HashSet<>();

  /** Switches that it has entered by a port. */
  final Set<Integer> switches = new TreeSet<>();

  long lastSeenNanos;

  Packet(Header header, boolean isFragment, long nowNanos) {
    this.header = header;
    this.isFragment = isFragment;
    this.sentNanos = nowNanos;
    this.lastSeenNanos = nowNanos;
  }

  /** Draws a header; some are for the intents that there are, or were. */
  static Header draw(SplittableRandom random, List<Redirect> intents) {
    int kind = random.nextInt(20);
    Optional<Redirect> intent =
        kind < 3 && !intents.isEmpty() ? Optional.of(pick(random, intents)) : Optional.empty();
    Station from = intent.map(Redirect::from).orElseGet(() -> pick(random, Model.STATIONS));
    Optional<Station> to =
        Optional.of(
            pick(random, Model.STATIONS.stream().filter(other -> !other.equals(from)).toList()));
    if (intent.isPresent()) {
      return new Header(from, Audience.HOST, to, true, "udp", intent.get().port());
    } else if (kind < 7) {
      Audience audience =
          kind == 3 ? Audience.BROADCAST : kind == 4 ? Audience.MULTICAST : Audience.SERVICE;
      return new Header(from, audience, Optional.empty(), true, "udp", Model.SERVICE_PORT);
    }
    String protocol = pick(random, List.of("tcp", "tcp", "udp", "udp", "udp", "icmp", "other"));
    boolean hasPort = protocol.equals("tcp") || protocol.equals("udp");
    int port = hasPort ? pick(random, List.of(22, 53, Model.SERVICE_PORT)) : 0;
    return new Header(from, Audience.HOST, to, !hasPort || random.nextBoolean(), protocol, port);
  }

  /**
   * Returns the bytes, which end with the number.
   *
   * @param datagram what the two fragments of a datagram share
   * @param first whether a fragment is the one with the ports
   */
  byte[] frame(int number, int datagram, boolean first) {
    boolean v4 = header.v4();
    int protocol = NUMBERS.getOrDefault(header.protocol(), 0);
    int extension = isFragment && !v4 ? 8 : 0;
    ByteBuffer packet =
        Frames.ip(
            extension > 0 ? 44 : protocol,
            header.from().address(v4),
            address(),
            extension + LENGTH);
    if (isFragment && v4) {
      packet.putShort(4, (short) datagram).putShort(6, (short) (first ? 1 << 13 : LENGTH / 8));
    } else if (isFragment) {
      packet
          .putShort((short) (protocol << 8))
          .putShort((short) (first ? 1 : LENGTH))
          .putInt(datagram);
    }
    if (first && header.port() > 0) {
      packet.putShort((short) (40_000 + number % 7)).putShort((short) header.port());
    }
    packet.putInt(packet.capacity() - 8, MAGIC).putInt(packet.capacity() - 4, number);
    int type = protocol == 0 ? 0x88b5 : v4 ? EthernetFrame.IPV4 : EthernetFrame.IPV6;
    return Frames.ethernet(mac(), header.from().mac(), header.from().tag(), type, packet.array());
  }

  private InetAddress address() {
    return switch (header.audience()) {
      case HOST -> header.to().orElseThrow().address(header.v4());
      case BROADCAST -> InetAddresses.forString("255.255.255.255");
      case MULTICAST -> InetAddresses.forString("239.1.1.1");
      case SERVICE -> InetAddresses.forString("10.0.0.100");
    };
  }

  private MacAddress mac() {
    return switch (header.audience()) {
      case HOST -> header.to().orElseThrow().mac();
      case BROADCAST -> MacAddress.BROADCAST;
      case MULTICAST -> MacAddress.parse("01:00:5e:01:01:01");
      case SERVICE -> BALANCER;
    };
  }

  /** Returns the number of a frame that {@link #frame} has made. */
  static Optional<Integer> numberOf(byte[] frame) {
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    return bytes.getInt(frame.length - 8) == MAGIC
        ? Optional.of(bytes.getInt(frame.length - 4))
        : Optional.empty();
  }

  void arrive(Station at, byte[] frame) {
    arrivals.add(new Arrival(at, EthernetHeader.vlan(frame)));
    if (EthernetHeader.dst(frame) == at.mac().value()) {
      addressed.add(at);
    }
  }

  /** Returns how often a station has got it with the tag that it expects. */
  long takenBy(Station station) {
    return arrivals.stream().filter(new Arrival(station, station.tag())::equals).count();
  }

  @Override
  public String toString() {
    return "%.3f s: %s%s passed switches %s and arrived as %s"
        .formatted(sentNanos / 1e9, isFragment ? "a fragment of " : "", header, switches, arrivals);
  }
}
