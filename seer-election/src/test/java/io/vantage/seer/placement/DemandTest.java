package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.dpid;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Set;
import org.junit.jupiter.api.Test;

class DemandTest {
  private final TestCluster cluster = new TestCluster(3).rtts(10);
  private final ClusterMetrics metrics = new ClusterMetrics(cluster.replicas);

  @Test
  void shouldWeighSourcesAndSwitchesByTheirRates() {
    cluster.commandRates.get(replica(1)).put(P1, 30.0);
    cluster.packetInRates.get(replica(2)).put(dpid(1), 70.0);
    reach(1, 2.0);
    reach(2, 4.0);
    reach(3, 6.0);
    observe(0);

    Demand demand = demand(1);

    assertThat(demand.perSecond()).isCloseTo(100, within(0.2));
    assertThat(demand.sources()[0]).isCloseTo(0.3, within(0.01));
    assertThat(demand.switchMillis()).containsExactly(new double[] {1.4, 2.8, 4.2}, within(0.02));
  }

  @Test
  void shouldNotCountAgainstTheLeaderASwitchThatMayJustBeConnecting() {
    cluster.packetInRates.get(replica(2)).put(dpid(1), 100.0);
    reach(2, 4.0);
    observe(0);
    observe(4_900);

    assertThat(demand(1).switchMillis()).containsExactly(new double[] {4, 4, 14}, within(0.1));
    observe(5_000);
    assertThat(demand(1).switchMillis()).containsExactly(new double[] {14, 4, 14}, within(0.1));
  }

  @Test
  void shouldCountTheWayThroughTheNearestReplicaThatReachesASwitch() {
    cluster.packetInRates.get(replica(2)).put(dpid(1), 100.0);
    cluster.rtt(1, 3, 3);
    reach(2, 4.0);
    reach(3, 5.0);
    observe(0);
    observe(5_000);

    assertThat(demand(1).switchMillis()[0]).isCloseTo(3 + 5, within(0.1));
  }

  @Test
  void shouldGiveASwitchThatComesBackTimeAgain() {
    cluster.packetInRates.get(replica(2)).put(dpid(1), 100.0);
    reach(2, 4.0);
    observe(0);
    cluster.switchRtts.get(replica(2)).clear();
    observe(5_000);
    reach(2, 4.0);
    observe(6_000);

    assertThat(demand(1).switchMillis()[0]).isCloseTo(4, within(0.1));
  }

  @Test
  void shouldNotCountASwitchThatNobodyReaches() {
    cluster.packetInRates.get(replica(2)).put(dpid(1), 100.0);
    observe(0);

    assertThat(demand(1).switchMillis()).containsOnly(0);
  }

  private void reach(int replica, double rtt) {
    cluster.switchRtts.get(replica(replica)).put(dpid(1), rtt);
  }

  private void observe(double now) {
    cluster.observations(now).forEach(metrics::observe);
  }

  private Demand demand(int leader) {
    return Demand.measured(metrics, P1, Set.of(dpid(1)), leader - 1);
  }
}
