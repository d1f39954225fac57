package io.vantage.apps.comparison;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.IcmpBody;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.packet.TransportHeader.Icmp;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Makes up the frames with which hosts begin a conversation, and their answers. */
final class RandomTraffic {
  /**
   * A sender or a receiver.
   *
   * @param port the port of the tested switch behind which it is
   */
  record Station(int port, MacAddress mac, int vlan, InetAddress address) {
    boolean isV4() {
      return address instanceof Inet4Address;
    }
  }

  private final Random random;
  private final List<Station> senders;
  private final List<Station> receivers;

  /** The source port or identifier of the latest frame, which makes each connection unique. */
  private int number = 10_000;

  RandomTraffic(Random random, List<Station> senders, List<Station> receivers) {
    this.random = random;
    this.senders = senders;
    this.receivers = receivers;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  FrameAtPort next() {
    Station from = pick(senders);
    Station to = pick(receivers.stream().filter(each -> each.isV4() == from.isV4()).toList());
    MacAddress target = random.nextInt(8) == 0 ? MacAddress.BROADCAST : to.mac;
    int port = pick(List.of(22, 53, 80));
    number++;
    byte[] frame =
        switch (random.nextInt(from.isV4() ? 4 : 2)) {
          case 0 -> Frames.request(from.mac, from.address, to.address, from.vlan);
          case 1 ->
              Frames.icmp(
                  target,
                  from.mac,
                  from.vlan,
                  from.address,
                  to.address,
                  new Icmp(from.isV4() ? 8 : 128, 0),
                  Ints.toByteArray(number << 16));
          case 2 ->
              Frames.udp(
                  target,
                  from.mac,
                  from.vlan,
                  new Endpoint(from.address, number),
                  new Endpoint(to.address, port),
                  new byte[20]);
          default ->
              Frames.tcp(
                  target,
                  from.mac,
                  from.vlan,
                  from.address,
                  to.address,
                  new TcpSegment(number, port, 0, 0, TcpSegment.SYN));
        };
    return new FrameAtPort(from.port, frame);
  }

  /** Returns the reply to a frame that has left the switch, or sometimes an ICMP error. */
  Optional<FrameAtPort> answer(FrameAtPort delivered) {
    PacketFields packet = delivered.fields();
    EthernetFrame frame = EthernetFrame.parse(packet.frame()).orElseThrow();
    if (!packet.has(Field.IP_PROTO) || frame.dst().isMulticast()) {
      return Optional.empty();
    }
    boolean isV4 = packet.meets(MatchField.IPV4);
    InetAddress from = packet.get(isV4 ? Field.IP_DST : Field.IPV6_DST).address();
    InetAddress to = packet.get(isV4 ? Field.IP_SRC : Field.IPV6_SRC).address();
    MacAddress asker = frame.src();
    MacAddress answerer = frame.dst();
    Optional<IcmpBody> ping = IcmpBody.of(packet).filter(IcmpBody::isEchoRequest);
    byte[] answer;
    if (random.nextInt(4) == 0) {
      int start = frame.payloadOffset();
      byte[] quoted = Arrays.copyOfRange(packet.frame(), start, start + (isV4 ? 28 : 48));
      answer =
          Frames.icmp(
              asker,
              answerer,
              frame.vlan(),
              from,
              to,
              new Icmp(isV4 ? 3 : 1, 3),
              Bytes.concat(new byte[4], quoted));
    } else if (ping.isPresent()) {
      answer =
          Frames.icmp(
              asker,
              answerer,
              frame.vlan(),
              from,
              to,
              new Icmp(isV4 ? 0 : 129, 0),
              Ints.toByteArray(ping.get().identifier() << 16));
    } else if (packet.has(Field.UDP_SRC)) {
      answer =
          Frames.udp(
              asker,
              answerer,
              frame.vlan(),
              new Endpoint(from, (int) packet.low(Field.UDP_DST)),
              new Endpoint(to, (int) packet.low(Field.UDP_SRC)),
              new byte[20]);
    } else if (packet.has(Field.TCP_SRC)) {
      TcpSegment accept =
          new TcpSegment(
              (int) packet.low(Field.TCP_DST),
              (int) packet.low(Field.TCP_SRC),
              0,
              1,
              TcpSegment.SYN | TcpSegment.ACK);
      answer = Frames.tcp(asker, answerer, frame.vlan(), from, to, accept);
    } else {
      return Optional.empty();
    }
    return Optional.of(new FrameAtPort(delivered.port(), answer));
  }
}
