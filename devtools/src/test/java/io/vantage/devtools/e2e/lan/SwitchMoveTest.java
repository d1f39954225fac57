package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchMoveRequest;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.topology.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every switch is moved through all partitions, and then every replica is killed, on emulated
 * switches and three processes.
 */
@Tag("processes")
class SwitchMoveTest {
  private static final int SWITCHES = 4;

  /**
   * Of each client between two requests: a replica that comes back has to catch up with the others,
   * on a processor that it shares with them and with the clients.
   */
  private static final Duration PAUSE = Duration.ofMillis(25);

  @Test
  void shouldLoseNoUpdateWhileSwitchesMoveAndReplicasDieInTurnAndNoPacketBefore() throws Exception {
    ClusterProcesses cluster = SharedReplicas.with(List.of("forwarding"));
    try (EmulatedNetwork network =
        new EmulatedNetwork(Topologies.of("ring," + SWITCHES), cluster.controllers())) {
      cluster.awaitNetwork(network.size());
      assertThat(network.pingAll().unanswered()).isEmpty();
      List<DatapathId> switches = List.of(new DatapathId(1), new DatapathId(2), new DatapathId(3));
      try (CommandLoad load = new CommandLoad(cluster.clients(), switches, 4, PAUSE)) {
        LabNetwork.RunningPings running = network.startPings(Duration.ofMillis(20));
        for (int round = 1; round <= 3; round++) {
          for (int dpid = 1; dpid <= SWITCHES; dpid++) {
            move(cluster, dpid, PartitionId.data(1 + (dpid + round) % 3));
          }
        }
        LabNetwork.PingReport pings = running.stop();
        assertThat(pings.sent()).isPositive();
        assertThat(pings.lossPercent()).as("%s", pings).isZero();

        for (int victim = 0; victim < 3; victim++) {
          awaitProgress(load);
          cluster.kill(victim);
          awaitProgress(load);
          cluster.restart(victim);
        }
        load.close();

        assertThat(load.lost(TIMEOUT)).isEmpty();
        cluster.awaitNetwork(network.size());
        assertThat(network.pingAll().unanswered()).isEmpty();
      }
    }
  }

  private static void awaitProgress(CommandLoad load) {
    int before = load.acknowledgedCount();
    ClusterProcesses.await(
        "updates", TIMEOUT.multipliedBy(2), () -> load.acknowledgedCount() > before + 100);
  }

  /**
   * Moves a switch through one of the replicas, and waits until that replica shows the new master.
   */
  private static void move(ClusterProcesses cluster, int dpid, PartitionId partition) {
    int replica = dpid % 3;
    DatapathId id = new DatapathId(dpid);
    SwitchApi switches = cluster.api(replica, SwitchApi.class);
    switches.moveSwitch(id, new SwitchMoveRequest(partition, 15_000));
    ClusterProcesses.await(
        "the leader of " + partition + " to be the master of switch " + dpid,
        TIMEOUT,
        () -> {
          SwitchResponse seen = switches.getSwitch(id);
          Optional<ReplicaId> leader =
              cluster.api(replica, PartitionApi.class).getPartition(partition).leader();
          return seen.partition().equals(Optional.of(partition))
              && leader.isPresent()
              && seen.master().equals(leader);
        });
  }
}
