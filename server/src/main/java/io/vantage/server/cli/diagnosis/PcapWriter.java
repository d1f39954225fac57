package io.vantage.server.cli.diagnosis;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.vantage.server.api.network.CaptureApi.MessageResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Writes OpenFlow messages in the pcap format (draft-ietf-opsawg-pcap), inside reconstructed IP and
 * TCP headers. The addresses are real, but the replica's port is always 6653, by which Wireshark
 * recognises OpenFlow. The checksums are 0, as with offloading.
 *
 * <p>Each packet is written at once, so the file is valid whenever the process ends. Not
 * thread-safe.
 */
final class PcapWriter {
  private static final int MAGIC = 0xa1b2c3d4;
  private static final int VERSION_2_4 = 0x0002_0004;
  private static final int LINK_TYPE_RAW_IP = 101;
  private static final int MAX_PACKET_BYTES = 65_535;
  private static final int MAX_PAYLOAD_BYTES = 65_000;
  private static final int OPENFLOW_PORT = 6653;
  private static final int HEADER_BYTES = 20;
  private static final byte TCP = 6;
  private static final byte TTL = 64;

  /** A header of five words, with the flags PSH and ACK. */
  private static final short TCP_FLAGS = 0x5018;

  private record Direction(InetSocketAddress from, InetSocketAddress to) {
    Direction reversed() {
      return new Direction(to, from);
    }
  }

  private final OutputStream out;
  private final Map<Direction, Integer> sequenceNumbers = new HashMap<>();

  PcapWriter(OutputStream out) throws IOException {
    this.out = out;
    out.write(
        ByteBuffer.allocate(24)
            .putInt(MAGIC)
            .putInt(VERSION_2_4)
            .putLong(0)
            .putInt(MAX_PACKET_BYTES)
            .putInt(LINK_TYPE_RAW_IP)
            .array());
    out.flush();
  }

  void write(MessageResponse message) throws IOException {
    HostAndPort sw = HostAndPort.fromString(message.switchEndpoint());
    Direction toReplica =
        new Direction(
            endpoint(sw.getHost(), sw.getPort()),
            endpoint(message.replicaAddress(), OPENFLOW_PORT));
    Direction direction = message.fromSwitch() ? toReplica : toReplica.reversed();
    byte[] data = HexFormat.of().parseHex(message.data());
    for (int start = 0; start < data.length; start += MAX_PAYLOAD_BYTES) {
      byte[] segment =
          tcpSegment(
              direction,
              Arrays.copyOfRange(data, start, Math.min(data.length, start + MAX_PAYLOAD_BYTES)));
      writePacket(message.time(), Bytes.concat(ipHeader(direction, segment.length), segment));
    }
  }

  /** Leaves out the scope of an IPv6 address, which names an interface of another machine. */
  private static InetSocketAddress endpoint(String address, int port) {
    return new InetSocketAddress(InetAddresses.forString(address.replaceFirst("%.*", "")), port);
  }

  private void writePacket(Instant time, byte[] packet) throws IOException {
    out.write(
        ByteBuffer.allocate(16 + packet.length)
            .putInt((int) time.getEpochSecond())
            .putInt(time.getNano() / 1000)
            .putInt(packet.length)
            .putInt(packet.length)
            .put(packet)
            .array());
    out.flush();
  }

  private byte[] tcpSegment(Direction direction, byte[] payload) {
    int sequence = sequenceNumbers.getOrDefault(direction, 1);
    sequenceNumbers.put(direction, sequence + payload.length);
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .putShort((short) direction.from.getPort())
        .putShort((short) direction.to.getPort())
        .putInt(sequence)
        .putInt(sequenceNumbers.getOrDefault(direction.reversed(), 1))
        .putShort(TCP_FLAGS)
        .putShort((short) MAX_PACKET_BYTES) // the window
        .putInt(0)
        .put(payload)
        .array();
  }

  /** See RFC 791, section 3.1, and RFC 8200, section 3. */
  private static byte[] ipHeader(Direction direction, int payloadBytes) {
    ByteBuffer header =
        direction.from.getAddress() instanceof Inet4Address
            ? ByteBuffer.allocate(HEADER_BYTES)
                .putInt(0x4500_0000 + HEADER_BYTES + payloadBytes)
                .putInt(0)
                .put(TTL)
                .put(TCP)
                .putShort((short) 0)
            : ByteBuffer.allocate(2 * HEADER_BYTES)
                .putInt(0x6000_0000)
                .putShort((short) payloadBytes)
                .put(TCP)
                .put(TTL);
    return header
        .put(direction.from.getAddress().getAddress())
        .put(direction.to.getAddress().getAddress())
        .array();
  }
}
