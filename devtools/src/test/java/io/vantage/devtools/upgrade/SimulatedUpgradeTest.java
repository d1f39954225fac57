package io.vantage.devtools.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.vantage.cluster.FeatureLevel;
import io.vantage.network.maintenance.Upgrade;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of this release and of the next one in one cluster, in simulated time. */
@Tag("slow")
class SimulatedUpgradeTest {
  private static final List<String> IDS = List.of("r1", "r2", "r3");
  private static final Duration LOAD = Duration.ofMillis(1500);
  private static final int OLD_LEVEL = FeatureLevel.SUPPORTED.number();
  private static final ClassLoader OLD = SimulatedUpgradeTest.class.getClassLoader();

  private static ClassLoader next;

  @TempDir Path directory;
  private final Map<String, AnyReplica> ready = new TreeMap<>();
  private final List<String> acknowledged = new ArrayList<>();
  private Simulation simulation;
  private SimulatedTransport network;
  private boolean loading = true;
  private long longestPause;

  @BeforeAll
  static void buildNextRelease(@TempDir Path classes) throws Exception {
    next = NextRelease.build(classes);
    for (ClassLoader release : List.of(next, OLD)) {
      Thread.currentThread().setContextClassLoader(release); // where it looks for services
      Class.forName(BuiltInApps.class.getName(), true, release);
      Class.forName(Strategies.class.getName(), true, release);
    }
  }

  @Test
  void shouldUpgradeGoBackAndUpgradeAgainUnderLoad() throws Exception {
    inOldCluster(
        Long.getLong("seed", 1),
        () -> {
          load(0, simulation.now());
          IDS.forEach(id -> replace(id, next));
          requireEqualStates(OLD_LEVEL);
          IDS.forEach(id -> replace(id, OLD));
          replace("r1", next);
          assertThatThrownBy(() -> ready.get("r1").finishUpgrade(true).join())
              .hasMessageContaining("r2 still runs an older release");

          IDS.subList(1, 3).forEach(id -> replace(id, next));
          ready.get("r2").finishUpgrade(false).join();
          IDS.forEach(id -> replace(id, next));
          loading = false;
          requireEqualStates(NextRelease.LEVEL);
          assertThat(acknowledged).hasSizeGreaterThan(500);
          ready.values().forEach(replica -> assertThat(acknowledged).allMatch(replica::has));
          System.out.printf(
              "%d updates, longest pause %d ms%n", acknowledged.size(), longestPause / 1_000_000);
          assertThat(Duration.ofNanos(longestPause)).isLessThan(Duration.ofSeconds(1));
        });
  }

  @Test
  void shouldStopOnlyTheOldReplicaThatReturnsAfterTheLevelWasRaised() throws Exception {
    inOldCluster(
        3,
        () -> {
          ready.remove("r3").close();
          IDS.subList(0, 2).forEach(id -> replace(id, next));
          assertThatThrownBy(() -> ready.get("r1").finishUpgrade(false).join())
              .hasMessageContaining("r3 does not answer");
          ready.get("r1").finishUpgrade(true).join();
          AnyReplica late = create(OLD);
          var _ = start("r3", late);
          simulation.sleep(LOAD);
          assertThat(late.faults()).isNotEmpty().allMatch(why -> why.contains("has stopped here"));
          ready.get("r1").put("meanwhile").join();
          ready.put("r3", late);
          replace("r3", next);
          assertThat(ready.get("r3").has("meanwhile")).isTrue();
          requireEqualStates(NextRelease.LEVEL);
        });
  }

  @Test
  void shouldRaiseTheLevelByItselfAfterTheGracePeriodUnlessItIsHeld() throws Exception {
    inOldCluster(
        4,
        () -> {
          IDS.forEach(id -> replace(id, next));
          AnyReplica leader =
              ready.values().stream().filter(AnyReplica::leadsSystemPartition).findFirst().get();
          Runnable upgrade = leader.upgradeCheck();
          long grace = Upgrade.GRACE.dividedBy(Upgrade.INTERVAL);
          leader.holdUpgrade(true).join();
          repeat(upgrade, 2 * grace);
          leader.holdUpgrade(false).join();
          repeat(upgrade, grace);
          requireEqualStates(OLD_LEVEL);
          repeat(upgrade, 1);
          requireEqualStates(NextRelease.LEVEL);
        });
  }

  private void repeat(Runnable upgrade, long times) {
    for (int i = 0; i < times; i++) {
      upgrade.run();
      simulation.sleep(Duration.ofMillis(5));
    }
  }

  private void inOldCluster(long seed, Runnable test) throws Exception {
    try (Simulation own = new Simulation(seed)) {
      simulation = own;
      own.run(() -> {
        network = new SimulatedTransport(seed);
        IDS.forEach(id -> ready.put(id, create(OLD)));
        IDS.stream().map(id -> start(id, ready.get(id))).toList().forEach(CompletableFuture::join);
        test.run();
        return null;
      });
    }
  }

  private static AnyReplica create(ClassLoader release) {
    try {
      return (AnyReplica)
          release.loadClass(ControllerReplica.class.getName()).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private CompletableFuture<Void> start(String id, AnyReplica replica) {
    List<?> members =
        IDS.stream()
            .map(each -> Map.of("id", each, "host", "127.0.0.1", "port", 5000 + IDS.indexOf(each)))
            .toList();
    Map<String, Object> settings =
        Map.of("replica", id, "members", members, "data-directory", id, "partitions", 1);
    return replica.start(settings, directory, network).orTimeout(30, TimeUnit.SECONDS);
  }

  /** Stops a replica without a drain, lets it fall behind, and starts it with a release. */
  private void replace(String id, ClassLoader release) {
    ready.remove(id).close();
    simulation.sleep(LOAD);
    AnyReplica replica = create(release);
    start(id, replica).join();
    ready.put(id, replica);
    simulation.sleep(LOAD);
  }

  /** A client that sends one update after the other, to each replica in turn. */
  private void load(int number, long lastAnswer) {
    if (!loading) {
      return;
    }
    String key = "key-" + number;
    var _ =
        Iterables.get(ready.values(), number % ready.size())
            .put(key)
            .whenComplete((done, error) -> {
              long now = simulation.now();
              if (error == null) {
                acknowledged.add(key);
                longestPause = Math.max(longestPause, now - lastAnswer);
              }
              simulation.at(
                  now + 20_000_000, () -> load(number + 1, error == null ? now : lastAnswer));
            });
  }

  private void requireEqualStates(int level) {
    simulation.sleep(LOAD);
    for (AnyReplica replica : ready.values()) {
      assertThat(replica.stateProblems(IDS.size())).isEmpty();
      assertThat(replica.level()).isEqualTo(level);
    }
  }
}
