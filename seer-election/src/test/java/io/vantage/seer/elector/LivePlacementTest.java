package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static io.vantage.seer.elector.SeerCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.seer.DefaultSettings;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Explanation;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@InVirtualTime
class LivePlacementTest {
  // Afterwards one replica is clearly the best: the search could not tell equals apart.
  private static final int[][] THREE_BEFORE = {{}, {80}, {80, 12}};
  private static final int[][] THREE_AFTER = {{}, {30}, {12, 90}};
  private static final int[][] FIVE_BEFORE = {
    {}, {20}, {20, 20}, {100, 100, 100}, {110, 110, 110, 60}
  };
  private static final int[][] FIVE_AFTER = {{}, {90}, {90, 100}, {60, 70, 70}, {90, 90, 90, 20}};

  @TempDir Path directory;

  static Stream<Object[]> steps() {
    return Stream.of(
        new Object[] {"three replicas", THREE_BEFORE, THREE_AFTER},
        new Object[] {"five replicas", FIVE_BEFORE, FIVE_AFTER});
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("steps")
  void shouldEndWhereAnExhaustiveSearchFindsTheBestLeader(
      String name, int[][] before, int[][] after) {
    try (SeerCluster cluster = cluster(before.length, SeerSettings.OFF);
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(50))) {
      cluster.roundTrips(after);
      Map<ReplicaId, Double> found = search(cluster, clients);
      Comparator<ReplicaId> byDelay = Comparator.comparing(found::get);
      ReplicaId best = cluster.ids().stream().min(byDelay).orElseThrow();
      ReplicaId worst = cluster.ids().stream().max(byDelay).orElseThrow();
      cluster.roundTrips(before);
      cluster.choose("vantage");
      cluster.lead(P1, worst);

      cluster.roundTrips(after);

      await(name + ": best by search " + found)
          .atMost(TIMEOUT)
          .until(() -> cluster.at(best).cluster().partition(P1).isUpToDateLeader());
      await("a settled opinion")
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            assertThat(cluster.leader(P1)).isEqualTo(best);
            assertThat(explanation(cluster).candidates())
                .extracting(Candidate::replica)
                .startsWith(best);
          });
      assertThat(clients.failures).isEmpty();
    }
  }

  /** Measured commit delay, mean over all clients, with each replica as leader. */
  private static Map<ReplicaId, Double> search(SeerCluster cluster, Clients clients) {
    Map<ReplicaId, Double> delays = new LinkedHashMap<>();
    for (ReplicaId candidate : cluster.ids()) {
      cluster.lead(P1, candidate);
      // What was held during the change of leader, and what it made wait, is no property of it.
      clients.forgetDelays();
      await("quiet with " + candidate).atMost(TIMEOUT).until(() -> clients.samples() >= 15);
      clients.forgetDelays();
      await("delays with " + candidate).atMost(TIMEOUT).until(() -> clients.samples() >= 30);
      delays.put(candidate, clients.delayMillis());
    }
    return delays;
  }

  @Test
  void shouldPredictWhatIsThenMeasured() {
    try (SeerCluster cluster = cluster(3, "vantage");
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(30))) {
      cluster.roundTrips(THREE_BEFORE);

      await("predictions near measurements")
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            Explanation explanation = explanation(cluster);
            assertThat(explanation.medianErrorPercent()).isLessThan(50);
            assertThat(explanation.predictedMillis())
                .isBetween(explanation.measuredMillis() / 2, explanation.measuredMillis() * 2);
          });
      assertThat(clients.failures).isEmpty();
    }
  }

  /** Without that, the successor would have every replica lead again, to learn what it is like. */
  @Test
  @Tag("slow")
  void shouldGoOnWithFittedModelsAfterAChangeOfElector() throws InterruptedException {
    ReplicaId second = SeerCluster.id(2);
    try (SeerCluster cluster = cluster(3, "seer-ols");
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(50))) {
      cluster.roundTrips(THREE_AFTER);
      cluster.lead(PartitionId.SYSTEM, SeerCluster.id(1));
      Thread.sleep(30_000);

      cluster.lead(PartitionId.SYSTEM, second);
      await().atMost(TIMEOUT).until(() -> cluster.status(second).partitions().containsKey(P1));

      assertThat(explanation(cluster).candidates()).allMatch(each -> !Double.isNaN(each.score()));
      assertThat(explanation(cluster).decision()).isNotInstanceOf(Decision.Explore.class);
      assertThat(clients.failures).isEmpty();
    }
  }

  @Test
  void shouldLeaveALeaderThatStallsAgainAndAgain() throws InterruptedException {
    try (SeerCluster cluster = cluster(3, "vantage");
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(50))) {
      cluster.roundTrips(new int[][] {{}, {10}, {10, 10}});
      Thread.sleep(5_000);
      long moves = cluster.moves();
      int[][] stalled = aroundTheLeader(cluster, 400);

      for (int i = 0; i < 8; i++) {
        cluster.roundTrips(stalled);
        Thread.sleep(100);
        cluster.roundTrips(new int[][] {{}, {10}, {10, 10}});
        Thread.sleep(1_500);
      }

      assertThat(cluster.moves()).isEqualTo(moves + 1);
      assertThat(clients.failures).isEmpty();
    }
  }

  /** It ends by itself; and only the leader could hand over. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("slow")
  void shouldNotMoveALeaderThatStallsOnce(int elector) throws InterruptedException {
    try (SeerCluster cluster = cluster(3, "vantage");
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(50))) {
      cluster.lead(PartitionId.SYSTEM, SeerCluster.id(elector));
      cluster.lead(P1, SeerCluster.id(1));
      cluster.roundTrips(new int[][] {{}, {10}, {10, 10}});
      Thread.sleep(20_000);
      long moves = cluster.moves();

      cluster.roundTrips(aroundTheLeader(cluster, 1_800));
      Thread.sleep(900);
      cluster.roundTrips(aroundTheLeader(cluster, 10));
      Thread.sleep(10_000);
      assertThat(cluster.moves()).as("%s", explanation(cluster)).isEqualTo(moves);
      assertThat(clients.failures).isEmpty();
    }
  }

  /** Returns round-trip times of 10 ms, but others to the leader of p1. */
  private static int[][] aroundTheLeader(SeerCluster cluster, int millis) {
    int leader = cluster.ids().indexOf(cluster.leader(P1));
    int[][] all = {{}, {10}, {10, 10}};
    for (int i = 0; i < 3; i++) {
      for (int j = 0; j < i; j++) {
        all[i][j] = i == leader || j == leader ? millis : 10;
      }
    }
    return all;
  }

  @Test
  void shouldDoNothingWhileOffAndBeginWhenTurnedOn() {
    try (SeerCluster cluster = cluster(3, SeerSettings.OFF);
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(30))) {
      cluster.lead(P1, SeerCluster.id(1));
      cluster.roundTrips(THREE_BEFORE);
      await().atMost(TIMEOUT).until(() -> clients.samples() >= 30);

      for (ReplicaId replica : cluster.ids()) {
        SeerStatus status = cluster.status(replica);
        assertThat(status.deciding()).isFalse();
        assertThat(status.observations()).isEmpty();
      }
      assertThat(cluster.moves()).isZero();

      cluster.choose("rtt-only");
      await().atMost(TIMEOUT).until(() -> !cluster.leader(P1).equals(SeerCluster.id(1)));
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.status(cluster.elector()).observations().size() == 3);
      assertThat(clients.failures).isEmpty();
    }
  }

  @Test
  void shouldLeaveALeaderThatAPersonChose() throws InterruptedException {
    ReplicaId far = SeerCluster.id(2);
    try (SeerCluster cluster = cluster(3, "vantage");
        Clients clients =
            new Clients(cluster, List.of(SeerCluster.id(1)), Duration.ofMillis(100))) {
      cluster.roundTrips(THREE_AFTER);
      cluster.lead(P1, far);
      long term = cluster.at(far).cluster().partition(P1).leadership().term();
      Instant byAWrongClock = Instant.now().minus(Duration.ofHours(1));
      cluster.submit(far, ManualTransfers.command(P1, term, byAWrongClock));

      Thread.sleep(50_000);
      assertThat(cluster.leader(P1)).isEqualTo(far);
      assertThat(explanation(cluster).decision().reason()).startsWith("moved here manually");

      cluster.submit(far, new NetworkCommand.SetConfiguration(ManualTransfers.key(P1), ""));
      await().atMost(TIMEOUT).until(() -> !cluster.leader(P1).equals(far));
      assertThat(clients.failures).isEmpty();
    }
  }

  @Test
  void shouldKeepItsStrategyWhenGivenOneThatDoesNotExist() {
    try (SeerCluster cluster = cluster(1, "native")) {
      ReplicaId only = SeerCluster.id(1);
      await().atMost(TIMEOUT).until(() -> cluster.status(only).deciding());
      cluster.submit(
          only, new NetworkCommand.SetConfiguration(SeerSettings.STRATEGY_KEY, "astrology"));
      double now = cluster.status(only).nowMillis();

      await().atMost(TIMEOUT).until(() -> explanation(cluster).atMillis() > now + 500);
      assertThat(cluster.status(only).strategy()).isEqualTo("native");
    }
  }

  private SeerCluster cluster(int size, String strategy) {
    return new SeerCluster(size, directory, DefaultSettings.of(strategy));
  }

  private static Explanation explanation(SeerCluster cluster) {
    return await("a decision")
        .atMost(TIMEOUT)
        .until(
            () -> cluster.status(cluster.elector()).partitions().get(P1), found -> found != null);
  }
}
