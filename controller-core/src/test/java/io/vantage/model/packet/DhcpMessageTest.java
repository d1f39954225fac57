package io.vantage.model.packet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.DhcpMessage.Kind;
import io.vantage.model.packet.Frames.Endpoint;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DhcpMessageTest {
  private static final MacAddress CLIENT = MacAddress.parse("00:0b:82:01:fc:42");
  private static final InetAddress NONE = InetAddresses.forString("0.0.0.0");
  private static final InetAddress EVERYBODY = InetAddresses.forString("255.255.255.255");
  private static final int MESSAGE = 14 + 20 + 8;

  /** DISCOVER as a client sends it: wants 10.0.0.7, identifies itself, has three parameters. */
  private static final String DISCOVER =
      "ffffffffffff000b8201fc420800" // Ethernet
          + "4500012c00000000fa111785" // IPv4
          + "00000000ffffffff"
          + "004400430118591f" // UDP
          + "0101060000003d1d00008000" // fixed part
          + "0".repeat(32)
          + "000b8201fc42"
          + "0".repeat(2 * 202)
          + "63825363"
          + "350101"
          + "3d0701000b8201fc42"
          + "32040a000007"
          + "370401030600"
          + "00ff";

  private static byte[] discover() {
    byte[] frame = new byte[14 + 300];
    byte[] given = HexFormat.of().parseHex(DISCOVER);
    System.arraycopy(given, 0, frame, 0, given.length);
    return frame;
  }

  private static Optional<DhcpMessage> parsed(byte[] frame) {
    return EthernetFrame.parse(frame).flatMap(headers -> DhcpMessage.parse(frame, headers));
  }

  @Test
  void shouldReadWhatAClientSends() {
    DhcpMessage message = parsed(discover()).orElseThrow();

    assertThat(message.reply()).isFalse();
    assertThat(message.kind()).isEqualTo(Kind.DISCOVER);
    assertThat(message.transaction()).isEqualTo(0x3d1d);
    assertThat(message.broadcast()).isTrue();
    assertThat(message.hardware()).isEqualTo(CLIENT);
    assertThat(message.current()).isEqualTo(NONE);
    assertThat(message.address(DhcpMessage.REQUESTED_ADDRESS))
        .contains(InetAddresses.forString("10.0.0.7"));
    assertThat(message.address(DhcpMessage.SERVER)).isEmpty();
    assertThat(message.clientId()).isEqualTo("01000b8201fc42");
  }

  @Test
  void shouldReadWhatItWritesAlsoInAVlan() {
    DhcpMessage written =
        new DhcpMessage(
            true,
            -7,
            true,
            InetAddresses.forString("10.0.0.3"),
            InetAddresses.forString("10.0.0.4"),
            InetAddresses.forString("10.0.0.5"),
            CLIENT,
            new TreeMap<>(
                Map.of(
                    DhcpMessage.MESSAGE_TYPE,
                    new byte[] {5},
                    DhcpMessage.SERVER,
                    new byte[] {10, 0, 0, 1},
                    DhcpMessage.CLIENT_ID,
                    new byte[255])));
    byte[] frame = frame(written.toBytes(), 7);

    DhcpMessage read = parsed(frame).orElseThrow();

    assertThat(read).usingRecursiveComparison().ignoringFields("options").isEqualTo(written);
    assertThat(read.options()).containsOnlyKeys(written.options().keySet());
    assertThat(read.kind()).isEqualTo(Kind.ACK);
    assertThat(read.address(DhcpMessage.SERVER)).contains(InetAddresses.forString("10.0.0.1"));
    assertThat(read.clientId()).hasSize(510);
  }

  private static byte[] frame(byte[] payload, int vlan) {
    return Frames.udp(
        MacAddress.BROADCAST,
        CLIENT,
        vlan,
        new Endpoint(NONE, DhcpMessage.CLIENT_PORT),
        new Endpoint(EVERYBODY, DhcpMessage.SERVER_PORT),
        payload);
  }

  @Test
  void shouldSendDatagramsWithAValidHeader() {
    byte[] frame = frame(new byte[] {1, 2, 3}, 0);

    int sum = 0;
    for (int at = 14; at < 34; at += 2) {
      sum += HeaderReader.unsignedShort(frame, at);
    }
    assertThat((sum & 0xffff) + (sum >>> 16)).isEqualTo(0xffff);
    assertThat(HexFormat.of().formatHex(frame, 34, 45)).isEqualTo("00440043000b0000010203");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 03 neither a request nor a reply",
        "1 06 not Ethernet",
        "2 10 an address of another length",
        "236 62 no cookie, as in plain BOOTP",
        "241 ff an option that goes beyond the end"
      })
  void shouldRefuseAMalformedMessage(String change) {
    String[] words = change.split(" ", 3);
    byte[] frame = discover();
    frame[MESSAGE + Integer.parseInt(words[0])] = (byte) Integer.parseInt(words[1], 16);

    assertThat(parsed(frame)).as(words[2]).isEmpty();
  }

  @Test
  void shouldRefuseWhatIsCutOff() {
    byte[] whole = discover();
    for (int length = 0; length < whole.length; length++) {
      assertThat(parsed(Arrays.copyOf(whole, length))).as("%d bytes", length).isEmpty();
    }
  }

  @Test
  void shouldNotTakeAnOptionOfAnotherLengthForAnAddressOrAType() {
    byte[] frame = discover();
    frame[MESSAGE + 253] = 5; // of the requested address; it takes a byte of the next option then
    frame[MESSAGE + 242] = 99;

    assertThat(parsed(frame))
        .hasValueSatisfying(message -> {
          assertThat(message.address(DhcpMessage.REQUESTED_ADDRESS)).isEmpty();
          assertThat(message.kind()).isEqualTo(Kind.NONE);
        });
  }

  @Test
  void shouldNeverThrowOnRandomMessages() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (int round = 0; round < 20_000; round++) {
      byte[] frame = discover();
      for (int i = 0; i < 6; i++) {
        frame[14 + random.nextInt(frame.length - 14)] = (byte) random.nextInt();
      }
      String where = "seed %d, round %d".formatted(seed, round);
      parsed(frame)
          .ifPresent(message -> {
            assertThat(message.kind()).as(where).isNotNull();
            assertThat(message.clientId()).isNotEmpty();
            assertThat(message.toBytes()).hasSizeGreaterThanOrEqualTo(300);
          });
    }
  }
}
