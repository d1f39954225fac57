package io.vantage.testbed.emulation;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.FlowRule;
import io.vantage.southbound.SwitchChannel;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import io.vantage.testbed.topology.Topologies;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EmulatedNetworkTest {

  private TestController controller;

  @BeforeEach
  void listen() throws Exception {
    controller = new TestController();
  }

  @AfterEach
  void hangUp() {
    controller.close();
  }

  /** Starts a network whose switches flood every packet. */
  private EmulatedNetwork flooding(String topology) throws Exception {
    EmulatedNetwork network = new EmulatedNetwork(Topologies.of(topology), controller.addresses());
    for (int i = 0; i < network.size().switches(); i++) {
      SwitchChannel channel = controller.next(SwitchChannel.class);
      TestController.install(
          channel, FlowRule.on(channel.dpid()).table(0).output(PortNumbers.FLOOD).build());
    }
    return network;
  }

  @Test
  void shouldPingThroughFloodingSwitches() throws Exception {
    try (EmulatedNetwork network = flooding("linear,3")) {
      PingReport report = network.pingAll();

      assertThat(report).isEqualTo(new PingReport(6, 6, List.of()));
      assertThat(network.stormDrops.sum()).isZero();
    }
  }

  @Test
  void shouldCountABroadcastStormInsteadOfHanging() throws Exception {
    try (EmulatedNetwork network = flooding("torus,3,3")) {
      EmulatedHost host = network.hosts().get(0);

      host.requestArp(host.address(), TIMEOUT);

      Awaitility.await().until(() -> network.stormDrops.sum() > 0);
    }
  }

  @Tag("slow")
  @Test
  void shouldRunAThousandSwitchesOnTwoThreads() throws Exception {
    // They wait for each other: none may ask whether the controller is still there.
    Duration idleTimeout = Duration.ofMinutes(5);
    try (EmulatedNetwork network =
        new EmulatedNetwork(
            Topologies.of("linear,1000"), idleTimeout, node -> controller.addresses())) {
      Set<Object> switches = new HashSet<>();
      for (int i = 0; i < 1_000; i++) {
        switches.add(controller.next(SwitchChannel.class).dpid());
      }

      assertThat(switches).hasSize(1_000);
      assertThat(network.size().switches()).isEqualTo(1_000);
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> thread.getName().startsWith("emulation"))
          .hasSizeLessThanOrEqualTo(2);
    }
  }
}
