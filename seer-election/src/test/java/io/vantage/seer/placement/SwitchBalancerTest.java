package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.dpid;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.seer.DefaultSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Switch 2 belongs to a partition of r1, but is much nearer to r2, which leads another one. */
class SwitchBalancerTest {
  private static final PartitionId P2 = PartitionId.data(2);

  private final TestCluster cluster = new TestCluster(3).rtts(10);
  private final Strategy strategy = new VantageStrategy(cluster.replicas, DefaultSettings.VANTAGE);

  @BeforeEach
  void connectSwitches() {
    for (int replica = 1; replica <= 3; replica++) {
      for (int n = 1; n <= 2; n++) {
        cluster.switchRtts.get(replica(replica)).put(dpid(n), replica == n ? 1.0 : 11.0);
        cluster.packetInRates.get(replica(1)).put(dpid(n), 10.0);
      }
    }
  }

  @Test
  void shouldMoveASwitchOnlyAfterAnotherLeaderHasBeenBetterForLong() {
    assertThat(movesBetween(0, 15)).isEmpty();
    assertThat(movesBetween(15, 25))
        .isNotEmpty()
        .allMatch(move -> move.dpid().equals(dpid(2)) && move.to().equals(P2));
  }

  @Test
  void shouldMoveNoSwitchOnASaturatedMachine() {
    cluster.cpuPool = 1;
    cluster.replicas.forEach(replica -> cluster.cpu.put(replica, 0.99));

    assertThat(movesBetween(0, 60)).isEmpty();
  }

  private List<Reassignment> movesBetween(int fromSeconds, int toSeconds) {
    TreeMap<PartitionId, Situation.Partition> partitions = new TreeMap<>();
    partitions.put(
        P1,
        new Situation.Partition(
            Optional.of(replica(1)), Set.of(dpid(1), dpid(2)), cluster.replicas));
    partitions.put(
        P2, new Situation.Partition(Optional.of(replica(2)), Set.of(), cluster.replicas));
    List<Reassignment> moves = new ArrayList<>();
    for (int now = 1_000 * fromSeconds; now < 1_000 * toSeconds; now += 100) {
      cluster.observations(now).forEach(strategy::observe);
      Situation situation = new Situation(now, cluster.replicas, Set.of(), partitions);
      strategy.decide(situation);
      strategy.reassign(situation, dpid -> true).ifPresent(moves::add);
    }
    return moves;
  }
}
