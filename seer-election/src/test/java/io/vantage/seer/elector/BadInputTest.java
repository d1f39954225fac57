package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static io.vantage.seer.elector.SeerCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.model.DatapathId;
import io.vantage.seer.DefaultSettings;
import io.vantage.seer.measurement.Agent;
import io.vantage.seer.measurement.Telemetry;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@InVirtualTime
@Tag("slow")
class BadInputTest {
  private static final int[][] DELAYS = {{}, {6}, {10, 14}};
  private static final double[] WRONG = {
    Double.NaN, -1, 1e30, Double.POSITIVE_INFINITY, 0, 5_000, Float.MIN_VALUE
  };

  /** Requests under way: few enough that decisions are made all along. */
  private static final int AT_A_TIME = 4;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"rtt-only", "vantage"})
  void shouldNeitherFailNorFlapOnWrongMeasurements(String strategy) {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of(strategy));
        Clients clients = new Clients(cluster, cluster.ids(), Duration.ofMillis(20))) {
      cluster.roundTrips(DELAYS);
      ReplicaId elector = cluster.elector();
      ReplicaId liar = cluster.ids().stream().filter(id -> !id.equals(elector)).findFirst().get();
      long termBefore = cluster.at(elector).cluster().partition(P1).leadership().term();
      cluster.at(liar).seer().close();
      Random random = new Random(7);

      Deque<CompletableFuture<?>> underWay = new ArrayDeque<>();
      for (int i = 0; i < 1_000; i++) {
        if (i % 5 == 0) {
          assertThatThrownBy(send(cluster, liar, elector, garbage(random))::join)
              .isInstanceOf(CompletionException.class);
        } else {
          underWay.add(send(cluster, liar, elector, wrong(cluster, random)));
        }
        if (underWay.size() == AT_A_TIME) {
          underWay.remove().join();
        }
      }
      underWay.forEach(CompletableFuture::join);

      awaitDecision(cluster, elector);
      assertThat(cluster.status(elector).counters().failures())
          .as(cluster.status(elector).counters().newestFailure())
          .isZero();
      await("operations go on").atMost(TIMEOUT).until(() -> clients.samples() > 20);
      assertThat(clients.failures).isEmpty();
      long terms = cluster.at(elector).cluster().partition(P1).leadership().term() - termBefore;
      assertThat(terms).isLessThanOrEqualTo(DefaultSettings.LIMITS.transfersPerMinute());
    }
  }

  /** Gives the elector its office back first, should a stall have cost it that. */
  private static void awaitDecision(SeerCluster cluster, ReplicaId elector) {
    cluster.lead(PartitionId.SYSTEM, elector);
    await("a decision after all that")
        .atMost(TIMEOUT)
        .untilAsserted(() -> decidedLately(cluster, elector));
  }

  private static void decidedLately(SeerCluster cluster, ReplicaId elector) {
    SeerStatus status = cluster.status(elector);
    assertThat(status.deciding()).isTrue();
    assertThat(status.partitions()).as(status.toString()).containsKey(P1);
    assertThat(status.nowMillis() - status.partitions().get(P1).atMillis())
        .as(status.toString())
        .isLessThan(3_000);
  }

  private static byte[] garbage(Random random) {
    byte[] bytes = new byte[random.nextInt(200)];
    random.nextBytes(bytes);
    if (bytes.length > 2 && random.nextBoolean()) {
      bytes[0] = 1;
      bytes[1] = 12; // telemetry
    }
    return bytes;
  }

  private static byte[] wrong(SeerCluster cluster, Random random) {
    List<ReplicaId> ids = cluster.ids();
    return Agent.TELEMETRY
        .requestFormat()
        .encode(
            new Telemetry(
                new Load(value(random), value(random), value(random)),
                new Waits(Map.of(ids.get(0), value(random)), value(random), value(random)),
                Map.of(ids.get(0), value(random), new ReplicaId("nobody"), value(random)),
                Map.of(P1, value(random), new PartitionId("p99"), value(random)),
                Map.of(P1, value(random)),
                List.of(
                    new SwitchReading(new DatapathId(1), value(random), value(random)),
                    new SwitchReading(new DatapathId(random.nextInt(50)), value(random), 0)),
                List.of(
                    new CommitReport(P1, ids.get(random.nextInt(3)), value(random), value(random)),
                    new CommitReport(P1, new ReplicaId("nobody"), 1, value(random)),
                    new CommitReport(new PartitionId("p99"), ids.get(0), 1, 5))));
  }

  private static double value(Random random) {
    return WRONG[random.nextInt(WRONG.length)];
  }

  private static CompletableFuture<?> send(
      SeerCluster cluster, ReplicaId from, ReplicaId to, byte[] message) {
    return cluster
        .at(from)
        .cluster()
        .messaging()
        .request(to, Agent.TELEMETRY.subject(), message, Duration.ofSeconds(10))
        .orTimeout(10, TimeUnit.SECONDS);
  }

  @Test
  void shouldNotMoveToAReplicaThatHasGoneSilent() {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("vantage"));
        Clients clients =
            new Clients(
                cluster,
                List.of(SeerCluster.id(1), SeerCluster.id(2), SeerCluster.id(3)),
                Duration.ofMillis(20))) {
      ReplicaId elector = cluster.elector();
      ReplicaId silent = cluster.ids().stream().filter(id -> !id.equals(elector)).findFirst().get();
      ReplicaId other =
          cluster.ids().stream()
              .filter(id -> !id.equals(elector) && !id.equals(silent))
              .findFirst()
              .get();
      cluster.roundTrips(new int[][] {{}, {10}, {10, 10}});
      cluster.at(silent).seer().close();
      await().atMost(TIMEOUT).until(() -> cluster.status(elector).silent().contains(silent));
      cluster.lead(P1, other);

      await("measurements by the others").atMost(TIMEOUT).until(() -> clients.samples() > 100);
      awaitDecision(cluster, elector);

      assertThat(cluster.leader(P1)).isNotEqualTo(silent);
      assertThat(cluster.status(elector).counters().failures()).isZero();
      assertThat(clients.failures).isEmpty();
    }
  }

  @Test
  void shouldCallNoReplicaSilentBeforeItCouldReportToANewElector() {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("vantage"))) {
      ReplicaId first = cluster.elector();
      ReplicaId second = cluster.ids().stream().filter(id -> !id.equals(first)).findFirst().get();

      for (ReplicaId next : List.of(second, first)) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(10));
        cluster.lead(PartitionId.SYSTEM, next);
        await()
            .pollInterval(Duration.ofMillis(1))
            .atMost(TIMEOUT)
            .until(() -> cluster.status(next).deciding());

        assertThat(cluster.status(next).silent()).isEmpty();
      }
    }
  }

  @Test
  void shouldRefuseOrdersOfAnElectorThatIsNone() {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("native"))) {
      ReplicaId elector = cluster.elector();
      cluster.lead(P1, elector);
      ReplicaId usurper =
          cluster.ids().stream().filter(id -> !id.equals(elector)).findFirst().get();
      ClusterMessaging messaging = cluster.at(usurper).cluster().messaging();
      Leadership office = cluster.at(elector).cluster().partition(PartitionId.SYSTEM).leadership();

      TransferOutcome late = request(messaging, elector, office.term() - 1, usurper);
      TransferOutcome never = request(messaging, elector, office.term(), usurper);

      assertThat(late)
          .hasFieldOrPropertyWithValue("reason", TransferOutcome.Reason.REQUEST_REFUSED);
      assertThat(late).asString().contains("but the current term is");
      assertThat(never)
          .hasFieldOrPropertyWithValue("reason", TransferOutcome.Reason.REQUEST_REFUSED);
      assertThat(never).asString().contains("is not the elector");
      assertThat(cluster.status(elector).counters().refusedRequests()).isEqualTo(2);
      assertThatThrownBy(() ->
              messaging
                  .request(elector, "seer/transfer", new byte[] {99}, Duration.ofSeconds(5))
                  .join())
          .isNotNull();
      assertThat(cluster.leader(P1)).isEqualTo(elector);
    }
  }

  @Test
  void shouldRefuseTheFormerElectorOnceItHasSeenAnOrderOfALaterOne() {
    try (SeerCluster cluster = new SeerCluster(3, directory, DefaultSettings.of("native"))) {
      ReplicaId elector = cluster.elector();
      ReplicaId leader = cluster.ids().stream().filter(id -> !id.equals(elector)).findFirst().get();
      cluster.lead(P1, leader);
      ClusterMessaging messaging = cluster.at(elector).cluster().messaging();
      long term = cluster.at(elector).cluster().partition(PartitionId.SYSTEM).leadership().term();

      TransferOutcome later = request(messaging, leader, term + 5, elector);
      cluster.lead(P1, leader);
      TransferOutcome former = request(messaging, leader, term, elector);

      assertThat(later).isInstanceOf(TransferOutcome.Moved.class);
      assertThat(former)
          .hasFieldOrPropertyWithValue("reason", TransferOutcome.Reason.REQUEST_REFUSED);
      assertThat(cluster.leader(P1)).isEqualTo(leader);
    }
  }

  private static TransferOutcome request(
      ClusterMessaging messaging, ReplicaId leader, long term, ReplicaId to) {
    return TransferRequestHandler.TRANSFER
        .call(messaging, leader, new TransferRequest(term, P1, to, 2_000), Duration.ofSeconds(10))
        .join();
  }
}
