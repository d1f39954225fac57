package io.vantage.model.packet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TcpSegmentTest {
  private static final InetAddress FROM = InetAddresses.forString("10.0.0.1");
  private static final InetAddress TO = InetAddresses.forString("10.0.0.2");

  @Test
  void shouldReadWhatItWrites() {
    TcpSegment segment = new TcpSegment(40_000, 80, -2, 7, TcpSegment.SYN | TcpSegment.ACK);
    for (int vlan : new int[] {0, 5}) {
      byte[] bytes = Frames.tcp(new MacAddress(1), new MacAddress(2), vlan, FROM, TO, segment);

      assertThat(TcpSegment.parse(bytes, EthernetFrame.parse(bytes).orElseThrow()))
          .contains(segment);
    }
    assertThat(segment.hasFlags(TcpSegment.SYN)).isFalse();
    assertThat(segment.hasFlags(TcpSegment.SYN | TcpSegment.ACK)).isTrue();
  }

  @Test
  void shouldHaveTheChecksumsThatHostsDemand() {
    TcpSegment segment = new TcpSegment(65_535, 80, 0x0a000002, 0, TcpSegment.SYN);

    byte[] bytes = Frames.tcp(new MacAddress(1), new MacAddress(2), 0, FROM, TO, segment);

    // Worked out apart from this code, by RFC 1071.
    assertThat(HexFormat.of().formatHex(bytes, 14, 54))
        .isEqualTo(
            "4500002800000000400666ce0a0000010a000002"
                + "ffff00500a000002000000005002ffff918e0000");
  }
}
