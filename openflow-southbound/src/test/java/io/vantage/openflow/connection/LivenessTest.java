package io.vantage.openflow.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LivenessTest extends ServerTest {
  private void waitForAnEcho(Duration timeout) throws Exception {
    restart(echoAfter(Duration.ofMillis(150), timeout));
  }

  @Test
  void shouldHangUpOnASwitchThatDoesNotAnswer() throws Exception {
    waitForAnEcho(Duration.ofMillis(300));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      assertThat(peer.read(2).body()).isEmpty();
      assertThat(peer.isClosedByServer()).isTrue();
      RecordingListener.Event end = listener.next();
      assertThat(end.what()).isEqualTo("disconnected");
      assertThat((String) end.detail()).contains("echo");
    }
  }

  @Test
  void shouldNotWaitForSilenceIfTheSwitchMayBeGone() throws Exception {
    restart(echoAfter(Duration.ofMinutes(1), Duration.ofMillis(300)));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      SwitchChannel channel = listener.connected();
      channel.eventLoop().execute(channel::expectAnswer);
      assertThat(listener.next().what()).isEqualTo("disconnected");
    }
  }

  @Test
  void shouldKeepASilentSwitchThatAnswers() throws Exception {
    waitForAnEcho(Duration.ofSeconds(30));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      for (int i = 0; i < 5; i++) {
        peer.send(4, 3, peer.read(2).xid(), "");
      }
      assertThat(listener.events).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void shouldGiveEveryEchoRequestItsWholeTimeout() throws Exception {
    waitForAnEcho(Duration.ofSeconds(2));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      int xid = peer.read(2).xid();
      long answered = System.nanoTime();
      peer.send(4, 3, xid, "");
      peer.read(2);
      assertThat(peer.isClosedByServer()).isTrue();
      assertThat(Duration.ofNanos(System.nanoTime() - answered))
          .as("idle time and timeout of the second request")
          .isGreaterThan(Duration.ofMillis(2140));
    }
  }

  /** One that reads nothing more gets no rules, whatever it sends. */
  @ParameterizedTest
  @ValueSource(ints = {10, 1, 3, 4})
  @Tag("slow")
  void shouldHangUpOnASwitchThatSendsMessagesButNoAnswers(int type) throws Exception {
    waitForAnEcho(Duration.ofMillis(300));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      String packet = RawSwitch.packetIn13("", "00".repeat(60));
      Thread packets =
          new Thread(() -> {
            try {
              while (true) {
                peer.send(4, type, 1, packet);
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
              }
            } catch (java.io.IOException closed) {
              Thread.currentThread().interrupt();
            }
          });
      packets.setDaemon(true);
      packets.start();
      assertThat(listener.next().what()).isEqualTo("disconnected");
    }
  }

  @Test
  void shouldHangUpOnASwitchThatSendsBytesButNoMessages() throws Exception {
    waitForAnEcho(Duration.ofMillis(300));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      peer.raw((byte) 4, (byte) 10, (byte) 0xff, (byte) 0xff);
      Thread trickle =
          new Thread(() -> {
            try {
              while (true) {
                peer.raw((byte) 0);
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
              }
            } catch (java.io.IOException closed) {
              Thread.currentThread().interrupt();
            }
          });
      trickle.setDaemon(true);
      trickle.start();
      assertThat(listener.next().what()).isEqualTo("disconnected");
    }
  }

  @Test
  void shouldAnswerEchoRequestsWithTheirData() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(4, 2, 5, "01");
      assertThat(peer.read(3).hex()).as("before the handshake").isEqualTo("01");
      peer.handshake13(1);
      listener.connected();
      peer.send(4, 2, 6, "010203");
      RawSwitch.Frame reply = peer.read(3);
      assertThat(reply.hex()).isEqualTo("010203");
      assertThat(reply.xid()).isEqualTo(6);
    }
  }
}
