package io.vantage.testbed.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.openflow.capture.Captures;
import io.vantage.server.Controller;
import io.vantage.server.admin.Administration;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Cuts some of the links between replicas, and checks that the leaders gather where all can follow
 * them.
 */
@InVirtualTime
@Tag("slow")
class PartialPartitionTest {
  private static final Duration PROMISED = Duration.ofSeconds(5);
  private static final List<PartitionId> PARTITIONS =
      List.of(PartitionId.SYSTEM, PartitionId.data(1), PartitionId.data(2));

  @TempDir private Path directory;
  private final Simulation simulation = Simulation.current().orElseThrow();
  private SimulatedCluster cluster;

  private static ReplicaId replica(int number) {
    return new ReplicaId("r" + number);
  }

  private Controller at(ReplicaId id) {
    return cluster.replica(id).orElseThrow().controller();
  }

  private void launch(ReplicaId id) {
    cluster.launch(
        id,
        replica -> {},
        error -> {
          throw new AssertionError(error);
        });
  }

  /** Starts a cluster in which r1, r2 and r3 each lead one partition. */
  private void start(int replicas, String strategy) {
    cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(
                replicas,
                Map.of("partitions", 2, "seer.strategy", strategy),
                ClusterSettings.Limits.defaults(),
                2,
                TaskCosts::nanos),
            directory);
    cluster.ids().forEach(this::launch);
    simulation.sleep(Duration.ofSeconds(6));
    for (PartitionId id : PARTITIONS) {
      cluster
          .replica(replica(1))
          .orElseThrow()
          .call(0, it -> it.cluster().partition(id).transfer(replica(1 + id.number()), PROMISED));
    }
    simulation.sleep(Duration.ofSeconds(1));
    assertThat(leaders()).containsExactly(replica(1), replica(2), replica(3));
  }

  private List<ReplicaId> leaders() {
    return PARTITIONS.stream().map(id -> cluster.leader(id).orElseThrow()).toList();
  }

  /** Whatever a part of the controller must send periodically has to ride with the heartbeats. */
  @Test
  void shouldSendNothingButHeartbeatsWhileNothingHappens() {
    start(7, "vantage");
    simulation.sleep(Duration.ofSeconds(5));
    Multiset<String> subjects = HashMultiset.create();
    cluster.network().filter((from, to, subject, isResponse, payload) -> subjects.add(subject));

    simulation.sleep(Duration.ofSeconds(40));

    assertThat(subjects.elementSet()).containsExactly("heartbeat");
    assertThat(subjects).hasSize(400 * 7 * 6);
  }

  /** "1-2" cuts both directions, and "1>2" drops only the requests of r1 to r2. */
  private void cut(String links) {
    cluster
        .network()
        .filter((from, to, subject, isResponse, payload) -> {
          String a = from.name().substring(1);
          String b = to.name().substring(1);
          return !links.contains(a + "-" + b)
              && !links.contains(b + "-" + a)
              && (isResponse || !links.contains(a + ">" + b));
        });
  }

  @ParameterizedTest
  @CsvSource({
    "3, off, 1-2, 123",
    "3, vantage, 1-2, 123",
    "3, off, 1>2, 123",
    "3, off, 2>1 3>1, 23",
    "5, vantage, 1-3, 12345",
    "5, off, 1-2 1-3 1-4 2-3 2-4 3-4, 12345",
    "5, off, 1-3 1-4 2-4 2-5 3-5, 125"
  })
  void shouldAcceptChangesAgainAndThenKeepTheLeaders(
      int replicas, String strategy, String links, String served) {
    start(replicas, strategy);

    cut(links);
    simulation.sleep(PROMISED);
    List<ReplicaId> gathered = leaders();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (char number : served.toCharArray()) {
      cluster
          .replica(replica(number - '0'))
          .orElseThrow()
          .call(
              0, it -> PARTITIONS.forEach(id -> writes.add(it.network().change(() -> write(id)))));
    }
    simulation.sleep(Duration.ofMillis(500));

    assertThat(writes)
        .hasSize(3 * served.length())
        .allSatisfy(write -> assertThat(write).isCompleted());
    simulation.sleep(Duration.ofSeconds(10));
    assertThat(leaders()).isEqualTo(gathered);
  }

  @Test
  void shouldNotBeOperationalWhileItsDiskHangs() {
    start(3, "off");

    cluster.machine(replica(2)).hangDisk(PROMISED.multipliedBy(2));
    cluster
        .replica(replica(1))
        .orElseThrow()
        .call(0, it -> it.network().change(() -> write(PartitionId.SYSTEM)));
    simulation.sleep(PROMISED);

    assertThat(at(replica(2)).cluster().isOperational()).isFalse();
    simulation.sleep(PROMISED.multipliedBy(2));
    assertThat(at(replica(2)).cluster().isOperational()).isTrue();
  }

  @Test
  void shouldKeepCommittingWhileSlowDisksDeleteManyLogFiles() {
    start(3, "off");
    for (int i = 0; i < 200; i++) {
      commit(new NetworkCommand.SetConfiguration("ballast", "x".repeat(40_000) + i));
    }
    cluster
        .ids()
        .forEach(id -> cluster.machine(id).slowDisk(Duration.ofMillis(200), Duration.ofDays(1)));

    for (int i = 0; i < 30; i++) {
      long start = simulation.now();
      commit(write(PartitionId.SYSTEM));
      assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(PROMISED);
    }
  }

  private void commit(NetworkCommand command) {
    CompletableFuture<Object> done = new CompletableFuture<>();
    cluster
        .replica(replica(1))
        .orElseThrow()
        .call(
            0,
            it ->
                it.network()
                    .submit(command)
                    .handle((receipt, error) ->
                        error == null
                            ? done.complete(receipt)
                            : done.completeExceptionally(error)));
    done.join();
  }

  private static NetworkCommand write(PartitionId id) {
    return id.isSystem()
        ? new NetworkCommand.SetConfiguration("key", "value")
        : new NetworkCommand.PutState(
            id,
            new StateKey("test", StateKey.ofMap("map"), "key"),
            "value",
            NetworkCommand.PutState.ANY_VERSION);
  }

  @Test
  void shouldNameTheCutAtEveryReplicaUntilItHeals() {
    start(3, "off");

    cut("1>2");
    simulation.sleep(PROMISED);
    assertThat(cluster.ids())
        .allSatisfy(id ->
            assertThat(at(id).cluster().connectivity().cuts()).hasToString("[r1 cannot reach r2]"));

    cut("");
    simulation.sleep(Duration.ofSeconds(2));
    assertThat(cluster.ids()).allMatch(id -> at(id).cluster().connectivity().cuts().isEmpty());
  }

  @Test
  void shouldMoveNoLeaderWhenAnotherReplicaFreezesCrashesOrReturns() {
    start(5, "off");
    for (int millis = 1000; millis < 5000; millis += 730) {
      cluster.machine(replica(4)).freeze(true);
      cluster.kill(replica(5));
      simulation.sleep(Duration.ofMillis(millis));
      cluster.machine(replica(4)).freeze(false);
      launch(replica(5));
      simulation.sleep(Duration.ofSeconds(7));

      assertThat(leaders()).containsExactly(replica(1), replica(2), replica(3));
    }
  }

  @Test
  void shouldWarnOperatorsOfTheCutUntilItHeals() {
    start(3, "off");
    CompletableFuture<Administration> admin = new CompletableFuture<>();
    cluster
        .replica(replica(3))
        .orElseThrow()
        .call(
            0,
            it ->
                CompletableFuture.completedFuture(
                    admin.complete(
                        it.startAdministration(
                            () -> true, List::of, new Captures(Clock.systemUTC())))));

    cut("1-2");
    simulation.sleep(PROMISED);
    assertThat(admin.join().health.local().warnings())
        .isNotEmpty()
        .allMatch(text -> text.contains("r1") && text.contains("r2"));

    cut("");
    simulation.sleep(PROMISED);
    assertThat(admin.join().health.local().warnings()).isEmpty();
  }
}
