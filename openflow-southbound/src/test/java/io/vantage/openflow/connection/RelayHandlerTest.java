package io.vantage.openflow.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.TestNetwork;
import io.vantage.openflow.protocol.MessageType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A relayed connection whose switch is silent or slow, in simulated time. */
class RelayHandlerTest {
  private final FakeCluster cluster =
      TestNetwork.replicas(2, 1, new VirtualTime()).get(0).cluster();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private boolean replaced;

  @BeforeEach
  void startRelay() {
    cluster.delay(Duration.ofMillis(1));
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new RelayHandler(
                channel,
                OpenFlowVersion.OF_1_3,
                new Relay(
                    cluster.messaging(),
                    Relay.FROM_SWITCH,
                    new ReplicaId("r2"),
                    new Relay.Id(new DatapathId(7), 1)),
                () -> replaced,
                roundTrip -> {},
                (handler, connected) -> {}));
  }

  @AfterEach
  void release() {
    channel.finishAndReleaseAll();
  }

  private void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runPendingTasks();
    }
  }

  private void answer(int type, int xid) {
    ByteBuf frame = Unpooled.buffer();
    MessageType.write(OpenFlowVersion.OF_1_3, type, xid, frame);
    channel.writeInbound(frame);
  }

  @Test
  void shouldCloseTheConnectionOfASilentSwitch() {
    pass(8);
    assertThat(channel.isActive()).isTrue();

    pass(4);

    assertThat(channel.isActive()).isFalse();
  }

  @Test
  void shouldKeepTheConnectionWhileTheSwitchReads() {
    for (int round = 0; round < 5; round++) {
      pass(8);
      channel.pipeline().fireChannelWritabilityChanged();
    }

    assertThat(channel.isActive()).isTrue();
  }

  @Test
  void shouldKeepTheConnectionWhileTheSwitchAnswersTheLeader() {
    for (int round = 0; round < 5; round++) {
      pass(8);
      answer(MessageType.BARRIER_REPLY, 5);
    }

    assertThat(channel.isActive()).isTrue();
  }

  @Test
  void shouldCloseAReplacedConnectionSoonUnlessItsSwitchAnswers() {
    replaced = true; // or a duplicate has connected
    for (int second = 0; second < 20; second++) {
      pass(1);
      answer(MessageType.ECHO_REPLY, -1);
    }
    assertThat(channel.isActive()).isTrue();

    pass(3);

    assertThat(channel.isActive()).isFalse();
  }
}
