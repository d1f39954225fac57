package io.vantage.openflow.discovery;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Encodes and decodes probes. A probe is an LLDP data unit (IEEE 802.1AB, section 8.2). Its chassis
 * and port TLVs are only for people and other tools. Vantage reads the following organisationally
 * specific TLV, which is signed with the cluster's key (HMAC-SHA256). Thread-safe.
 *
 * <pre>
 * 127 | length | OUI 56:41:4e | subtype 1 | version 1 | cluster 8 | datapath 8 | port 4 |
 *     sent millis 8 | is timed 1 | previous departure 16 | reverse micros 8 |
 *     signature 16, over everything before it and the Ethernet type
 * </pre>
 */
final class ProbeCodec {
  private static final int KEY_BYTES = 32;
  private static final int CLUSTER_BYTES = 8;
  private static final int SIGNATURE_BYTES = 16;
  private static final int TIMING_BYTES = 3 * Long.BYTES;

  /** OUI, subtype and version. */
  private static final byte[] TLV_PREFIX = {0x56, 0x41, 0x4e, 1, 1};

  private static final int SIGNED_BYTES =
      TLV_PREFIX.length + CLUSTER_BYTES + 8 + 4 + 8 + 1 + TIMING_BYTES;
  private static final int TTL_SECONDS = 10;

  private static final int END = 0;
  private static final int CHASSIS = 1;
  private static final int PORT = 2;
  private static final int TTL = 3;
  private static final int SPECIFIC = 127;
  private static final byte LOCALLY_ASSIGNED = 7;

  private final HashFunction signatures;
  private final byte[] cluster;

  /**
   * Creates a codec.
   *
   * @param key a result of {@link #newKey}
   * @throws IllegalArgumentException if the key is invalid
   */
  ProbeCodec(String key) {
    byte[] bytes = HexFormat.of().parseHex(key);
    checkArgument(bytes.length == KEY_BYTES, "a discovery key has %s bytes", KEY_BYTES);
    signatures = Hashing.hmacSha256(bytes);
    cluster = Arrays.copyOf(Hashing.sha256().hashBytes(bytes).asBytes(), CLUSTER_BYTES);
  }

  /** Returns a new key in hexadecimal digits. {@code random} must be secure. */
  static String newKey(RandomGenerator random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /**
   * Returns the packet-out that sends a probe. It also returns a timed probe to the controller.
   *
   * @param address the MAC address of the port that sends the probe
   */
  PacketOut packetOut(Probe probe, MacAddress address, int port) {
    List<Action> output =
        probe.timing().isPresent()
            ? List.of(new Action.Output(port), new Action.Output(PortNumbers.CONTROLLER))
            : List.of(new Action.Output(port));
    return new PacketOut(
        PacketIn.NO_BUFFER, PortNumbers.CONTROLLER, output, encode(probe, address));
  }

  private byte[] encode(Probe probe, MacAddress port) {
    ByteBuffer out = ByteBuffer.allocate(176);
    out.put(probe.kind().destination(port).toBytes());
    out.put(probe.kind().source(port).toBytes());
    out.putShort((short) probe.kind().etherType);
    writeTextTlv(out, CHASSIS, "of:" + probe.from().dpid());
    writeTextTlv(out, PORT, PortNumbers.text(probe.from().port()));
    writeTlvHeader(out, TTL, 2);
    out.putShort((short) TTL_SECONDS);
    writeTlvHeader(out, SPECIFIC, SIGNED_BYTES + SIGNATURE_BYTES);
    int start = out.position();
    out.put(TLV_PREFIX).put(cluster);
    out.putLong(probe.from().dpid().value());
    out.putInt(probe.from().port());
    out.putLong(probe.sentMillis());
    writeTiming(out, probe.timing());
    out.put(sign(out.array(), start, probe.kind()));
    writeTlvHeader(out, END, 0);
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Decodes a link discovery frame. Returns empty if it is not a probe of this cluster. */
  Optional<Probe> decode(byte[] frame) {
    byte[] lldpPayload = Arrays.copyOfRange(frame, EthernetHeader.LENGTH, frame.length);
    // The text TLVs before ours cannot contain these bytes.
    int start = Bytes.indexOf(lldpPayload, TLV_PREFIX);
    int end = start + SIGNED_BYTES;
    if (start < 0 || lldpPayload.length < end + SIGNATURE_BYTES) {
      return Optional.empty();
    }
    Probe.Kind kind = kind(frame);
    byte[] received = Arrays.copyOfRange(lldpPayload, end, end + SIGNATURE_BYTES);
    if (!MessageDigest.isEqual(received, sign(lldpPayload, start, kind))) {
      return Optional.empty();
    }
    ByteBuffer in =
        ByteBuffer.wrap(lldpPayload).position(start + TLV_PREFIX.length + CLUSTER_BYTES);
    ConnectPoint from = new ConnectPoint(new DatapathId(in.getLong()), in.getInt());
    return Optional.of(new Probe(from, kind, in.getLong(), readTiming(in)));
  }

  private static void writeTiming(ByteBuffer out, Optional<Probe.Timing> timing) {
    if (timing.isEmpty()) {
      out.put(new byte[1 + TIMING_BYTES]);
      return;
    }
    Probe.Stamp departure = timing.get().previousDeparture();
    out.put((byte) 1).putLong(departure.sentMillis()).putLong(departure.micros());
    out.putLong(timing.get().reverseMicros());
  }

  private static Optional<Probe.Timing> readTiming(ByteBuffer in) {
    return in.get() == 0
        ? Optional.empty()
        : Optional.of(new Probe.Timing(new Probe.Stamp(in.getLong(), in.getLong()), in.getLong()));
  }

  private static Probe.Kind kind(byte[] frame) {
    if (EthernetHeader.type(frame) == Probe.Kind.BDDP.etherType) {
      return Probe.Kind.BDDP;
    }
    return EthernetHeader.isMulticast(EthernetHeader.dst(frame))
        ? Probe.Kind.LLDP
        : Probe.Kind.DIRECT;
  }

  private byte[] sign(byte[] frame, int start, Probe.Kind kind) {
    Hasher signature = signatures.newHasher().putBytes(frame, start, SIGNED_BYTES);
    signature.putByte((byte) (kind.etherType >> 8)).putByte((byte) kind.etherType);
    if (kind == Probe.Kind.DIRECT) {
      signature.putByte((byte) 1);
    }
    return Arrays.copyOf(signature.hash().asBytes(), SIGNATURE_BYTES);
  }

  private static void writeTextTlv(ByteBuffer out, int type, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    writeTlvHeader(out, type, 1 + bytes.length);
    out.put(LOCALLY_ASSIGNED).put(bytes);
  }

  private static void writeTlvHeader(ByteBuffer out, int type, int length) {
    out.putShort((short) ((type << 9) | length));
  }

  /** Returns whether a discovery frame looks like a probe of any Vantage cluster. */
  static boolean hasOurFormat(byte[] frame) {
    return kind(frame) == Probe.Kind.BDDP || Bytes.indexOf(frame, TLV_PREFIX) >= 0;
  }
}
