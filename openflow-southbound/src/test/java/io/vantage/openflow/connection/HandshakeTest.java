package io.vantage.openflow.connection;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HandshakeTest extends ServerTest {
  @Test
  void shouldAnnounceASwitchOfVersion13OnItsEventLoop() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      assertThat(peer.read().hex()).as("bitmap of 1.0 and 1.3").isEqualTo("0001000800000012");
      peer.handshake13(0x2a);
      RecordingListener.Event event = listener.next();
      SwitchChannel channel = event.channel();
      assertThat(channel.dpid()).isEqualTo(new DatapathId(0x2a));
      assertThat(channel.version()).isEqualTo(OpenFlowVersion.OF_1_3);
      assertThat((List<?>) event.detail())
          .extracting(p -> ((Port) p).number())
          .isEqualTo(List.of(1));
      channel
          .eventLoop()
          .execute(() -> assertThat(Thread.currentThread()).isSameAs(event.thread()));
    }
    assertThat(listener.next().what()).isEqualTo("disconnected");
  }

  @Test
  void shouldAnnounceASwitchOfVersion10WithThePortsOfItsFeatures() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.handshake10(7);
      RecordingListener.Event event = listener.next();
      assertThat(event.channel().version()).isEqualTo(OpenFlowVersion.OF_1_0);
      Port port = (Port) ((List<?>) event.detail()).get(0);
      assertThat(port.speedKbps()).isEqualTo(1_000_000);
      assertThat(port.up()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, '', 1",
    "1, 00000000, 1",
    "4, '', 4",
    "6, '', 4",
    "7, '', 4",
    "6, 0001000800000002, 1",
    "6, 0001000800000052, 4",
    "6, 0001000800000060, 5",
    "5, 0001000800000030, 4",
    "5, 0007000400000000 00010008 00000010, 4"
  })
  void shouldChooseTheNewestCommonVersion(int version, String elements, int chosen)
      throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(version, 0, 1, elements);
      assertThat(peer.read(5).version()).isEqualTo(chosen);
    }
  }

  @ParameterizedTest
  @CsvSource({"2, ''", "3, ''", "6, 0001000800000040"})
  void shouldTellAPeerWithoutACommonVersionAndHangUp(int version, String elements)
      throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(version, 0, 9, elements);
      RawSwitch.Frame error = peer.read(1);
      assertThat(error.hex()).isEqualTo("00000000");
      assertThat(peer.isClosedByServer()).isTrue();
    }
  }

  @Test
  void shouldPassEarlyPacketsOnceTheHandshakeIsComplete() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(4, 10, 5, RawSwitch.packetIn13("", "00".repeat(60)));
      String early = RawSwitch.packetIn13("", "11".repeat(60));
      peer.handshake13(1, () -> peer.send(4, 10, 5, early));
      listener.connected();
      peer.send(4, 10, 6, RawSwitch.packetIn13("", "22".repeat(60)));
      awaitPackets(2);
      assertThat(listener.packets)
          .extracting(packet -> packet.data()[0])
          .containsExactly((byte) 0x11, (byte) 0x22);
    }
  }

  @Test
  void shouldKeepFewLargePacketsDuringTheHandshake() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      String large = RawSwitch.packetIn13("", "11".repeat(60_000));
      peer.handshake13(
          1,
          () -> {
            for (int i = 0; i < 20; i++) {
              peer.send(4, 10, 5, large);
            }
          });
      listener.connected();
      peer.send(4, 10, 6, RawSwitch.packetIn13("", "22".repeat(60)));
      org.awaitility.Awaitility.await()
          .until(() -> listener.packets.stream().anyMatch(packet -> packet.data()[0] == 0x22));
      assertThat(listener.packets).hasSizeBetween(2, 6);
    }
  }

  @Test
  void shouldSeePortChangesThatHappenDuringTheHandshake() throws Exception {
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(1, 0, 1, "");
      peer.send(
          1, 6, peer.read(5).xid(), RawSwitch.featuresBody(7) + RawSwitch.port10(1, "p1", 0, 0));
      RawSwitch.Frame description = peer.read(16);
      peer.send(1, 12, 0, "00 00000000000000" + RawSwitch.port10(2, "p2", 0, 1));
      peer.send(1, 17, description.xid(), "0000 0000" + "00".repeat(1056));
      assertThat((List<?>) listener.next().detail())
          .extracting(p -> ((Port) p).number() + " " + ((Port) p).up())
          .isEqualTo(List.of("1 true", "2 false"));
    }
  }

  @Test
  void shouldCutOffAHalfOpenConnectionAtTheDeadline() throws Exception {
    restart(handshakeWithin(Duration.ofMillis(200)));
    try (RawSwitch silent = new RawSwitch(address());
        RawSwitch stuck = new RawSwitch(address())) {
      stuck.send(4, 0, 1, "");
      assertThat(silent.isClosedByServer()).isTrue();
      assertThat(stuck.isClosedByServer()).isTrue();
    }
  }

  @Test
  void shouldDoWithoutADescriptionThatNeverComes() throws Exception {
    restart(handshakeWithin(Duration.ofSeconds(2)));
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(4, 1, 0, "0001 0006");
      peer.send(4, 0, 1, "");
      peer.send(4, 6, peer.read(5).xid(), RawSwitch.featuresBody(1));
      peer.read(18);
      peer.read(18); // the repeated request
      peer.send(4, 19, peer.read(18).xid(), "000d 0000 00000000" + RawSwitch.port13(1, "p", 0, 0));

      assertThat((List<?>) listener.next().detail()).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldAskAgainForLatePortsAndNeverAnnounceASwitchWithoutThem(boolean answers)
      throws Exception {
    restart(handshakeWithin(Duration.ofSeconds(1)));
    try (RawSwitch peer = new RawSwitch(address())) {
      peer.send(4, 0, 1, "");
      peer.send(4, 6, peer.read(5).xid(), RawSwitch.featuresBody(1));
      peer.read(18); // the description, twice
      peer.read(18);
      int first = peer.read(18).xid();
      peer.read(18);

      if (answers) {
        peer.send(4, 19, first, "000d 0000 00000000" + RawSwitch.port13(1, "p", 0, 0));
        assertThat((List<?>) listener.next().detail()).hasSize(1);
      } else {
        assertThat(peer.isClosedByServer()).isTrue();
        assertThat(listener.events).isEmpty();
      }
    }
  }

  @Test
  void shouldLetARefusedSwitchWaitWithoutStandingInTheWayOfAnother() throws Exception {
    try (RawSwitch refused = new RawSwitch(address()).handshake13(1)) {
      SwitchChannel channel = listener.connected();
      channel.eventLoop().execute(() -> channel.refuse("a twin", Duration.ofMinutes(1)));
      assertThat(listener.next().detail()).isEqualTo("a twin");

      try (RawSwitch other = new RawSwitch(address()).handshake13(1)) {
        assertThat(listener.connected().address()).endsWith(":" + other.socket.getLocalPort());
        refused.send(4, 2, 7, "");
        assertThat(refused.read(3).xid()).isEqualTo(7);
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldKeepAConnectionWhoseHandshakeWasInTime() throws Exception {
    restart(handshakeWithin(Duration.ofSeconds(2)));
    try (RawSwitch peer = new RawSwitch(address()).handshake13(1)) {
      SwitchChannel channel = listener.connected();
      org.awaitility.Awaitility.await().pollDelay(Duration.ofMillis(2500)).until(() -> true);
      channel.send(io.vantage.southbound.SwitchMessage.DeleteByCookie.ALL);
      assertThat(peer.read(14).version()).isEqualTo(4);
    }
  }

  @Test
  @Tag("slow")
  void shouldReplaceAnOlderConnectionOfTheSameSwitchAfterItsEnd() throws Exception {
    try (RawSwitch older = new RawSwitch(address()).handshake13(1)) {
      SwitchChannel first = listener.connected();
      try (RawSwitch newer = new RawSwitch(address()).handshake13(1)) {
        RecordingListener.Event end = listener.next();
        assertThat(end.what()).isEqualTo("disconnected");
        assertThat(end.channel()).isSameAs(first);
        assertThat((String) end.detail()).contains("newer connection");
        assertThat(listener.connected()).isNotSameAs(first);
        assertThat(older.isClosedByServer()).isTrue();
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldSendAtOnceToASwitchThatHasReplacedItsOlderConnection() throws Exception {
    try (RawSwitch older = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      RawSwitch newer = new RawSwitch(address());
      String early = RawSwitch.packetIn13("", "11".repeat(60));
      try (newer) {
        newer.handshake13(1, () -> newer.send(4, 10, 5, early));
        listener.next();
        SwitchChannel channel = listener.connected();
        awaitPackets(1);
        channel.eventLoop().execute(() -> channel.send(SwitchMessage.DeleteByCookie.ALL));
        newer.socket.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(newer.read(14).version()).isEqualTo(4);
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldKeepAConnectionWhoseSuccessorEndsBeforeItTakesOver() throws Exception {
    try (RawSwitch older = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      new RawSwitch(address()).handshake13(1).close();
      assertThat(older.read(2).type()).as("asked whether it is still there").isEqualTo(2);
      assertThat(listener.events.poll(4, TimeUnit.SECONDS)).isNull();
    }
  }

  @Test
  @Tag("slow")
  void shouldKeepASwitchThatAnswersWhenADuplicateConnects() throws Exception {
    try (RawSwitch older = new RawSwitch(address()).handshake13(1)) {
      listener.connected();
      try (RawSwitch duplicate = new RawSwitch(address()).handshake13(1)) {
        older.send(4, 3, older.read(2).xid(), "");
        assertThat(listener.events.poll(3, TimeUnit.SECONDS)).isNull();

        older.close();
        assertThat(listener.next().what()).isEqualTo("disconnected");
        listener.connected();
      }
    }
  }
}
