package io.vantage.apps.dhcp;

import com.google.common.net.InetAddresses;
import io.vantage.kit.FakeHost;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.DhcpMessage;
import io.vantage.model.packet.DhcpMessage.Kind;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What a host says to a DHCP server and hears of it. */
final class DhcpClient {
  static final InetAddress SERVER = InetAddresses.forString("10.0.9.1");

  private static final AtomicInteger TRANSACTIONS = new AtomicInteger();

  private final FakeHost host;

  DhcpClient(FakeHost host) {
    this.host = host;
  }

  FakeHost host() {
    return host;
  }

  /** Sends a message to everybody; returns its transaction. */
  int say(Kind kind, Map<Integer, Long> addresses) {
    return say(kind, Ipv4.of(0), MacAddress.BROADCAST, addresses);
  }

  /** Asks the server alone for more time with the address that this client has. */
  int renew(long address) {
    return renewAt(DhcpServer.MAC, address);
  }

  int renewAt(MacAddress server, long address) {
    return say(Kind.REQUEST, Ipv4.of(address), server, Map.of());
  }

  int release(long address) {
    return say(Kind.RELEASE, Ipv4.of(address), DhcpServer.MAC, Map.of());
  }

  private int say(Kind kind, InetAddress current, MacAddress to, Map<Integer, Long> addresses) {
    int transaction = TRANSACTIONS.incrementAndGet();
    SortedMap<Integer, byte[]> options = new TreeMap<>();
    options.put(DhcpMessage.MESSAGE_TYPE, new byte[] {(byte) kind.code()});
    addresses.forEach((code, address) -> options.put(code, Ipv4.bytes(address)));
    DhcpMessage message =
        new DhcpMessage(
            false, transaction, false, current, Ipv4.of(0), Ipv4.of(0), host.mac(), options);
    host.send(
        Frames.udp(
            to,
            host.mac(),
            0,
            new Endpoint(current, DhcpMessage.CLIENT_PORT),
            new Endpoint(
                to.equals(DhcpServer.MAC) ? SERVER : Ipv4.of(0xffff_ffffL),
                DhcpMessage.SERVER_PORT),
            message.toBytes()));
    return transaction;
  }

  /** The server's answers to a message. */
  List<DhcpMessage> answers(int transaction) {
    return host.received().stream()
        .flatMap(frame ->
            EthernetFrame.parse(frame)
                .flatMap(headers -> DhcpMessage.parse(frame, headers))
                .stream())
        .filter(message -> message.reply() && message.transaction() == transaction)
        .toList();
  }

  Optional<DhcpMessage> answer(int transaction) {
    return answers(transaction).stream().findFirst();
  }
}
