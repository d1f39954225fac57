package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleTest {
  private final Scenario scenario = new Scenario(3, 2);

  @Test
  void shouldMakeTheLeaderMasterAndTheOthersSlaves() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);

    scenario.pass(Duration.ofSeconds(1));

    assertThat(scenario.masters(sw)).containsExactly(1);
    assertThat(sw.roles()).containsExactly(Role.MASTER, Role.SLAVE, Role.SLAVE);
    assertThat(scenario.partitionOf(sw)).isEqualTo(PartitionId.data(2)); // 1 + 7 mod 2
  }

  @Test
  void shouldReportTheSwitchWithAllItsPortsOnBecomingMaster() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 3);

    var topology = scenario.view(3).topology();

    assertThat(topology.switches().get(sw.id()).connected()).isTrue();
    assertThat(topology.portsOf(sw.id())).hasSize(3);
  }

  @Test
  void shouldReportTenThousandPortsInAFewCommands() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 10_000);
    scenario.until(() -> scenario.view(3).topology().portsOf(sw.id()).size() == 10_000);

    assertThat(scenario.cluster().member(3).partition(scenario.partitionOf(sw)).appliedIndex())
        .isLessThan(40);
  }

  /** Apps would take the paths through them down. */
  @Test
  void shouldKeepAllPortsOfALargeSwitchThatReturns() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 600);
    scenario.until(() -> scenario.view(3).topology().portsOf(sw.id()).size() == 600);
    for (int n = 1; n <= 3; n++) {
      sw.disconnect(scenario.replica(n));
    }
    scenario.until(() -> !scenario.view(3).topology().switches().get(sw.id()).connected());

    scenario.connectToAll(sw);

    for (int i = 0; i < 300; i++) {
      scenario.pass(Duration.ofMillis(1));
      assertThat(scenario.view(3).topology().portsOf(sw.id())).hasSize(600);
    }
    assertThat(scenario.view(3).topology().switches().get(sw.id()).connected()).isTrue();
  }

  @Test
  void shouldFollowTheLeaderWithAGrowingGeneration() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    long before = sw.generation();

    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    Duration took = scenario.until(() -> scenario.masters(sw).equals(List.of(2)));
    scenario.pass(Duration.ofSeconds(3));

    assertThat(took).isLessThan(Duration.ofMillis(20));
    assertThat(sw.generation()).isGreaterThan(before);
    assertThat(sw.roles()).containsExactly(Role.SLAVE, Role.MASTER, Role.SLAVE);
  }

  @Test
  void shouldStayMasterUntilANewLeaderTakesOverSoThatNoPacketIsLost() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);

    scenario.cluster().depose(scenario.partitionOf(sw));
    scenario.pass(Duration.ofMillis(500));
    sw.receive(1, new byte[60]);
    scenario.pass(Duration.ofMillis(10));

    assertThat(scenario.masters(sw)).isEmpty();
    assertThat(scenario.packets(1)).hasSize(1);
    assertThat(sw.roles()).containsExactly(Role.MASTER, Role.SLAVE, Role.SLAVE);

    // A busy successor can take seconds.
    scenario.pass(Duration.ofSeconds(3));
    assertThat(sw.roles()).contains(Role.MASTER);
    scenario.pass(Duration.ofSeconds(1));
    assertThat(sw.roles()).containsOnly(Role.SLAVE);
  }

  @Test
  void shouldNotLetADeposedMasterStealTheSwitchBack() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    PartitionId partition = scenario.partitionOf(sw);
    scenario.cluster().cutOff(1);
    scenario.cluster().elect(partition, 2);
    scenario.until(() -> scenario.masters(sw).contains(2));
    sw.requests();

    // It still believes to lead, and connects anew: it asks for the role with its old term.
    sw.disconnect(scenario.replica(1));
    sw.connect(scenario.replica(1));
    scenario.pass(Duration.ofSeconds(20));

    assertThat(sw.roles().get(0)).as("role of replica 2").isEqualTo(Role.MASTER);
    assertThat(sw.requests()).noneMatch(request -> request.startsWith("MASTER"));

    scenario.cluster().heal(1);
    scenario.pass(Duration.ofSeconds(10));
    assertThat(scenario.masters(sw)).containsExactly(2);
    assertThat(sw.roles().get(0)).isEqualTo(Role.MASTER);
  }

  @Test
  void shouldTakeOverASwitchThatShowsAHigherGenerationThanAWipedClusterWouldSend() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    sw.showGeneration(5_000_000_000L);

    scenario.connectToAll(sw);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    assertThat(sw.generation()).isEqualTo(5_000_000_001L);
    assertThat(sw.requests()).noneMatch(request -> request.equals("MASTER 1"));

    scenario.cluster().elect(scenario.partitionOf(sw), 3);
    scenario.until(() -> scenario.masters(sw).equals(List.of(3)));
    assertThat(sw.generation()).isEqualTo(5_000_000_002L);
  }

  @Test
  void shouldUnderstandGenerationsThatHaveWrappedAround() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    sw.showGeneration(-2L);

    scenario.connectToAll(sw);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    // All but the highest id: 1 is newer than that by the circular comparison.
    assertThat(sw.generation()).isEqualTo(1);
  }

  @Test
  void shouldEndWithTheNewestTermWhenLeadershipMovesDuringARoleTransaction() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    PartitionId partition = scenario.partitionOf(sw);

    for (int round = 0; round < 12; round++) {
      scenario.cluster().elect(partition, 1 + round % 3);
      scenario.pass(Duration.ofNanos(700_000)); // in the middle of asking
    }
    scenario.pass(Duration.ofSeconds(5));

    assertThat(scenario.masters(sw)).containsExactly(3);
    assertThat(sw.roles()).containsExactly(Role.SLAVE, Role.SLAVE, Role.MASTER);
    assertThat(sw.generation()).isEqualTo(13);
  }

  @Test
  void shouldRegainTheRoleAfterSomebodyElseTookIt() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    var intruder = sw.connect(new SilentController());
    scenario.pass(Duration.ofMillis(5));
    var _ = intruder.requestRole(Role.MASTER, 1_000);
    scenario.pass(Duration.ofMillis(5));
    assertThat(sw.roles()).containsExactly(Role.SLAVE, Role.SLAVE, Role.SLAVE, Role.MASTER);

    scenario.desire(sw, FlowTest.rule(sw, 1));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    assertThat(sw.roles().get(0)).isEqualTo(Role.MASTER);
    assertThat(sw.generation()).isEqualTo(1_001);
  }

  /** The switch sends no packet to slaves, so nothing else would show it. */
  @Test
  void shouldRegainTheRoleOnAQuietSwitchToo() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    var intruder = sw.connect(new SilentController());
    var _ = intruder.requestRole(Role.MASTER, 1_000);
    scenario.pass(Duration.ofMillis(5));
    intruder.close("gone");

    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.roles()).containsExactly(Role.MASTER, Role.SLAVE, Role.SLAVE);
  }

  /** Another cluster, say, which takes the role back every time. */
  @Test
  void shouldNotFightForeverOverASwitchThatAnotherControllerClaims() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    var other = sw.connect(new SilentController());
    scenario.pass(Duration.ofMillis(5));

    int losses = 0;
    for (int second = 0; second < 1200; second++) {
      if (other.role() != Role.MASTER) {
        var _ = other.requestRole(Role.MASTER, sw.generation() + 1);
        losses++;
      }
      scenario.pass(Duration.ofSeconds(1));
    }
    other.close("gone");
    scenario.pass(Duration.ofMinutes(2));

    assertThat(losses).isLessThan(40);
    assertThat(scenario.masters(sw)).containsExactly(1);
  }

  @Test
  void shouldPassOnWhatASwitchWithoutSlavesSendsBetweenTwoLeaders() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_0, 2);
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.allFlowsAdded(sw, 3));

    scenario.cluster().depose(scenario.partitionOf(sw));
    sw.receive(1, new byte[60]);
    scenario.pass(Duration.ofMillis(10));
    scenario.cluster().elect(scenario.partitionOf(sw), 2);

    assertThat(scenario.packets(2)).hasSize(1);
  }

  @Test
  void shouldImplyMastershipByLeadershipOnOpenFlow10() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_0, 2);
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.allFlowsAdded(sw, 3));

    sw.receive(1, new byte[60]);
    scenario.pass(Duration.ofMillis(10));

    assertThat(scenario.masters(sw)).containsExactly(1);
    assertThat(scenario.packets(1)).extracting(PacketIn::inPort).containsExactly(1);
    assertThat(scenario.packets(2)).isEmpty();
    assertThat(scenario.packets(3)).isEmpty();
  }

  @Test
  void shouldReportPortChanges() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);

    sw.setPort(2, false);
    scenario.pass(Duration.ofMillis(20));
    assertThat(scenario.view(2).topology().ports().get(sw.at(2)).up()).isFalse();

    // A change that only the next master has seen in time.
    scenario.cluster().depose(scenario.partitionOf(sw));
    sw.setPort(1, false);
    scenario.pass(Duration.ofMillis(20));
    assertThat(scenario.view(2).topology().ports().get(sw.at(1)).up()).isTrue();
    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.pass(Duration.ofMillis(20));
    assertThat(scenario.view(2).topology().ports().get(sw.at(1)).up()).isFalse();
  }

  @Test
  void shouldReportThatASwitchIsGoneAndBack() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    scenario.pass(Duration.ofSeconds(1));

    for (int n = 1; n <= 3; n++) {
      sw.disconnect(scenario.replica(n));
    }
    Duration took = scenario.until(() -> !isConnected(sw));
    scenario.connectToAll(sw);
    scenario.until(() -> isConnected(sw));

    assertThat(took).isBetween(Duration.ofMillis(400), Duration.ofSeconds(2));
  }

  @Test
  void shouldReportASwitchThatANewLeaderNeverSaw() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);
    for (int n = 1; n <= 3; n++) {
      sw.disconnect(scenario.replica(n));
    }
    scenario.pass(Duration.ofMillis(100));

    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.pass(Duration.ofSeconds(1));
    assertThat(isConnected(sw)).as("within the grace period").isTrue();
    scenario.pass(Duration.ofSeconds(3));

    assertThat(isConnected(sw)).isFalse();
  }

  @Test
  void shouldMakeGoodAStrayReportOfAbsence() {
    SimulatedSwitch sw = scenario.settledSwitch(7, 2);

    scenario.submit(new NetworkCommand.DisconnectSwitch(sw.id()));

    assertThat(isConnected(sw)).isFalse();
    scenario.until(() -> isConnected(sw));
  }

  @Test
  void shouldAssignASwitchOnceALeaderOfTheSystemPartitionIsThere() {
    scenario.cluster().depose(PartitionId.SYSTEM);
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    scenario.connectToAll(sw);
    scenario.pass(Duration.ofSeconds(12));
    assertThat(scenario.view(1).partitionOf(sw.id())).isEmpty();

    scenario.cluster().elect(PartitionId.SYSTEM, 3);

    scenario.time().until(() -> scenario.masters(sw).size() == 1, Duration.ofSeconds(10));
  }

  @Test
  void shouldGiveUpASwitchThatNeverAnswersRoleRequests() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel channel = sw.connect(scenario.replica(1));
    channel.failRoles(new IllegalStateException("no answer"));
    scenario.pass(Duration.ofSeconds(3));
    assertThat(channel.isOpen()).isTrue();

    scenario.pass(Duration.ofSeconds(20));

    assertThat(channel.isOpen()).isFalse();
    assertThat(scenario.replica(1).channel(sw.id())).isEmpty();
  }

  @Test
  void shouldNotPesterASwitchThatHasNoSlaves() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    sw.haveNoSlaves();
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.pass(Duration.ofSeconds(10));

    assertThat(sw.requests()).filteredOn(request -> request.startsWith("SLAVE")).hasSize(2);
  }

  @Test
  void shouldPassOnAPacketOnceThoughTheSwitchSendsItToAllReplicas() {
    SimulatedSwitch equal = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    equal.haveNoSlaves();
    SimulatedSwitch roleless = scenario.newSwitch(8, OpenFlowVersion.OF_1_3, 2);
    SwitchError unsupported =
        new SwitchError(11, 1, "OFPET_ROLE_REQUEST_FAILED/OFPRRFC_UNSUP", Kind.OTHER);
    for (int n = 1; n <= 3; n++) {
      equal.connect(scenario.replica(n));
      roleless.connect(scenario.replica(n)).failRoles(new SwitchRefusedException(unsupported));
    }
    for (SimulatedSwitch sw : List.of(equal, roleless)) {
      scenario.until(() -> scenario.masters(sw).size() == 1);
      scenario.pass(Duration.ofSeconds(1));
      sw.receive(1, new byte[60]);
    }
    scenario.pass(Duration.ofMillis(10));

    assertThat(IntStream.rangeClosed(1, 3).mapToObj(scenario::packets).flatMap(List::stream))
        .extracting(PacketIn::dpid)
        .containsExactlyInAnyOrder(equal.id(), roleless.id());
  }

  @Test
  void shouldBecomeMasterOnceTheSwitchAnswersAgain() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel channel = sw.connect(scenario.replica(1));
    channel.failRoles(new IllegalStateException("no answer"));
    scenario.pass(Duration.ofSeconds(1));
    assertThat(scenario.masters(sw)).isEmpty();

    channel.answerRoles();

    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));
  }

  @ParameterizedTest
  @CsvSource({
    "11, 1, OFPET_ROLE_REQUEST_FAILED/OFPRRFC_UNSUP",
    "11, 2, OFPET_ROLE_REQUEST_FAILED/OFPRRFC_BAD_ROLE",
    "1, 1, OFPET_BAD_REQUEST/OFPBRC_BAD_TYPE"
  })
  void shouldTreatASwitchWithoutRolesLikeOneOfOpenFlow10(int type, int code, String text) {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel channel = sw.connect(scenario.replica(1));
    channel.failRoles(new SwitchRefusedException(new SwitchError(type, code, text, Kind.OTHER)));

    scenario.until(() -> scenario.allFlowsAdded(sw, BASE_RULES));

    assertThat(scenario.masters(sw)).containsExactly(1);
    assertThat(sw.requests()).noneMatch(request -> request.startsWith("MASTER"));
  }

  private boolean isConnected(SimulatedSwitch sw) {
    return scenario.view(1).topology().switches().get(sw.id()).connected();
  }
}
