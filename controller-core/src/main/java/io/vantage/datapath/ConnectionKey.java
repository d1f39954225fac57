package io.vantage.datapath;

import io.vantage.model.IpPrefix;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.IcmpBody;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Field;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies one direction of a connection.
 *
 * <p>The identifier of a ping counts as the port of the host that sends the requests. Protocols
 * other than TCP, UDP and ICMP have no ports.
 */
record ConnectionKey(int zone, int protocol, Endpoint source, Endpoint destination) {
  private static final List<Field> SOURCE_PORTS = List.of(Field.TCP_SRC, Field.UDP_SRC);
  private static final List<Field> DESTINATION_PORTS = List.of(Field.TCP_DST, Field.UDP_DST);

  /** Returns the key of a packet, or empty if it is not IP, or is ICMP other than a ping. */
  static Optional<ConnectionKey> of(int zone, PacketFields packet) {
    Optional<IcmpBody> icmp = IcmpBody.of(packet);
    Optional<IcmpBody> request = icmp.filter(IcmpBody::isEchoRequest);
    Optional<IcmpBody> reply = icmp.filter(IcmpBody::isEchoReply);
    if (!packet.has(Field.IP_PROTO) || (icmp.isPresent() && request.or(() -> reply).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new ConnectionKey(
            zone,
            (int) packet.low(Field.IP_PROTO),
            new Endpoint(
                address(packet, Field.IP_SRC, Field.IPV6_SRC),
                request.map(IcmpBody::identifier).orElse(port(packet, SOURCE_PORTS))),
            new Endpoint(
                address(packet, Field.IP_DST, Field.IPV6_DST),
                reply.map(IcmpBody::identifier).orElse(port(packet, DESTINATION_PORTS)))));
  }

  private static InetAddress address(PacketFields packet, Field v4, Field v6) {
    return packet.get(packet.has(v4) ? v4 : v6).address();
  }

  private static int port(PacketFields packet, List<Field> fields) {
    return fields.stream().filter(packet::has).mapToInt(field -> (int) packet.low(field)).sum();
  }

  ConnectionKey reversed() {
    return new ConnectionKey(zone, protocol, destination, source);
  }

  /** Returns a packet of this protocol with the addresses and ports of this key. */
  PacketFields writeTo(PacketFields packet) {
    PacketFields result =
        packet
            .with(Field.IP_SRC.is(IpPrefix.of(source.address())))
            .with(Field.IP_DST.is(IpPrefix.of(destination.address())));
    for (Field field : Stream.concat(SOURCE_PORTS.stream(), DESTINATION_PORTS.stream()).toList()) {
      result = result.with(field.is((SOURCE_PORTS.contains(field) ? source : destination).port()));
    }
    return IcmpBody.of(result)
        .map(echo -> echo.withIdentifier((echo.isEchoRequest() ? source : destination).port()))
        .orElse(result);
  }
}
