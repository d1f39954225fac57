package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.dpid;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.DefaultSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Five replicas at three sites, and six partitions that r1 leads in the beginning. */
class SiteSpreadTest {
  private static final List<Set<ReplicaId>> SITES =
      List.of(Set.of(replica(1), replica(2)), Set.of(replica(3), replica(4)), Set.of(replica(5)));

  private TestCluster cluster = new TestCluster(5).rtts(1);
  private final Map<PartitionId, ReplicaId> leaders = new TreeMap<>();
  private final Map<PartitionId, Set<DatapathId>> switches = new TreeMap<>();
  private int moves;
  private double now;

  SiteSpreadTest() {
    for (int p = 1; p <= 6; p++) {
      leaders.put(PartitionId.data(p), replica(1));
    }
  }

  @Test
  void shouldSpreadLeadersEvenlyAndLeaveThemThere() {
    run(new VantageSettings(1, 0.01, SITES, 2, Double.POSITIVE_INFINITY), 120);

    assertThat(ledBySite().values()).containsOnly(2L);
    assertThat(moves).isEqualTo(4);
  }

  @Test
  void shouldNotSpreadThemToWhereRequestsTakeTooLong() {
    for (int other = 1; other <= 4; other++) {
      cluster.rtt(other, 5, 40);
    }
    run(new VantageSettings(1, 0.01, SITES, 2, Double.POSITIVE_INFINITY), 120);

    assertThat(leaders).doesNotContainValue(replica(5));
    assertThat(ledBySite().values()).containsOnly(3L);
  }

  /**
   * Three partitions are bound to their leaders. The fourth would go to an emptier site, on to the
   * emptiest, and for its delay back again, if not for each leader more counted as much.
   */
  @Test
  void shouldNotHaveLeadersCircle() {
    cluster = new TestCluster(3).rtts(1);
    leaders.clear();
    double[][] millis = {{1, 500, 500}, {1, 500, 500}, {500, 1, 500}, {1, 5, 9}};
    for (int p = 1; p <= 4; p++) {
      leaders.put(PartitionId.data(p), replica(p == 3 ? 2 : 1));
      switches.put(PartitionId.data(p), Set.of(dpid(p)));
      for (int r = 1; r <= 3; r++) {
        cluster.switchRtts.get(replica(r)).put(dpid(p), millis[p - 1][r - 1]);
      }
      cluster.packetInRates.get(replica(1)).put(dpid(p), 100.0);
    }

    List<Set<ReplicaId>> sites = cluster.replicas.stream().map(Set::of).toList();
    run(new VantageSettings(1, 0.01, sites, 5, Double.POSITIVE_INFINITY), 240);

    assertThat(moves).isLessThanOrEqualTo(2);
  }

  @Test
  void shouldLeaveIdlePartitionsAloneWithoutSites() {
    run(DefaultSettings.VANTAGE, 120);

    assertThat(moves).isZero();
  }

  private Map<Set<ReplicaId>, Long> ledBySite() {
    return leaders.values().stream()
        .collect(
            Collectors.groupingBy(
                leader -> SITES.stream().filter(site -> site.contains(leader)).findFirst().get(),
                Collectors.counting()));
  }

  /** Whatever is decided is done at once. */
  private void run(VantageSettings settings, double seconds) {
    VantageStrategy strategy = new VantageStrategy(cluster.replicas, settings);
    Placement placement = new Placement(strategy, DefaultSettings.LIMITS);
    for (double end = now + seconds * 1_000; now < end; now += 100) {
      cluster.observations(now).forEach(placement::observe);
      TreeMap<PartitionId, Situation.Partition> led = new TreeMap<>();
      leaders.forEach((id, leader) ->
          led.put(
              id,
              new Situation.Partition(
                  Optional.of(leader), switches.getOrDefault(id, Set.of()), cluster.replicas)));
      for (Decision decision :
          placement.decide(new Situation(now, cluster.replicas, Set.of(), led))) {
        Placement.targetOf(decision)
            .ifPresent(to -> {
              leaders.put(decision.partition(), to);
              placement.moved(decision.partition(), to, now, 20);
              moves++;
            });
      }
    }
  }
}
