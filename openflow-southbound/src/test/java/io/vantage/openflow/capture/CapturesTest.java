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
}
