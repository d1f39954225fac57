package io.vantage.openflow.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vantage.model.DatapathId;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapturesTest {
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final Captures.Filter QUIET = new Captures.Filter(Optional.of(SWITCH), false);
  private static final String HELLO = "0400000800000001";
  private static final String ECHO = "0402000800000002";

  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final Captures captures = new Captures(() -> now);
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new ChannelInboundHandlerAdapter()) {
        @Override
        protected SocketAddress localAddress0() {
          return new InetSocketAddress("127.0.0.1", 6653);
        }

        @Override
        protected SocketAddress remoteAddress0() {
          return new InetSocketAddress("127.0.0.1", 40_000);
        }
      };

  @BeforeEach
  void connect() {
    captures.register(channel.pipeline().firstContext());
    channel.attr(Captures.DPID).set(SWITCH);
  }

  private Optional<Long> start(Captures.Filter filter) {
    long position = captures.read(filter, Optional.empty()).next();
    channel.runPendingTasks();
    return Optional.of(position);
  }

  private void send(String hex) {
    channel.writeOutbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
  }

  @Test
  void shouldGiveEachReaderWhatItHasAskedFor() {
    Captures.Filter all = new Captures.Filter(Optional.empty(), true);
    Captures.Filter other = new Captures.Filter(Optional.of(new DatapathId(2)), true);
    Optional<Long> position = start(QUIET);
    start(all);
    start(other);

    send(HELLO + ECHO);

    assertThat(captures.read(QUIET, position).messages())
        .map(CapturedMessage::type)
        .containsExactly("HELLO");
    assertThat(captures.read(all, position).messages())
        .map(CapturedMessage::type)
        .containsExactly("HELLO", "ECHO_REQUEST");
    assertThat(captures.read(other, position).messages()).isEmpty();
  }

  @Test
  void shouldLeaveTheConnectionAloneWithoutAReader() {
    assertThat(channel.pipeline().get(Tap.class)).isNull();
    Optional<Long> position = start(QUIET);
    assertThat(channel.pipeline().get(Tap.class)).isNotNull();

    now = now.plusSeconds(11);
    send(ECHO);

    assertThat(channel.pipeline().get(Tap.class)).isNull();
    assertThat(captures.read(QUIET, position).gap().orElseThrow())
        .contains("messages may be missing");
  }

  @Test
  void shouldKnowWhichSwitchesAreConnected() {
    assertThat(captures.isConnected(SWITCH)).isTrue();
    assertThat(captures.isConnected(new DatapathId(9))).isFalse();

    channel.finishAndReleaseAll();

    assertThat(captures.isConnected(SWITCH)).isFalse();
  }

  @Test
  void shouldCountWhatASlowReaderMisses() {
    Optional<Long> position = start(QUIET);
    send(HELLO.repeat(100_000));

    Captures.Batch first = captures.read(QUIET, position);
    int received = 0;
    for (Captures.Batch batch = first;
        !batch.messages().isEmpty();
        batch = captures.read(QUIET, Optional.of(batch.next()))) {
      received += batch.messages().size();
    }

    assertThat(first.gap().orElseThrow()).contains("skipped " + (100_000 - received) + " messages");
  }

  @Test
  void shouldDescribeMessagesThatAreCutShort() {
    Optional<Long> position = start(QUIET);

    send("040a000800000000" + "040e000800000000");

    assertThat(captures.read(QUIET, position).messages())
        .map(CapturedMessage::details)
        .containsExactly("8 bytes, malformed", "8 bytes, malformed");
  }

  @Test
  void shouldHideTheProbesForHosts() {
    Optional<Long> position = start(QUIET);
    String packetOut = "010d001e00000000ffffffffffff0000";

    send(packetOut + "000000000001" + "02564e544748" + "88b5");
    send(packetOut + "02564e544748" + "000000000001" + "88b5");
    send(packetOut + "000000000001" + "000000000002" + "88b5");

    assertThat(captures.read(QUIET, position).messages()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          port 2 no_flood=1 | 010f0020 00000000 0002 000000000001 00000010 00000010 0000000000000000
          port 2 port_down=0 no_fwd=1 | 04100028 00000000 00000002 00000000 000000000001 0000 \
              00000020 00000021 0000000000000000
          DELETE group_id=all | 040f0010 00000000 0002 0000 fffffffc
          DELETE meter=all | 041d0010 00000000 0002 0000 ffffffff
          ADD group_id=1,type=select,bucket=weight:30,drop | 040f0020 00000000 0000 0100 00000001 \
              0010 001e ffffffff ffffffff 00000000
          DELETE table=all,priority=0,out_port=9 | 040e0038 00000000 0000000000000000 \
              0000000000000000 ff03 000000000000 ffffffff 00000009 ffffffff 00000000 0001000400000000
          """)
  void shouldDescribeTheCommandsOfOtherControllers(String expected, String hex) {
    Optional<Long> position = start(QUIET);

    send(hex.replace(" ", ""));

    assertThat(captures.read(QUIET, position).messages())
        .map(CapturedMessage::details)
        .containsExactly(expected);
  }
}
