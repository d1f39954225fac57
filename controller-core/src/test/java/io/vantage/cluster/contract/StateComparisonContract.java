package io.vantage.cluster.contract;

import static io.vantage.cluster.contract.RecordingMachine.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas compare their states, and repair one that differs. */
@InVirtualTime
public abstract class StateComparisonContract extends Contract {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  protected StateComparisonContract(Engine engine) {
    super(engine);
  }

  private TestCluster three() {
    return inMemory(3, directory, network, 1).start();
  }

  @Test
  void shouldFindEqualHashesThatChangeWithTheState() {
    try (TestCluster cluster = three()) {
      PartitionLog log = cluster.log(cluster.follower(P1), P1);
      StateHashes before = log.compareStates().join();
      log.propose(update("a")).join();
      StateHashes after = log.compareStates().join();
      assertThat(after.byReplica()).containsOnlyKeys(cluster.ids());
      assertThat(after.areEqual()).isTrue();
      assertThat(after.byReplica()).isNotEqualTo(before.byReplica());
      assertThat(log.alarms()).isEmpty();
    }
  }

  @Test
  void shouldWaitForTheHashOfAReplicaThatIsTooSlowForRaft() {
    try (TestCluster cluster = three()) {
      ReplicaId leader = cluster.leader(P1);
      network.delay(cluster.follower(P1), leader, Duration.ofSeconds(2));

      StateHashes found = cluster.log(leader, P1).compareStates().join();

      assertThat(found.byReplica()).containsOnlyKeys(cluster.ids());
    }
  }

  @Test
  void shouldLeaveOutAReplicaThatIsCutOff() {
    try (TestCluster cluster = three()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId unreachable = cluster.follower(P1);
      network.isolate(unreachable, cluster.ids());

      assertThat(cluster.log(leader, P1).compareStates())
          .succeedsWithin(Duration.ofSeconds(10))
          .satisfies(
              found -> assertThat(found.byReplica()).hasSize(2).doesNotContainKey(unreachable));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReplaceAStateThatDiffersWithoutBeingAsked(boolean ofLeader) {
    try (TestCluster cluster = three()) {
      ReplicaId odd = ofLeader ? cluster.leader(P1) : cluster.follower(P1);
      cluster.log(odd, P1).propose(update("a")).join();
      cluster.agreed(P1);
      cluster.machine(odd, P1).diverge();
      Awaitility.await()
          .atMost(Duration.ofMinutes(6))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> cluster.machine(odd, P1).size() == 1);
      assertThat(cluster.agreed(P1)).containsExactly("a");
      for (ReplicaId id : cluster.ids()) {
        assertThat(cluster.log(id, P1).alarms())
            .singleElement()
            .asString()
            .contains("STATE_DIFFERS", "the state of " + odd + " differed");
      }
      assertThat(cluster.log(odd, P1).compareStates().join().areEqual()).isTrue();
    }
  }

  @Test
  void shouldCompareAReplicaSoonAfterItsStart() {
    try (TestCluster cluster = three()) {
      ReplicaId odd = cluster.follower(P1);
      cluster.log(odd, P1).propose(update("a")).join();
      cluster.stop(odd);
      cluster.launch(odd).join();
      cluster.machine(odd, P1).diverge();
      assertThat(cluster.agreed(P1)).containsExactly("a");
    }
  }

  @Test
  void shouldReplaceNothingWithoutAMajority() {
    try (TestCluster cluster = three()) {
      ReplicaId leader = cluster.leader(P1);
      cluster.stop(cluster.follower(P1));
      cluster.machine(leader, P1).diverge();
      PartitionLog log = cluster.log(leader, P1);
      assertThat(log.compareStates().join().areEqual()).isFalse();
      assertThat(log.alarms()).singleElement().asString().contains("no majority");
      log.propose(update("a")).join();
      assertThat(cluster.machine(leader, P1).applied()).containsExactly("only here", "a");
    }
  }
}
