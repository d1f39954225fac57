package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a commit waits for. */
@InVirtualTime
class CommitTest {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"true, raft-server-p1-state", "false, partition-"})
  void shouldAnswerOnNoThreadThatHeartbeatsNeed(boolean atLeader, String thread) {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId proposer = atLeader ? cluster.leader(P1) : cluster.follower(P1);

      var answeredOn =
          cluster
              .log(proposer, P1)
              .propose(RecordingMachine.update("u"))
              .thenApply(committed -> Thread.currentThread().getName());

      assertThat(answeredOn.join()).startsWith(thread);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldNotifyFollowersOfACommitLongBeforeTheNextHeartbeat(int inARow) {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      for (int round = 0; round < 12; round++) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(33));
        ReplicaId proposer = cluster.ids().get(round % 3);
        long index = 0;
        for (int i = 0; i < inARow; i++) {
          index = cluster.log(proposer, P1).propose(RecordingMachine.update("u")).join().index();
        }

        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(8));

        for (ReplicaId id : cluster.ids()) {
          assertThat(cluster.log(id, P1).appliedIndex()).as("%s", id).isGreaterThanOrEqualTo(index);
        }
      }
    }
  }
}
