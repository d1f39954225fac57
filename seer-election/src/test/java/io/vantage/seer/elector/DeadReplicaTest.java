package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static io.vantage.seer.elector.SeerCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.DefaultSettings;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InVirtualTime
class DeadReplicaTest {
  private static final ReplicaId NEAR = SeerCluster.id(1);
  private static final ReplicaId FAR = SeerCluster.id(2);

  @TempDir Path directory;

  @Test
  void shouldNotClaimToSaveTheTimeThatADeadReplicaTakesToAnswer() throws InterruptedException {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of(SeerSettings.OFF));
        Clients clients = new Clients(cluster, List.of(NEAR), Duration.ofMillis(50))) {
      cluster.roundTrips(new int[][] {{}, {40}, {10, 40}});
      cluster.lead(PartitionId.SYSTEM, NEAR);
      cluster.lead(P1, FAR);
      cluster.choose("vantage");
      await().atMost(TIMEOUT).until(() -> cluster.moves() == 1);
      Thread.sleep(5_000);
      TrackRecord before = record(cluster);

      cluster.kill(FAR);
      Thread.sleep(15_000);

      TrackRecord after = record(cluster);
      assertThat(after.baselineMillis() - before.baselineMillis()).isLessThan(15 * 20 * 100);
    }
  }

  @Test
  @Tag("slow")
  void shouldGoOnPredictingWithoutADeadReplica() throws InterruptedException {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("seer-ols"));
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(50))) {
      cluster.roundTrips(new int[][] {{}, {40}, {10, 40}});
      cluster.lead(PartitionId.SYSTEM, NEAR);
      Thread.sleep(30_000);
      assertThat(judged(cluster).containsAll(List.of(NEAR, SeerCluster.id(3)))).isTrue();

      cluster.kill(FAR);
      Thread.sleep(30_000);

      assertThat(judged(cluster).containsAll(List.of(NEAR, SeerCluster.id(3)))).isTrue();
    }
  }

  private static List<ReplicaId> judged(SeerCluster cluster) {
    return cluster.status(NEAR).partitions().get(P1).candidates().stream()
        .filter(each -> !Double.isNaN(each.score()))
        .map(Candidate::replica)
        .toList();
  }

  private static TrackRecord record(SeerCluster cluster) {
    return cluster.status(NEAR).trackRecord().orElseThrow();
  }
}
