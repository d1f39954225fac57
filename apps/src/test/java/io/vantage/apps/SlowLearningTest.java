package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.reactive.Reactive;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkCommand;
import io.vantage.path.SpanningTree;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a busy machine, a new host becomes known while a frame for it is already being flooded. */
class SlowLearningTest {
  private static final int SWITCHES = 7;

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"forwarding", "reactive"})
  void shouldDeliverAFrameWhoseShortestPathLeadsBack(String app) {
    try (Fabric fabric = new Fabric(app.equals("reactive") ? new Reactive() : new Forwarding())) {
      List<FakeHost> hosts = ring(fabric);
      learn(fabric, hosts.get(4));

      fabric.inject(Fabric.at(3, 2), frame(hosts));
      fabric.rest();

      assertThat(hosts.get(4).heard("first")).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"forwarding", "reactive"})
  void shouldKeepAFrameFromAReplicaThatKnowsItsReceiverEarlier(String app) {
    try (Fabric fabric = new Fabric(app.equals("reactive") ? new Reactive() : new Forwarding())) {
      List<FakeHost> hosts = ring(fabric);

      fabric.inject(Fabric.at(5, 1), frame(hosts));
      fabric.advance(Duration.ofSeconds(1));
      learn(fabric, hosts.get(4));
      fabric.rest();

      assertThat(hosts.get(4).heard("first")).isEqualTo(1);
    }
  }

  /** The spanning tree leaves out the link between the switches 4 and 5. */
  private static List<FakeHost> ring(Fabric fabric) {
    List<FakeHost> hosts = fabric.ring(SWITCHES);
    fabric.advance(Duration.ofSeconds(2));
    assertThat(
            new SpanningTree(
                    fabric.network().view().topology(), Set.of(), SpanningTree.InUse.NOTHING)
                .ports)
        .doesNotContain(Fabric.at(4, 2));
    return hosts;
  }

  private static byte[] frame(List<FakeHost> hosts) {
    return Frames.ethernet(
        hosts.get(4).mac(),
        hosts.get(3).mac(),
        0,
        0x88b5,
        "first".getBytes(StandardCharsets.UTF_8));
  }

  private static void learn(Fabric fabric, FakeHost host) {
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(host.mac(), 0, Set.of(host.address()), host.location(), 1)));
  }
}
