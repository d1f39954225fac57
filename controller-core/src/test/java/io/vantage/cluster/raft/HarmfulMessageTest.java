package io.vantage.cluster.raft;

import static io.vantage.cluster.contract.RecordingMachine.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.vantage.cluster.Committed;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.TestCluster;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one update or one message must not do to a partition. */
@InVirtualTime
class HarmfulMessageTest {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  private LocalCluster three() {
    return LocalCluster.inMemory(3, directory, network, 1).start();
  }

  @Test
  void shouldRefuseGarbageBeforeItIsProposed() {
    try (LocalCluster cluster = three()) {
      assertThatThrownBy(() -> cluster.at(1).partition(P1).propose(update("garbage")).join())
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("that is garbage");
    }
  }

  @Test
  void shouldKeepGarbageOfAnotherReplicaOutOfTheLogAndTakeTheRestOfItsBatch() {
    try (LocalCluster cluster = three()) {
      ReplicaId sender = cluster.follower(P1);
      cluster.machine(sender, P1).checkNothing();
      List<CompletableFuture<Committed>> sent =
          Stream.of("a", "b", "garbage", "c")
              .map(id -> cluster.log(sender, P1).propose(update(id)))
              .toList();
      assertThatThrownBy(sent.get(2)::join).hasMessageContaining("that is garbage");
      assertThat(ByteBuffer.wrap(sent.get(3).join().result()).getInt()).isEqualTo(3);
      assertThat(cluster.agreed(P1)).containsExactly("a", "b", "c");
    }
  }

  @Test
  void shouldSkipAnUnreadableEntryOnAllReplicasAndReportIt() {
    try (LocalCluster cluster = three()) {
      PartitionLog log = cluster.log(cluster.leader(P1), P1);
      RaftReplica leader = cluster.at(cluster.leader(P1)).engine(P1).replica;
      log.propose(update("a")).join();
      LocalCluster.onRaftThread(leader, () -> leader.appender.append(new byte[3])).join();
      cluster.log(cluster.follower(P1), P1).propose(update("b")).join();
      assertThat(cluster.agreed(P1)).containsExactly("a", "b");
      for (ReplicaId id : cluster.ids()) {
        assertThat(cluster.at(id).isOperational()).isTrue();
        assertThat(cluster.log(id, P1).alarms()).singleElement().asString().contains("skipped");
      }
    }
  }

  @Test
  void shouldRefuseAnAbsurdTerm() {
    try (LocalCluster cluster = three()) {
      Leadership before = cluster.log(cluster.leader(P1), P1).leadership();
      long term = Long.MAX_VALUE;
      for (ReplicaId to : cluster.ids()) {
        refused(cluster, to, "vote", new VoteRequest(term, "r1", term, term), "implausible term");
        refused(cluster, to, "poll", new PollRequest(term, "r1", term, term), "implausible term");
        Object append = new AppendRequest(term, "r1", 0, 0, new ArrayList<>(), 0);
        refused(cluster, to, "append", append, "implausible term");
      }
      cluster.at(1).partition(P1).propose(update("a")).join();
      assertThat(cluster.at(2).partition(P1).leadership()).isEqualTo(before);
    }
  }

  @Test
  void shouldRefuseToRaiseALevelThatDoesNotExist() {
    try (LocalCluster cluster = three()) {
      ReplicaId leader = cluster.leader(P1);
      assertThatThrownBy(() -> cluster.at(leader).raiseLevel(new FeatureLevel(99)).join())
          .hasMessageContaining("this release supports only");
      assertThat(cluster.at(leader).level()).isEqualTo(FeatureLevel.SUPPORTED);
    }
  }

  private static void refused(
      LocalCluster cluster, ReplicaId to, String kind, Object message, String why) {
    byte[] bytes = new EngineMessages().encode(message);
    assertThatThrownBy(() ->
            cluster.at(to).messaging.receive(TestCluster.id(1), "raft/p1-" + kind, bytes).join())
        .hasMessageContaining(why);
  }
}
