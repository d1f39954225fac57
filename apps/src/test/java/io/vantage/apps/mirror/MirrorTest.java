package io.vantage.apps.mirror;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Payload.Arp;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorTest {
  private static final int WEB = 80;
  private static final int NAMES = 53;

  private final Mirror mirror = new Mirror();
  private final Fabric fabric = new Fabric(mirror, new Forwarding());
  private FakeHost a;
  private FakeHost b;
  private FakeHost observer;

  @BeforeEach
  void startTwoHostsAndAnObserver() {
    fabric.addSwitch(1, 3);
    a = fabric.addHost(1, at(1, 1));
    b = fabric.addHost(2, at(1, 2));
    observer = fabric.addHost(3, at(1, 3));
    a.askFor(b);
    fabric.until("an answer", () -> a.heardArp(Arp.REPLY) == 1);
    fabric.rest();
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void configure(String... lines) {
    fabric.configure(mirror, new Mirror.Settings(List.of(lines)));
    fabric.until("the rules", () -> mirrorRules() == lines.length);
  }

  private long mirrorRules() {
    return fabric.rules(1).stream().filter(rule -> rule.table() == 2).count();
  }

  @Test
  void shouldApplyWhatAFormerLeaderHasNotApplied() {
    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r2")));
    fabric.configure(mirror, new Mirror.Settings(List.of("switch=1 port=1 to=3")));
    fabric.advance(Duration.ofSeconds(1));
    assertThat(mirrorRules()).isZero();

    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r1")));
    fabric.advance(Duration.ofMillis(1_100));

    assertThat(mirrorRules()).isEqualTo(1);
  }

  private void talk() {
    a.sendUdp(b, WEB);
    a.sendUdp(b, NAMES);
    b.sendUdp(a, WEB);
    fabric.rest();
  }

  @Test
  void shouldCopyWhatComesInByAPort() {
    configure("switch=1 port=1 to=3");
    talk();

    assertThat(b.heardUdp(a, WEB)).as("the packet itself").isEqualTo(1);
    assertThat(a.heardUdp(b, WEB)).isEqualTo(1);
    assertThat(observer.heardUdp(a, WEB)).isEqualTo(1);
    assertThat(observer.heardUdp(a, NAMES)).isEqualTo(1);
    assertThat(observer.heardUdp(b, WEB)).as("what goes out of the port").isZero();

    configure();
    talk();
    assertThat(b.heardUdp(a, WEB)).isEqualTo(2);
    assertThat(observer.heardUdp(a, WEB)).as("no more copies").isEqualTo(1);
  }

  @Test
  void shouldCopyWhatMatches() {
    configure("switch=0x1 dst=10.0.0.2 proto=udp dport=80 to=3", "switch=1 src=10.0.0.2 to=3");
    talk();

    assertThat(observer.heardUdp(a, WEB)).isEqualTo(1);
    assertThat(observer.heardUdp(a, NAMES)).isZero();
    assertThat(observer.heardUdp(b, WEB)).isEqualTo(1);
  }

  /** Its first packets go through the controller, past the tables of its switch. */
  @Test
  void shouldCopyEachPacketOfAHostOnceWhereverItIs() {
    fabric.addSwitch(2, 3);
    fabric.addSwitch(3, 3);
    fabric.addSwitch(4, 3);
    fabric.connect(at(2, 3), at(3, 2));
    fabric.connect(at(3, 3), at(4, 2));
    FakeHost analyser = fabric.addHost(5, at(2, 1));
    FakeHost peer = fabric.addHost(6, at(3, 1));
    FakeHost watched = fabric.addHost(7, at(2, 2));
    fabric.introduce(watched, peer);
    fabric.configure(mirror, new Mirror.Settings(List.of("switch=2 host=10.0.0.7 to=1")));

    for (int port : List.of(WEB, NAMES)) {
      fabric.advance(Duration.ofSeconds(15)); // the pair's rules time out
      for (int time = 0; time < 3; time++) {
        peer.sendUdp(watched, port);
        fabric.rest();
        watched.sendUdp(peer, port);
        fabric.rest();
      }
      assertThat(
              List.of(
                  analyser.heardUdp(peer, port),
                  analyser.heardUdp(watched, port),
                  watched.heardUdp(peer, port),
                  peer.heardUdp(watched, port)))
          .containsOnly(3L);
      fabric.move(watched, at(4, 1));
      watched.askFor(peer);
    }
    assertThat(analyser.received()).allMatch(frame -> EthernetHeader.vlan(frame) == 0);
  }

  @Test
  void shouldCopyNothingOnceItsPortHasALink() {
    configure("switch=1 port=1 to=3");
    fabric.addSwitch(2, 1);

    fabric.connect(at(1, 3), at(2, 1));

    fabric.until("the end of the copies", () -> mirrorRules() == 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "port=1 to=3               | mirrors[0]: 'port=1 to=3': switch is missing",
        "switch=1 port=1           | to is missing",
        "switch=1 to=3             | must have port or at least one of dport, dst, host",
        "switch=1 port=3 to=3      | : 'port=' and 'to=' must differ",
        "switch=one port=1 to=3    | 'one' is not a datapath id",
        "switch=1 port=0 to=3      | port must be a whole number from 1 to 65535, not 0",
        "copy switch=1 port=1 to=3 | 'copy' is not KEY=VALUE"
      })
  void shouldRefuseSettingsThatItCannotRead(String line, String reason) {
    assertThatThrownBy(() -> new Mirror.Settings(List.of(line)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
