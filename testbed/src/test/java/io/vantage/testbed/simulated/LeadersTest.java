package io.vantage.testbed.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.network.maintenance.Drain;
import io.vantage.server.Controller;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who leads, with SEER, when replicas are drained or end. */
@InVirtualTime
@Tag("slow")
class LeadersTest {
  private static final int PARTITIONS = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private final Simulation simulation = Simulation.current().orElseThrow();
  private SimulatedCluster cluster;
  private Duration spacing = Duration.ofMillis(5);
  private int asked;
  private int answered;
  private int failed;
  private double longestMillis;

  private void start(int replicas) {
    start(replicas, PARTITIONS);
  }

  private void start(int replicas, int partitions) {
    SimulatedCluster.Config shape =
        new SimulatedCluster.Config(
            replicas,
            Map.of("partitions", partitions, "seer.strategy", "vantage"),
            Limits.defaults(),
            2,
            TaskCosts::nanos);
    cluster = new SimulatedCluster(simulation, shape, directory);
    cluster.ids().forEach(this::launch);
    await(cluster::isComplete);
  }

  private void launch(ReplicaId id) {
    cluster.launch(
        id,
        replica -> {},
        error -> {
          throw new AssertionError(id + " does not start", error);
        });
  }

  private void await(BooleanSupplier condition) {
    long end = simulation.now() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(simulation.now()).isLessThan(end);
      simulation.sleep(Duration.ofMillis(10));
    }
  }

  private Set<PartitionId> ledBy(ReplicaId replica) {
    return cluster.running().iterator().next().controller().cluster().partitions().keySet().stream()
        .filter(id -> cluster.leader(id).equals(Optional.of(replica)))
        .collect(Collectors.toSet());
  }

  private List<Optional<ReplicaId>> leaders() {
    return cluster.running().iterator().next().controller().cluster().partitions().keySet().stream()
        .map(cluster::leader)
        .toList();
  }

  private void submit(ReplicaId at, NetworkCommand command) {
    long begin = simulation.now();
    asked++;
    call(
        at,
        replica ->
            replica
                .network()
                .submit(command)
                .whenComplete((receipt, error) -> {
                  answered++;
                  failed += error == null ? 0 : 1;
                  longestMillis = Math.max(longestMillis, (simulation.now() - begin) / 1e6);
                }));
  }

  private void call(ReplicaId at, Consumer<Controller> request) {
    cluster.replica(at).orElseThrow().call(0, request);
  }

  /** Requests for every partition from every one of these replicas, until the condition holds. */
  private void callUntil(List<ReplicaId> sources, BooleanSupplier condition) {
    int partitions = leaders().size() - 1; // without system
    for (int i = 0; !condition.getAsBoolean(); i++) {
      PartitionId partition = PartitionId.data(1 + i % partitions);
      StateKey key = new StateKey("test", StateKey.ofMap("m"), "k" + i % 100);
      for (ReplicaId source : sources) {
        submit(
            source,
            new NetworkCommand.PutState(
                partition, key, "" + i, NetworkCommand.PutState.ANY_VERSION));
      }
      simulation.sleep(spacing);
    }
  }

  @Test
  void shouldTakeAllLeadersOffAReplicaWithoutAFailedRequestUntilItMayLeadAgain() {
    start(3);
    ReplicaId drained = cluster.leader(PartitionId.data(1)).orElseThrow();
    ReplicaId other = cluster.ids().stream().filter(id -> !id.equals(drained)).findFirst().get();
    Set<PartitionId> led = ledBy(drained);

    call(other, at -> Drain.begin(drained, at.cluster(), at.network()));
    callUntil(
        cluster.ids(),
        () -> leaders().stream().allMatch(now -> now.isPresent() && !now.get().equals(drained)));
    long end = simulation.now() + Duration.ofSeconds(10).toNanos();
    callUntil(cluster.ids(), () -> simulation.now() > end);

    await(() -> answered == asked);
    assertThat(failed).isZero();
    assertThat(longestMillis).isLessThan(300);
    assertThat(leaders()).doesNotContain(Optional.of(drained));

    cluster.kill(other);
    await(() -> leaders().stream().allMatch(now -> now.isPresent() && !now.get().equals(drained)));
    launch(other);
    await(cluster::isComplete);

    PartitionId moved = PartitionId.data(1);
    ReplicaId chosen = cluster.leader(moved).orElseThrow();
    call(
        other,
        at ->
            Drain.forgetFormerLeader(moved, at.network())
                .thenCompose(kept -> Drain.end(drained, at.network())));
    led.remove(moved);
    await(() -> ledBy(drained).equals(led));
    simulation.sleep(Duration.ofSeconds(3));
    assertThat(cluster.leader(moved)).contains(chosen);
  }

  @Test
  void shouldTakeBackWhatItLedEvenIfItIsDrainedAgainMeanwhile() {
    start(3);
    ReplicaId drained = cluster.leader(PartitionId.data(1)).orElseThrow();
    Set<PartitionId> led = ledBy(drained);
    Consumer<Controller> drain = at -> Drain.begin(drained, at.cluster(), at.network());
    Consumer<Controller> undrain = at -> Drain.end(drained, at.network());

    for (int millis = 0; millis < 300; millis += 20) {
      call(drained, drain);
      await(() -> ledBy(drained).isEmpty());
      call(drained, undrain);
      simulation.sleep(Duration.ofMillis(millis));
      call(drained, drain);
      simulation.sleep(Duration.ofSeconds(1));
      call(drained, undrain);
      await(() -> ledBy(drained).containsAll(led));
    }
  }

  @Test
  void shouldElectTheReplicaThatServesBestWhenALeaderEnds() {
    start(5);
    List<ReplicaId> ids = cluster.ids();
    ReplicaId busy = ids.get(1);
    ReplicaId near = ids.get(3);
    for (ReplicaId from : ids) {
      for (ReplicaId to : ids) {
        boolean close = !from.equals(to) && Set.of(busy, near).equals(Set.of(from, to));
        cluster.network().delay(from, to, Duration.ofMillis(from.equals(to) ? 0 : close ? 1 : 15));
      }
    }
    callUntil(List.of(busy), () -> ledBy(busy).size() >= PARTITIONS);
    long end = simulation.now() + Duration.ofSeconds(5).toNanos();
    callUntil(List.of(busy), () -> simulation.now() > end);

    cluster.kill(busy);
    cluster.running().forEach(replica -> replica.notifyExit(busy));
    await(() -> leaders().stream().allMatch(Optional::isPresent));

    // Not always all: where it lacks the leader's last entry, the others do not vote for it.
    assertThat(ledBy(near)).hasSizeGreaterThan(PARTITIONS / 2);
  }

  /** Takes the hours from {@code -Dvantage.hours=24}. */
  @Test
  void shouldLeaveEveryLeaderWhereItIsOnAQuietNetwork() {
    start(3, 1);
    moveReplicas(new SplittableRandom(1));
    spacing = Duration.ofMillis(500);
    long settled = simulation.now() + Duration.ofMinutes(1).toNanos();
    callUntil(cluster.ids(), () -> simulation.now() > settled);
    Map<PartitionId, Leadership> before = leaderships();
    double hours = Double.parseDouble(System.getProperty("vantage.hours", "0.05"));
    long end = simulation.now() + (long) (hours * Duration.ofHours(1).toNanos());

    callUntil(cluster.ids(), () -> simulation.now() > end);

    assertThat(leaderships()).isEqualTo(before);
    assertThat(failed).isZero();
  }

  private Map<PartitionId, Leadership> leaderships() {
    Map<PartitionId, Leadership> now = new HashMap<>();
    cluster
        .replica(cluster.ids().get(0))
        .orElseThrow()
        .controller()
        .cluster()
        .partitions()
        .forEach((id, log) -> now.put(id, log.leadership()));
    return now;
  }

  /** Prints how good the successors are. Use more crashes with {@code -Dvantage.crashes=20}. */
  @Test
  void shouldMostlyElectTheBestReplicaWhereverTheyAre() {
    start(5);
    List<Double> lossesMillis = new ArrayList<>();
    List<Double> chancesMillis = new ArrayList<>();
    for (int crash = 0; crash < Integer.getInteger("vantage.crashes", 3); crash++) {
      double[][] roundTrips = moveReplicas(new SplittableRandom(crash));
      long end = simulation.now() + Duration.ofSeconds(15).toNanos();
      spacing = Duration.ofMillis(50);
      callUntil(cluster.ids(), () -> simulation.now() > end);
      ReplicaId gone = cluster.leader(PartitionId.data(1)).orElseThrow();
      Set<PartitionId> led = ledBy(gone);
      led.remove(PartitionId.SYSTEM);

      cluster.kill(gone);
      cluster.running().forEach(replica -> replica.notifyExit(gone));
      await(() -> leaders().stream().allMatch(Optional::isPresent));

      Map<ReplicaId, Double> costs = costs(roundTrips, gone);
      double least = Collections.min(costs.values());
      double mean = costs.values().stream().mapToDouble(cost -> cost).average().orElseThrow();
      for (PartitionId partition : led) {
        lossesMillis.add(costs.get(cluster.leader(partition).orElseThrow()) - least);
        chancesMillis.add(mean - least);
      }
      launch(gone);
      await(cluster::isComplete);
    }
    long best = lossesMillis.stream().filter(loss -> loss < 1).count();
    System.out.printf(
        "%d of %d successors are the best, or as good within 1 ms; %.1f ms slower than the best on"
            + " average, where chance would lose %.1f ms%n",
        best, lossesMillis.size(), mean(lossesMillis), mean(chancesMillis));
    assertThat(mean(lossesMillis)).isLessThan(mean(chancesMillis) / 3);
  }

  private static double mean(List<Double> values) {
    return values.stream().mapToDouble(value -> value).average().orElseThrow();
  }

  /** Puts the replicas at random places and returns the round-trip times between them. */
  private double[][] moveReplicas(SplittableRandom random) {
    List<ReplicaId> ids = cluster.ids();
    double[][] places = new double[ids.size()][];
    Arrays.setAll(places, i -> new double[] {random.nextDouble(40), random.nextDouble(40)});
    double[][] roundTrips = new double[ids.size()][ids.size()];
    for (int i = 0; i < ids.size(); i++) {
      for (int j = 0; j < ids.size(); j++) {
        double way = Math.hypot(places[i][0] - places[j][0], places[i][1] - places[j][1]);
        roundTrips[i][j] = 2 * way;
        cluster.network().delay(ids.get(i), ids.get(j), Duration.ofNanos((long) (way * 1e6)));
      }
    }
    return roundTrips;
  }

  /**
   * Returns the mean delay of requests with each survivor as leader: there and back, and until two
   * followers have confirmed. Clients of the replica that has ended use the nearest one.
   */
  private Map<ReplicaId, Double> costs(double[][] roundTrips, ReplicaId gone) {
    List<ReplicaId> ids = cluster.ids();
    int ended = ids.indexOf(gone);
    List<Integer> survivors =
        IntStream.range(0, ids.size()).filter(i -> i != ended).boxed().toList();
    int nearest = Collections.min(survivors, Comparator.comparingDouble(i -> roundTrips[ended][i]));
    Map<ReplicaId, Double> costs = new HashMap<>();
    for (int leader : survivors) {
      double[] paths =
          survivors.stream().mapToDouble(i -> roundTrips[i][leader]).sorted().toArray();
      double sum = DoubleStream.of(paths).sum() + roundTrips[nearest][leader];
      costs.put(ids.get(leader), sum / ids.size() + paths[2]);
    }
    return costs;
  }
}
