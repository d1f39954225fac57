package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InVirtualTime
@Tag("slow")
class HostDiscoveryTest {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir private Path directory;
  private final Simulation simulation = Simulation.current().orElseThrow();

  /** After a restart, the first master holds the hosts' frames until link discovery has ended. */
  @Test
  void shouldLearnHostsThatSpeakOnceJustBeforeTheirSwitchGetsAnotherMaster() {
    RunHistory history = new RunHistory(simulation);
    Plan plan = Plan.of(1, Plan.Layer.CONTROLLER, List.of(5)).with(List.of()).quiet();
    World world = new World(simulation, plan, history, directory);
    SwitchRing ring = new SwitchRing(simulation, history);
    world.start(new World.Processes(Optional.empty(), ring::connect, ring::disconnect));
    simulation.sleep(Duration.ofSeconds(6));
    ring.hosts.sendTraffic();
    simulation.sleep(Duration.ofSeconds(1));
    world.cluster.ids().forEach(id -> world.kill(id, /* announced= */ true));
    world.cluster.ids().forEach(world::launch);
    while (world.cluster.leader(P1).isEmpty()) {
      simulation.sleep(Duration.ofMillis(10));
    }
    simulation.sleep(Duration.ofMillis(200));
    ReplicaId master = world.cluster.leader(P1).orElseThrow();
    SimulatedReplica next =
        world.cluster.running().stream().filter(it -> !it.id().equals(master)).findFirst().get();

    ring.hosts.join();
    simulation.sleep(Duration.ofMillis(100));
    next.call(0, it -> it.cluster().partition(P1).transfer(next.id(), Duration.ofSeconds(1)));
    simulation.sleep(Duration.ofSeconds(3));

    assertThat(ring.hosts.misplaced(next.controller().network().view())).isEmpty();
  }
}
