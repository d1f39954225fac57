package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.packet.Payload.Arp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A network that is reported as converged delivers the very next packet. */
class ConvergenceTest {
  private final Fabric fabric = new Fabric(new Forwarding());
  private final List<FakeHost> hosts = fabric.ring(4);

  @AfterEach
  void close() {
    fabric.close();
  }

  @Test
  void shouldDeliverTheFirstBroadcastAfterTheTreeHasChanged() {
    converge();
    fabric.cut(at(1, 2), at(2, 1));
    converge();

    hosts.get(0).askFor(hosts.get(1));
    fabric.advance(Duration.ZERO);

    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldWaitForTheRulesOfANewHost() {
    converge();
    hosts.get(0).askFor(hosts.get(2));
    fabric.until("the host", () -> fabric.known(hosts.get(2)).isPresent());
    assertThat(fabric.pendingWork()).containsExactly("r1: app forwarding is changing its rules");

    converge();
    long misses = fabric.misses();
    hosts.get(0).sendText(hosts.get(2), "by rules");
    fabric.advance(Duration.ZERO);

    assertThat(hosts.get(2).heard("by rules")).isEqualTo(1);
    assertThat(fabric.misses()).isEqualTo(misses);
  }

  @Test
  void shouldNameASwitchThatDoesNotConfirmItsRules() {
    fabric.stall(2);
    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofMinutes(1));

    assertThat(fabric.pendingWork())
        .containsExactly("r1: switch 0000000000000002 has not confirmed all rules");
  }

  @Test
  void shouldNameAPortThatIsBeingProbed() {
    fabric.unsettle(at(3, Fabric.HOST_PORT));

    assertThat(fabric.pendingWork())
        .singleElement()
        .asString()
        .endsWith("is being probed for a link");
  }

  private void converge() {
    for (int step = 0; step < 1000 && !fabric.pendingWork().isEmpty(); step++) {
      fabric.advance(Duration.ofMillis(5));
    }
    assertThat(fabric.pendingWork()).isEmpty();
  }
}
