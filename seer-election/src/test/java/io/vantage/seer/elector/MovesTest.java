package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static io.vantage.seer.elector.SeerCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.DefaultSettings;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.PlacementSettings;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InVirtualTime
class MovesTest {
  private static final int[][] NEAR = {{}, {4}, {4, 4}};
  private static final int[][] FAR = {{}, {60}, {60, 60}};

  @TempDir Path directory;

  @Test
  @Tag("slow")
  void shouldFailNoOperationDuringAHundredMoves() {
    try (SeerCluster cluster = restless(600, () -> {});
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(5))) {
      cluster.roundTrips(NEAR);

      await("a hundred moves").atMost(Duration.ofMinutes(3)).until(() -> cluster.moves() >= 100);

      await("the last answers").atMost(TIMEOUT).until(clients::finish);
      assertThat(clients.failures).isEmpty();
      assertThat(clients.acknowledged.get()).isGreaterThan(1_000);
      for (ReplicaId replica : cluster.ids()) {
        await("all operations at " + replica)
            .atMost(TIMEOUT)
            .until(() -> cluster.hostsAt(replica) == clients.acknowledged.get());
      }
    }
  }

  @Test
  void shouldHandOverWhenTheElectorDiesInTheMiddleOfAMove() throws InterruptedException {
    CountDownLatch moving = new CountDownLatch(10);
    try (SeerCluster cluster = restless(600, moving::countDown);
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(20))) {
      cluster.roundTrips(FAR);
      await().atMost(TIMEOUT).until(() -> cluster.moves() >= 2);
      assertThat(moving.await(30, TimeUnit.SECONDS)).isTrue();
      ReplicaId first = cluster.elector();

      cluster.kill(first);

      ReplicaId second = cluster.elector();
      assertThat(second).isNotEqualTo(first);
      int acknowledged = clients.acknowledged.get();
      await("operations go on")
          .atMost(TIMEOUT)
          .until(() -> clients.acknowledged.get() > acknowledged + 50);
      long moves = cluster.moves();
      await("moves go on").atMost(TIMEOUT).until(() -> cluster.moves() >= moves + 2);
      await("the last answers").atMost(TIMEOUT).until(clients::finish);
      assertThat(clients.failures).isEmpty();
      await("equal states")
          .atMost(TIMEOUT)
          .until(() -> cluster.running().stream().map(cluster::hostsAt).distinct().count() == 1);
      assertThat(cluster.hostsAt(second)).isGreaterThanOrEqualTo(clients.acknowledged.get());
    }
  }

  @Test
  void shouldKeepToTheBoundAcrossElectors() {
    int bound = 5;
    try (SeerCluster cluster = restless(bound, () -> {})) {
      cluster.roundTrips(NEAR);
      long termBefore = cluster.at(cluster.leader(P1)).cluster().partition(P1).leadership().term();
      await().atMost(TIMEOUT).until(() -> cluster.moves() >= 3);
      ReplicaId first = cluster.elector();
      ReplicaId second = cluster.ids().get((cluster.ids().indexOf(first) + 1) % 3);
      await("the track record to be told")
          .atMost(TIMEOUT)
          .until(() -> cluster.status(second).trackRecord().orElseThrow().moves() >= 3);
      cluster.lead(PartitionId.SYSTEM, second);

      await()
          .atMost(TIMEOUT)
          .until(() ->
              cluster.status(second).partitions().containsKey(P1)
                  && cluster
                      .status(second)
                      .partitions()
                      .get(P1)
                      .decision()
                      .reason()
                      .contains("limit of " + bound));
      long terms = cluster.at(second).cluster().partition(P1).leadership().term() - termBefore;
      assertThat(terms).isLessThanOrEqualTo(bound);
      assertThat(cluster.status(second).trackRecord().orElseThrow().moves())
          .isBetween(3L, (long) bound);
    }
  }

  @Test
  void shouldGoOnWithTheTrackRecordAfterATimeOff() {
    try (SeerCluster cluster = restless(600, () -> {})) {
      cluster.roundTrips(NEAR);
      await().atMost(TIMEOUT).until(() -> cluster.moves() >= 3);

      cluster.choose(SeerSettings.OFF);
      long moves = cluster.moves();
      assertThat(moves).isGreaterThanOrEqualTo(3);

      cluster.choose("restless");
      assertThat(cluster.status(cluster.elector()).trackRecord().orElseThrow().moves())
          .isGreaterThanOrEqualTo(moves);
    }
  }

  @Test
  void shouldListEveryChangeOfLeaderEvenFromTheTimeOfAnotherElector() {
    ReplicaId one = SeerCluster.id(1);
    ReplicaId two = SeerCluster.id(2);
    ReplicaId three = SeerCluster.id(3);
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("native"))) {
      cluster.lead(P1, one);
      cluster.lead(PartitionId.SYSTEM, one);
      await().atMost(TIMEOUT).until(() -> cluster.status(one).partitions().containsKey(P1));
      cluster.lead(PartitionId.SYSTEM, two);

      List.of(two, three, one).forEach(next -> cluster.lead(P1, next));

      cluster.lead(PartitionId.SYSTEM, one);
      await().atMost(TIMEOUT).until(() -> cluster.status(one).partitions().containsKey(P1));
      assertThat(cluster.status(one).partitions().get(P1).moves())
          .extracting(each -> (Decision.Move) each.decision())
          .extracting(Decision.Move::from, Decision.Move::to)
          .startsWith(tuple(three, one), tuple(two, three), tuple(one, two));
    }
  }

  private SeerCluster restless(int perMinute, Runnable whenItMoves) {
    SeerSettings settings =
        new SeerSettings(
            "restless",
            Duration.ofMillis(20),
            Duration.ofSeconds(2),
            new PlacementSettings(perMinute, 0, 2_000),
            DefaultSettings.VANTAGE);
    return new SeerCluster(
        3, directory, settings, Optional.of(name -> new RotatingStrategy(whenItMoves)));
  }
}
