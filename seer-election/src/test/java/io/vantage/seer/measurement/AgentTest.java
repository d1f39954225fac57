package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.network.store.LocalView;
import io.vantage.seer.placement.Load;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@InVirtualTime
class AgentTest {

  private static final int SWITCHES = 40;

  private final LocalView view = new LocalView(FakeCluster.partitionIds(1));
  private final FakeCluster cluster = new FakeCluster(new ReplicaId("r1"), 1, view::stateMachine);
  private final RequestCounters traffic = new RequestCounters();
  private final List<Telemetry> received = new CopyOnWriteArrayList<>();
  private volatile Load load = new Load(0.1, 0.1, 0.1);
  private volatile Agent.Audience audience = Agent.Audience.ELECTOR;
  private Duration switchRtt = Duration.ofMillis(40);
  private final Agent agent =
      new Agent(cluster, traffic, () -> load, new SicknessDetector(), () -> audience);

  @BeforeEach
  void listen() {
    Agent.TELEMETRY.serve(
        cluster.messaging(),
        (from, telemetry) -> {
          received.add(telemetry);
          return Rpc.acknowledge();
        });
  }

  @AfterEach
  void stop() {
    agent.close();
    cluster.close();
  }

  /** The others would take it for a candidate, though its apps do nothing yet. */
  @Test
  void shouldBeSilentUntilTheReplicaIsUpToDate() throws InterruptedException {
    cluster.comeBack(false);
    agent.start(Duration.ofMillis(100), task -> task);
    Thread.sleep(2_000);
    assertThat(received).isEmpty();

    cluster.comeBack(true);
    Thread.sleep(2_000);
    assertThat(received).isNotEmpty();
  }

  @Test
  void shouldReportTwiceASecondUnlessThereIsNews() throws InterruptedException {
    agent.start(Duration.ofMillis(100), task -> task);
    serve(2_000, () -> {});

    received.clear();
    serve(3_000, () -> {});
    assertThat(received).hasSize(6);

    received.clear();
    serve(3_000, this::delaySwitchFurther);
    assertThat(received).hasSizeGreaterThan(25);
  }

  @Test
  void shouldNotReportMoreOftenOnASaturatedMachine() throws InterruptedException {
    load = new Load(1, 0.1, 0.1);
    agent.start(Duration.ofMillis(100), task -> task);
    serve(2_000, this::delaySwitchFurther);

    received.clear();
    serve(3_000, this::delaySwitchFurther);

    assertThat(received).hasSize(6);
  }

  @Test
  void shouldReportEachPeriodWithRequestsToAStrategyThatLearns() throws InterruptedException {
    audience = Agent.Audience.ALL_REPLICAS;
    agent.start(Duration.ofMillis(100), task -> task);
    serve(2_000, () -> {});

    received.clear();
    serve(3_000, () -> {});

    assertThat(received).hasSize(30);
  }

  private void delaySwitchFurther() {
    switchRtt = switchRtt.multipliedBy(21).dividedBy(20);
    agent.switchRtt(new DatapathId(1), switchRtt);
  }

  @Test
  void shouldNotifyANewElectorOfAllSwitches() throws InterruptedException {
    for (int id = 1; id <= SWITCHES; id++) {
      agent.switchRtt(new DatapathId(id), Duration.ofMillis(5));
    }
    agent.start(Duration.ofMillis(100), task -> task);
    Thread.sleep(5_000);
    assertThat(received.get(received.size() - 1).switches()).hasSizeLessThan(SWITCHES);

    received.clear();
    cluster.lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r2")));
    Thread.sleep(1_000);

    assertThat(received.get(0).switches()).hasSize(SWITCHES);
  }

  private void serve(int millis, Runnable meanwhile) throws InterruptedException {
    for (int at = 0; at < millis; at += 50) {
      traffic.packetInCounter().accept(new DatapathId(1));
      meanwhile.run();
      Thread.sleep(50);
    }
  }
}
