package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.NetworkEvent.MoveEnded;
import io.vantage.network.SwitchMove;
import io.vantage.network.SwitchMove.Phase;
import io.vantage.network.maintenance.MoveRequest;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.SwitchChannel.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MoveTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Scenario scenario = new Scenario(3, 2);
  private final SimulatedSwitch sw = scenario.settledSwitch(7, 2); // in p2

  private CompletableFuture<MoveEnded> move(int replica, PartitionId to) {
    return new MoveRequest(scenario.network(replica), sw.id(), to).submit(LIMIT);
  }

  @Test
  void shouldBringMastershipToTheNewPartitionsLeader() {
    scenario.cluster().elect(P1, 3);
    for (int round = 0; round < 6; round++) {
      scenario.cluster().elect(P2, 2); // its term is higher than that of p1
    }
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));
    long before = sw.generation();

    CompletableFuture<MoveEnded> outcome = move(1, P1);
    scenario.until(() -> scenario.masters(sw).equals(List.of(3)));
    scenario.pass(Duration.ofSeconds(3));

    SwitchMove move = outcome.join().move();
    assertThat(move.phase()).isEqualTo(Phase.COMMITTED);
    assertThat(move.from()).isEqualTo(P2);
    assertThat(sw.generation()).isGreaterThan(before);
    assertThat(sw.roles()).containsExactly(Role.SLAVE, Role.SLAVE, Role.MASTER);
    assertThat(scenario.view(2).partitionOf(sw.id())).contains(P1);
  }

  @Test
  void shouldNotTakeBackASwitchFromAPartitionThatLagsBehindHere() {
    scenario.cluster().elect(PartitionId.SYSTEM, 2);
    scenario.cluster().elect(P1, 3);
    scenario.cluster().cutOff(1, PartitionId.SYSTEM);
    scenario.cluster().cutOff(1, P1);
    CompletableFuture<MoveEnded> outcome = move(2, P1);
    scenario.until(outcome::isDone);

    for (int round = 0; round < 6; round++) {
      scenario.cluster().elect(P2, 1);
      scenario.pass(Duration.ofSeconds(1));
      assertThat(scenario.masters(sw)).containsExactly(3);
      assertThat(sw.roles().get(2)).isEqualTo(Role.MASTER);
    }

    sw.disconnect(scenario.replica(1));
    scenario.pass(Duration.ofSeconds(1));
    assertThat(scenario.replica(1).channel(sw.id())).as("a relay for the old master").isEmpty();
  }

  /** As far as these know, the switch is still there. */
  @Test
  void shouldKeepItsNewMasterWhateverLeadersTheOldPartitionElects() {
    scenario.cluster().elect(P1, 3);
    scenario.cluster().cutOff(2, P1);
    scenario.cluster().commitSlowly(Duration.ofMillis(50));
    move(1, P1);
    scenario.until(() -> scenario.view(1).partitionOf(sw.id()).equals(Optional.of(P1)));
    scenario.cluster().cutOff(1, P2); // so p2 does not release the switch yet

    for (int round = 0; round < 6; round++) {
      scenario.cluster().elect(P2, 2);
      scenario.pass(Duration.ofMillis(200));
      assertThat(scenario.view(2).partitionOf(sw.id())).contains(P2);
      assertThat(scenario.masters(sw)).containsExactly(3);
      assertThat(sw.roles().get(2)).isEqualTo(Role.MASTER);
    }
  }

  @Test
  void shouldStayMasterAnewIfOneReplicaLeadsBothPartitions() {
    move(2, P1);
    scenario.until(() -> scenario.view(1).partitionOf(sw.id()).equals(Optional.of(P1)));
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.cluster().elect(P2, 3);
    scenario.pass(Duration.ofSeconds(2));
    assertThat(scenario.masters(sw)).as("p2 is of no concern any more").containsExactly(1);
    scenario.cluster().elect(P1, 2);
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));
  }

  @Test
  void shouldNotTouchTheRulesOfTheSwitch() {
    scenario.desire(sw, FlowTest.rule(sw, 1), FlowTest.rule(sw, 2));
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));
    var flows = List.copyOf(scenario.view(2).flows(sw.id()));

    CompletableFuture<MoveEnded> outcome = move(2, P1);
    scenario.until(outcome::isDone);
    scenario.until(() -> scenario.masters(sw).size() == 1);

    assertThat(scenario.view(2).flows(sw.id())).isEqualTo(flows);
    scenario.desire(sw, FlowTest.rule(sw, 3));
    scenario.until(() -> scenario.allFlowsAdded(sw, 3 + BASE_RULES));
    scenario.undesire(sw, FlowTest.rule(sw, 1));
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));
  }

  @Test
  void shouldDeliverEveryPacketToSomebodyWhileItMoves() {
    scenario.cluster().elect(P1, 3);
    scenario.cluster().elect(P2, 2);
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));
    int before = received();

    move(1, P1);
    for (int packet = 0; packet < 200; packet++) {
      sw.receive(1, new byte[60]);
      scenario.pass(Duration.ofMillis(1));
    }
    scenario.pass(Duration.ofSeconds(1));

    assertThat(scenario.masters(sw)).containsExactly(3);
    assertThat(received() - before).isEqualTo(200);
  }

  private int received() {
    return java.util.stream.IntStream.rangeClosed(1, 3)
        .mapToObj(scenario::packets)
        .mapToInt(List<PacketIn>::size)
        .sum();
  }

  @Test
  void shouldSayThatASwitchIsThereAlready() {
    CompletableFuture<MoveEnded> outcome = move(3, P2);
    scenario.until(outcome::isDone);

    assertThat(outcome.join().move())
        .isEqualTo(new SwitchMove(sw.id(), 0, P2, P2, Phase.COMMITTED, ""));
  }

  @Test
  void shouldSayWhyASwitchStays() {
    scenario.cluster().depose(P1);

    CompletableFuture<MoveEnded> outcome = move(3, P1);
    scenario.time().until(() -> !scenario.view(1).moves().isEmpty(), Duration.ofSeconds(1));
    scenario.pass(Duration.ofSeconds(6));
    scenario.cluster().elect(P1, 3);
    scenario.until(outcome::isDone);

    assertThat(outcome.join().move().phase()).isEqualTo(Phase.ABORTED);
    assertThat(outcome.join().move().reason()).contains("within 5 s");
    assertThat(scenario.masters(sw)).hasSize(1);
  }
}
