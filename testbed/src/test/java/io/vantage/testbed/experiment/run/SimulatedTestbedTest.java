package io.vantage.testbed.experiment.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.topology.Sites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks SEER and the measurements with the real replicas and simulated switches. */
@Tag("slow")
class SimulatedTestbedTest {
  private static final String DATA_CENTRE =
      "topology = \"ring,6\", workload = packet-ins, cost = 1ms, scenario = quiet, warm-up = 0s, ";

  private static final String CITIES =
      "topology = abilene, at = [Chicago, Atlanta, Washington], scenario = quiet, warm-up = 2s, ";

  @TempDir private Path directory;
  private Schedule schedule;
  private int seed = 7;

  private Run run(String strategy, String text) throws Exception {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    Experiment experiment =
        ExperimentFile.read(
                Optional.of(Files.writeString(directory.resolve("my.conf"), text)),
                Map.of(),
                warning -> {})
            .get(0);
    schedule = Schedule.of(experiment, seed);
    try (Scratch scratch = SimulatedCluster.scratch(1)) {
      return SimulatedTestbed.runner(scratch.path())
          .run(schedule, experiment.firstLeaders(seed), strategy);
    }
  }

  private double meanAfter(double seconds, Run run) {
    return meanBetween(seconds, Double.POSITIVE_INFINITY, run);
  }

  private double meanBetween(double from, double to, Run run) {
    return IntStream.range(0, schedule.requests().size())
        .filter(i -> Range.open(from, to).contains(schedule.requests().get(i).seconds()))
        .mapToDouble(i -> run.delaysMillis()[i])
        .average()
        .orElseThrow();
  }

  @Test
  void shouldTakeTheRoundTripsToTheLeaderAndToAMajorityPlusTheCost() throws Exception {
    Run run =
        run(
            "off",
            "topology = abilene, at = [Seattle, Chicago, Atlanta], partitions = 1, leaders = r2, scenario = quiet, cost = 5ms, rate = 10, duration = 10s");

    Sites sites = schedule.experiment().sites();
    int leader = sites.named("Chicago");
    double paths =
        schedule.requests().stream()
            .skip(schedule.firstMeasured())
            .mapToDouble(request ->
                2 * sites.delay(request.source(), leader)
                    + 2 * sites.delay(leader, sites.named("Atlanta")))
            .average()
            .orElseThrow();
    assertThat(run.meanMillis(schedule) - paths)
        .as("the cost of 5 ms, and the work of Vantage itself")
        .isBetween(5.0, 10.0);
  }

  @Test
  void shouldSpreadTheLeadersOfAnOverloadedReplicaAndThenStay() throws Exception {
    Run run = run("vantage", DATA_CENTRE + "rate = 1200, leaders = [r1, r1, r1], duration = 10s");

    assertThat(run.moves()).isEqualTo(2);
    assertThat(run.leaderPeriods()).allMatch(period -> period.seconds() < 2);
    assertThat(meanAfter(2, run)).isLessThan(3);
    assertThat(run.movedSwitches()).isZero();
  }

  @Test
  void shouldSplitAPartitionThatIsTooHotForAnyReplica() throws Exception {
    // All switches of the hot spot are nearest to Seattle. Together, they need more than one core.
    Run run =
        run(
            "vantage",
            """
            topology = abilene, at = [Seattle, Atlanta, "New York"], workload = packet-ins, rate = 300, cost = 4.5ms
            warm-up = 0s, duration = 15s, events = [{ at = 0s, hot-spot = Seattle }]
            """);

    assertThat(run.movedSwitches()).isPositive();
    assertThat(meanAfter(12, run)).isLessThan(100);
  }

  @Test
  void shouldMoveNothingInAQuietDataCentre() throws Exception {
    Run run = run("vantage", "topology = \"fattree,4\", scenario = quiet, duration = 30s");

    assertThat(run.leaderPeriods()).hasSize(3);
    assertThat(run.movedSwitches()).isZero();
  }

  @Test
  void shouldMoveASwitchThatAFailedLinkHasPutFarFromItsLeader() throws Exception {
    Run run =
        run(
            "vantage",
            """
            topology = abilene, at = [Sunnyvale, Houston, Washington], workload = packet-ins, rate = 100, duration = 30s
            events = [{ at = 0s, fail = ["Los Angeles", Sunnyvale] }]
            """);

    assertThat(run.movedSwitches()).isPositive();
    assertThat(run.unanswered()).isEmpty();
  }

  @Test
  void shouldAnswerEveryFlowDespiteFailures() throws Exception {
    Run run =
        run(
            "vantage",
            """
            topology = abilene, duration = 15s
            events = [
              { at = 1s, fail = r1 }, { at = 5s, restore = r1 }
              { at = 7s, fail = Denver }, { at = 9s, restore = Denver }
            ]
            """);

    assertThat(run.unanswered()).isEmpty();
    assertThat(run.leaderPeriods())
        .anyMatch(
            period -> period.partition() == 0 && period.seconds() > 1 && period.seconds() < 3);
  }

  @Test
  void shouldLeaveABurstyLinkOnceAndStillFleeALastingDelay() throws Exception {
    String bursts =
        IntStream.range(0, 20)
            .mapToObj(i ->
                "{ at = %dms, replica = r1, delay = %dms }, "
                    .formatted(600 * i, i % 2 == 0 ? 40 : 0))
            .collect(Collectors.joining());
    Run run =
        run(
            "vantage",
            CITIES
                + "duration = 18s, events = ["
                + bursts
                + "{ at = 13s, replica = r2, delay = 100ms }]");

    assertThat(run.leaderPeriods())
        .noneMatch(period -> period.seconds() > 2 && period.seconds() < 12);
    assertThat(meanAfter(15, run)).isLessThan(40);
  }

  @ParameterizedTest
  @CsvSource({"loss = 3%, 4", "disk = 50ms, 1", "isolated = true, 2"})
  void shouldLeaveAReplicaThatIsDisturbed(String disturbance, int seconds) throws Exception {
    Run run =
        run(
            "vantage",
            CITIES
                + "duration = %ds, events = [{ at = 0s, replica = r1, %s }]"
                    .formatted(seconds + 4, disturbance));

    assertThat(run.leaderPeriods())
        .anyMatch(period ->
            period.partition() == 0 && period.seconds() > 0 && period.seconds() < seconds);
    assertThat(meanAfter(seconds, run)).isLessThan(40);
  }

  /** At this load, r1 may also count as sick for a moment, which is not the elector's decision. */
  @Test
  void shouldNotMoveToAndFroUnderASteadyLoad() throws Exception {
    Run run = run("vantage", CITIES + "rate = 50, events = [{ at = 0s, replica = r1, cpu = 55% }]");

    assertThat(run.tables().get(DataTable.MOVES).lines().filter(move -> !move.contains("was sick")))
        .hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void shouldReplayRecordedRoundTrips() throws Exception {
    Files.writeString(
        directory.resolve("rtt.csv"), "time_s,from,to,rtt_ms\n0,s1,s2,10\n3,s2,s1,50\n");
    Run run =
        run(
            "off",
            "topology = \"ring,3\", at = [s1, s2], partitions = 1, round-trips = rtt.csv, workload = clients, cost = 0, duration = 6s");

    // A commit takes one round trip, and half of the clients need another one to the leader.
    assertThat(meanBetween(0, 2.9, run)).isBetween(14.0, 18.0);
    assertThat(meanAfter(3, run)).isBetween(70.0, 85.0);
  }

  @Test
  @Tag("python")
  void shouldEvictASlowReplicaAndBalanceByCountWithTheExampleStrategies() throws Exception {
    Path examples = Path.of(System.getProperty("vantage.home"), "python", "examples");
    String file =
        CITIES
            + "duration = 4s, events = [{ at = 0s, replica = r1, disk = 50ms }], strategies = [\"%s\", \"%s\"]"
                .formatted(
                    examples.resolve("evict_slow_replica.py"),
                    examples.resolve("balance_by_count.py"));

    assertThat(meanAfter(2, run("evict_slow_replica.py", file))).isLessThan(40);
    Run balanced = run("balance_by_count.py", file);
    assertThat(balanced.movedSwitches()).isPositive();
    assertThat(meanAfter(2, balanced)).isGreaterThan(40);
  }

  /** The replica leads everything, and may be the elector too. */
  @ParameterizedTest
  @ValueSource(strings = {"cpu-limit = 3%", "cpu = 97%", "disk = 60ms"})
  void shouldTakeOverFromASickReplicaWithinASecond(String disturbance) throws Exception {
    for (String replica : List.of("r1", "r2", "r3")) {
      Run run =
          run(
              "vantage",
              "topology = \"ring,6\", warm-up = 1s, duration = 2s, settings.seer.spread-cost = 0ms, leaders = [%1$s, %1$s, %1$s], events = [{ at = 0s, replica = %1$s, %2$s }]"
                  .formatted(replica, disturbance));

      assertThat(
              run.leaderPeriods().stream()
                  .filter(period -> period.seconds() > 0 && period.seconds() < 1))
          .as(replica)
          .hasSize(3);
      assertThat(meanAfter(1, run)).as(replica).isLessThan(15);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "native"})
  void shouldLeaveASickLeaderInPlaceWithoutSeer(String strategy) throws Exception {
    assertThat(
            run(
                    strategy,
                    CITIES + "duration = 4s, events = [{ at = 0s, replica = r1, disk = 60ms }]")
                .moves())
        .isZero();
  }

  @Test
  void shouldMoveNothingIfAllDisksAreEquallySlow() throws Exception {
    assertThat(runWithAllSuffering("disk = 40ms").moves()).isZero();
  }

  /** Random losses look unequal now and then, so a leader may move in vain. */
  @Test
  void shouldAnswerEveryRequestIfAllReplicasLosePackets() throws Exception {
    assertThat(runWithAllSuffering("loss = 5%").unanswered()).isEmpty();
  }

  private Run runWithAllSuffering(String disturbance) throws Exception {
    String events =
        IntStream.rangeClosed(1, 3)
            .mapToObj(n -> "{ at = 0s, replica = r%d, %s }, ".formatted(n, disturbance))
            .collect(Collectors.joining());
    return run("vantage", CITIES + "duration = 15s, events = [" + events + "]");
  }

  @Test
  void shouldMoveNothingWhenAnEqualDelayOfAllReplicasBeginsOrEnds() throws Exception {
    String events =
        IntStream.rangeClosed(1, 3)
            .mapToObj(n ->
                "{ at = 1s, replica = r%1$d, delay = 60ms }, { at = 6s, replica = r%1$d, delay = 0ms }, "
                    .formatted(n))
            .collect(Collectors.joining());

    assertThat(run("vantage", "warm-up = 3s, duration = 9s, events = [" + events + "]").moves())
        .isZero();
  }

  @Test
  void shouldSpreadTheLeadersAgainWhenAReplicaHasRecovered() throws Exception {
    Run run =
        run(
            "vantage",
            """
            topology = "fattree,4", duration = 15s
            events = [{ at = 0s, replica = r1, cpu-limit = 3% }, { at = 5s, replica = r1, cpu-limit = 100% }]
            """);

    assertThat(run.moves()).isEqualTo(2);
    assertThat(Iterables.getLast(run.leaderPeriods()).replica()).isZero();
  }

  /**
   * It is chance which heartbeats are lost, and both other replicas must see several late ones at
   * the same time. Few requests are the hard case, because a lost request holds up heartbeats too.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void shouldTakeOverFromAReplicaThatLosesPacketsWithinTwoSeconds(int anySeed) throws Exception {
    seed = anySeed;
    int sick = seed % 3;
    Run run =
        run(
            "vantage",
            "topology = \"ring,6\", warm-up = 1s, duration = 4s, rate = 2, settings.seer.spread-cost = 0ms, leaders = [r%1$d, r%1$d, r%1$d], events = [{ at = 0s, replica = r%1$d, loss = 20%% }]"
                .formatted(sick + 1));

    assertThat(leadersAt(0, run)).contains(sick);
    assertThat(leadersAt(2, run)).doesNotContain(sick);
    assertThat(meanAfter(2, run)).isLessThan(15);
  }

  /**
   * The limit itself moves nothing. But under it, a burst of the JVM can later stall one replica
   * for long enough to make it sick, so that its leader leaves and returns.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void shouldHardlyMoveIfAllReplicasGetTheSameLimit(int anySeed) throws Exception {
    seed = anySeed;
    Run run = runWithAllSuffering("cpu-limit = 12%");

    assertThat(run.leaderPeriods())
        .noneMatch(period -> Range.open(0.0, 1.0).contains(period.seconds()));
    assertThat(run.moves()).isLessThanOrEqualTo(2);
  }

  /**
   * All leaders may first gather on r3, because r2 has only just recovered and is not trusted yet,
   * or because r3 has the newest log.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void shouldSeparateTheLeadersAgainWhenOneReplicaFallsSickAfterAnother(int anySeed)
      throws Exception {
    seed = anySeed;
    Run run =
        run(
            "vantage",
            """
            warm-up = 3s, duration = 13s
            events = [
              { at = 0s, replica = r2, disk = 60ms }, { at = 2s, replica = r2, disk = 0ms }
              { at = 2500ms, replica = r1, disk = 60ms }
            ]
            """);

    assertThat(leadersAt(3.5, run)).doesNotContain(0);
    assertThat(leadersAt(12.5, run)).containsExactlyInAnyOrder(1, 2);
  }

  private static Set<Integer> leadersAt(double seconds, Run run) {
    Map<Integer, Integer> leaders = new HashMap<>();
    run.leaderPeriods().stream()
        .filter(period -> period.seconds() <= seconds)
        .forEach(period -> leaders.put(period.partition(), period.replica()));
    return Set.copyOf(leaders.values());
  }

  @Test
  void shouldStopChasingADelayThatWandersEverySecond() throws Exception {
    String file = CITIES + "scenario = delay, interval = 1s, rate = 15, duration = 60s";
    double staying = meanAfter(30, run("off", file));
    Run run = run("vantage", file);

    assertThat(run.leaderPeriods().stream().filter(period -> period.seconds() > 30))
        .hasSizeLessThan(8);
    assertThat(meanAfter(30, run)).isLessThan(1.02 * staying);
  }

  @Test
  void shouldNotChaseASicknessThatWandersButStillFleeOneThatLasts() throws Exception {
    String events =
        IntStream.range(0, 18)
            .mapToObj(i ->
                "{ at = %dms, replica = r%d, disk = 60ms }, { at = %dms, replica = r%2$d, disk = 0ms }, "
                    .formatted(700 * i, 1 + i % 3, 700 * i + 600))
            .collect(Collectors.joining());
    Run run =
        run(
            "vantage",
            "topology = \"ring,5\", duration = 18s, events = ["
                + events
                + "{ at = 13s, replica = r3, disk = 60ms }]");

    assertThat(run.leaderPeriods())
        .filteredOn(period -> period.seconds() > 5 && period.seconds() < 13)
        .hasSizeLessThanOrEqualTo(3);
    assertThat(meanAfter(16, run)).isLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 400})
  void shouldOnlyBeSlowIfAllDisksAreVerySlow(int flushMillis) throws Exception {
    String events =
        IntStream.rangeClosed(1, 3)
            .mapToObj(n -> "{ at = 0s, replica = r%d, disk = %dms }, ".formatted(n, flushMillis))
            .collect(Collectors.joining());
    Run run =
        run("vantage", "workload = clients, rate = 5, duration = 90s, events = [" + events + "]");

    assertThat(run.unanswered()).isEmpty();
    assertThat(run.leaderPeriods()).allMatch(period -> period.seconds() < 10);
    // The mean of ten seconds varies by more than a flush, so only long periods show a trend.
    assertThat(meanAfter(50, run) - meanBetween(10, 50, run))
        .as("the growth of the queues")
        .isLessThan(flushMillis);
  }

  @Test
  void shouldLeaveTheSlowestDiskEvenIfNoMajorityIsHealthy() throws Exception {
    Run run =
        run(
            "vantage",
            CITIES
                + "duration = 4s, events = [{ at = 0s, replica = r1, disk = 150ms }, { at = 0s, replica = r2, disk = 40ms }]");

    assertThat(run.leaderPeriods())
        .anyMatch(period -> period.partition() == 0 && period.replica() != 0);
  }

  @Test
  void shouldLetAStrategyOfThePaperSeeTheSwitches() throws Exception {
    String file =
        "topology = abilene, at = [Sunnyvale, Houston, Washington], scenario = quiet, warm-up = 15s, duration = 5s";

    assertThat(meanAfter(0, run("seer-en", file))).isLessThan(1.1 * meanAfter(0, run("off", file)));
  }

  @Test
  void shouldRepairLinksSoonerAfterItHasPlacedTheLeadersOfAQuietNetwork() throws Exception {
    String file =
        "topology = abilene, at = [Seattle, Chicago, Atlanta], leaders = [r1, r1, r1], workload = repairs, scenario = quiet, duration = 15s";

    assertThat(meanAfter(0, run("vantage", file)))
        .isBetween(20.0, 0.8 * meanAfter(0, run("off", file)));
  }

  @Test
  void shouldTimeAFirstPacketUntilItReachesItsReceiver() throws Exception {
    Run run = run("off", CITIES + "workload = first-packets, duration = 3s");

    assertThat(run.unanswered()).isEmpty();
    assertThat(schedule.requests()).anyMatch(request -> request.source() != request.destination());
    for (int i = 0; i < schedule.requests().size(); i++) {
      Schedule.Request request = schedule.requests().get(i);
      assertThat(run.delaysMillis()[i])
          .isBetween(
              schedule.experiment().sites().delay(request.source(), request.destination()), 500.0);
    }
  }
}
