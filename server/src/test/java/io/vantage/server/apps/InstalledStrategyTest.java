package io.vantage.server.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.TimeSource;
import io.vantage.network.TestNetwork;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.apps.Apps;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.StrategyApp;
import io.vantage.seer.placement.Waits;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class InstalledStrategyTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final List<ReplicaId> MEMBERS = List.of(R1, R2);
  private static final Decision MOVE = new Decision.Move(P1, R1, R2, 1, "better");
  private static final Situation SITUATION =
      new Situation(
          0,
          MEMBERS,
          Set.of(),
          new TreeMap<>(Map.of(P1, new Situation.Partition(Optional.of(R1), Set.of(), MEMBERS))));

  private final TestNetwork network = TestNetwork.withPartitions(1);
  private final Dispatcher dispatcher =
      new Dispatcher(
          network.cluster(),
          network.network(),
          new Paths(network.view()::topology),
          port -> true,
          new JsonSettings(),
          TimeSource.real(Clock.systemUTC()));
  private final Strategy strategy = new InstalledStrategy("mine", dispatcher.apps(), MEMBERS);

  private static class Mine implements StrategyApp {
    final List<Observation> seen = new ArrayList<>();
    private final Supplier<List<Decision>> decisions;

    Mine(Supplier<List<Decision>> decisions) {
      this.decisions = decisions;
    }

    @Override
    public String name() {
      return "mine";
    }

    @Override
    public void observe(Observation observation) {
      seen.add(observation);
    }

    @Override
    public List<Decision> decide(Situation situation) {
      return decisions.get();
    }
  }

  @AfterEach
  void close() {
    dispatcher.close();
    network.close();
  }

  private void install(StrategyApp app) {
    dispatcher.apps().start(app, Apps.Isolation.OWN_THREAD);
  }

  /** A busy machine may make any strategy late now and then. */
  private Decision awaitDecision(String reason) {
    return await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> strategy.decide(SITUATION).get(0), now -> now.reason().contains(reason));
  }

  private record Mistake(String error, Supplier<List<Decision>> decisions) {}

  static Stream<Mistake> mistakes() {
    ReplicaId stranger = new ReplicaId("r9");
    return Stream.of(
        new Mistake("No value present", () -> Optional.<List<Decision>>empty().orElseThrow()),
        new Mistake("decide returned null", () -> null),
        new Mistake("two decisions for p1", () -> List.of(MOVE, MOVE)),
        new Mistake("needs a reason", () -> List.of(new Decision.Stay(P1, null))),
        new Mistake(
            "for system, which is not one of [p1]",
            () -> List.of(new Decision.Move(PartitionId.SYSTEM, R1, R2, 1, ""))),
        new Mistake(
            "r9 is not one of the replicas [r1, r2]",
            () -> List.of(new Decision.Move(P1, R1, stranger, 1, ""))),
        new Mistake(
            "null is not one of the replicas",
            () -> List.of(new Decision.Explore(P1, R1, null, ""))));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void shouldLeaveLeadersInPlaceAndBlameTheApp(Mistake mistake) {
    install(new Mine(mistake.decisions));

    assertThat(awaitDecision("strategy mine has failed")).isInstanceOf(Decision.Stay.class);
    assertThat(dispatcher.apps().statistics().get("mine").lastFailure().orElseThrow().error())
        .contains(mistake.error);
  }

  @Test
  void shouldGoOnWithoutOneThatHangsAndTellItsSuccessorWhatIsKnown() {
    CountDownLatch released = new CountDownLatch(1);
    AtomicInteger calls = new AtomicInteger();
    install(
        new Mine(() -> {
          calls.incrementAndGet();
          Uninterruptibles.awaitUninterruptibly(released);
          return List.of();
        }));
    Observation seen =
        new Observation(
            R2, 0, new Load(0, 0, 0), Waits.NONE, Map.of(), Map.of(), Map.of(), Map.of(), Map.of());
    strategy.observe(seen);
    for (int i = 0; i < 100; i++) {
      assertThat(strategy.decide(SITUATION).get(0).reason()).contains("is late");
    }

    Mine next = new Mine(() -> List.of(MOVE));
    install(next);

    assertThat(awaitDecision("better")).isEqualTo(MOVE);
    assertThat(next.seen).containsExactly(seen);
    released.countDown();
    assertThat(calls).hasValue(1);
  }

  @Test
  void shouldLeaveLeadersInPlaceWhileTheAppIsStopped() {
    install(new Mine(() -> List.of(MOVE)));
    awaitDecision("better");

    dispatcher.apps().stop("mine");

    assertThat(strategy.decide(SITUATION).get(0).reason()).contains("is not running");
  }

  @Test
  void shouldPassOnTheOptionalAnswersWithoutImpossibleTimes() {
    install(
        new Mine(() -> List.of(MOVE)) {
          @Override
          public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
            return List.of(
                new Candidate(R2, gone.isPresent() ? 4 : 3, Map.of(), ""),
                new Candidate(R1, Double.POSITIVE_INFINITY, Map.of(), ""));
          }

          @Override
          public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
            return 7;
          }

          @Override
          public boolean learns() {
            return true;
          }
        });
    await().until(strategy::learns);
    assertThat(strategy.commitDelay(P1, R2, R1)).as("not asked yet").isNaN();

    awaitDecision("better");

    assertThat(strategy.candidates(P1, Optional.empty()))
        .map(Candidate::score)
        .containsExactly(3.0, Double.NaN);
    assertThat(strategy.candidates(P1, Optional.of(R1)).get(0).score()).isEqualTo(4);
    assertThat(strategy.commitDelay(P1, R2, R1)).isEqualTo(7);
  }
}
