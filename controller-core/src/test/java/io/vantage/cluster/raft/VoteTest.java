package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.cluster.raft.atomix.storage.VoteGuard;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At most one vote per term (Raft, section 5.2). */
@InVirtualTime
class VoteTest {
  private static final Serializer WIRE = new EngineMessages();

  @TempDir private Path directory;

  private VoteGuard open(String replica) {
    return new VoteGuard(directory, new ReplicaId(replica), new DiskGuard(failure -> {}));
  }

  @Test
  void shouldVoteOncePerTermAlsoAfterARestart() throws IOException {
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(3, "r2")).isFalse();
      assertThat(guard.claim(2, "r1")).isFalse();
    }
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.claim(3, "r2")).isFalse();
      assertThat(guard.claim(2, "r2")).isFalse();
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(4, "r2")).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 512})
  void shouldKeepItsLatestVoteWhenOneCopyIsDamaged(int offset) throws IOException {
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.claim(1, "r1")).isTrue();
      assertThat(guard.claim(2, "r2")).isTrue();
    }
    try (FileChannel file = FileChannel.open(directory.resolve("vote"), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(512), offset);
    }
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.claim(2, "r1")).isFalse();
      assertThat(guard.claim(2, "r2")).isTrue();
    }
  }

  @Test
  void shouldNotTakeTheVotesOfAnotherReplicaForItsOwn() {
    try (VoteGuard guard = open("r1")) {
      guard.renounce(3, 0);
    }
    try (VoteGuard guard = open("r2")) {
      assertThat(guard.hasRecord()).isFalse();
      assertThat(guard.copiedFrom()).contains("r1");
    }
    try (VoteGuard guard = open("r1")) {
      assertThat(guard.hasRecord()).isTrue();
    }
  }

  @Test
  void shouldKnowWhetherItsDiskIsNewAndGiveNoVoteThatAnEarlierDiskMayHaveGiven()
      throws IOException {
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.hasRecord()).isFalse();
      guard.renounce(3, 0);
    }
    try (VoteGuard guard = open("r3")) {
      assertThat(guard.hasRecord()).isTrue();
      assertThat(guard.claim(3, "r1")).isFalse();
      assertThat(guard.claim(4, "r1")).isTrue();
    }
  }

  /** The engine alone forgets its vote when it loses the leader of the same term. */
  @Test
  void shouldNotGrantASecondVoteInATermAfterItsLeaderWasLost() {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 0).start()) {
      PartitionId system = PartitionId.SYSTEM;
      cluster.leader(system);
      ReplicaId voter = cluster.follower(system);
      RaftReplica replica = cluster.at(voter).engine(system).replica;
      network.isolate(voter, cluster.ids());
      long term = replica.getTerm() + 5;
      ReplicaId first = cluster.ids().stream().filter(id -> !id.equals(voter)).findFirst().get();
      ReplicaId second =
          cluster.ids().stream()
              .filter(id -> !id.equals(voter) && !id.equals(first))
              .findFirst()
              .get();
      assertThat(vote(cluster, voter, first, term)).isTrue();
      CompletableFuture.runAsync(
              () -> {
                replica.setLeader(MemberId.from(first.name()));
                replica.setLeader(null);
              },
              replica.getThreadContext())
          .join();
      assertThat(vote(cluster, voter, second, term)).isFalse();
      // Either of the two workarounds suffices, so check the second one on its own too.
      assertThat(LocalCluster.onRaftThread(replica, replica::getLastVotedFor))
          .isEqualTo(MemberId.from(first.name()));
    }
  }

  /** The vote file alone must prevent a second vote, even if the engine has forgotten the first. */
  @Test
  void shouldNotGrantASecondVoteThatTheEngineWouldGrant() {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 0).start()) {
      ReplicaId voter = cluster.follower(PartitionId.SYSTEM);
      RaftReplica replica = cluster.at(voter).engine(PartitionId.SYSTEM).replica;
      network.isolate(voter, cluster.ids());
      long term = replica.getTerm() + 5;
      List<ReplicaId> others = cluster.at(voter).others();

      assertThat(vote(cluster, voter, others.get(0), term)).isTrue();
      CompletableFuture.runAsync(
              () -> EngineField.of(RaftContext.class, "lastVotedFor").set(replica, null),
              replica.getThreadContext())
          .join();

      assertThat(vote(cluster, voter, others.get(1), term)).isFalse();
    }
  }

  /**
   * A replica can be left with a snapshot and an empty log. A candidate with a longer log of an
   * earlier term lacks entries that this replica has acknowledged (Raft, section 5.4.1).
   */
  @Test
  void shouldNotVoteForWhoLacksTheEntriesOfItsSnapshot() {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 0).start()) {
      PartitionId system = PartitionId.SYSTEM;
      cluster.move(system, cluster.follower(system)); // so that an earlier term exists
      ReplicaId leader = cluster.leader(system);
      ReplicaId voter = cluster.follower(system);
      cluster.log(voter, system).propose(RecordingMachine.update("kept")).join();
      cluster.agreed(system);
      RaftReplica replica = cluster.at(voter).engine(system).replica;
      network.isolate(voter, cluster.ids());
      CompletableFuture.runAsync(
              () -> {
                Snapshot snapshot =
                    replica.getSnapshotStore().newSnapshot(1000, new WallClockTimestamp());
                try (SnapshotWriter writer = snapshot.openWriter()) {
                  writer.writeLong(0);
                }
                snapshot.complete();
                replica.getLogWriter().reset(1001);
              },
              replica.getThreadContext())
          .join();
      long term = replica.getTerm();

      assertThat(vote(cluster, voter, leader, term + 5, term, 999)).as("a shorter log").isFalse();
      assertThat(vote(cluster, voter, leader, term + 6, term - 1, 2000))
          .as("a longer log of an earlier term")
          .isFalse();
      assertThat(vote(cluster, voter, leader, term + 7, term, 1000)).isTrue();
    }
  }

  private static boolean vote(
      LocalCluster cluster, ReplicaId voter, ReplicaId candidate, long term) {
    return vote(cluster, voter, candidate, term, term - 1, 1_000_000);
  }

  private static boolean vote(
      LocalCluster cluster,
      ReplicaId voter,
      ReplicaId candidate,
      long term,
      long lastTerm,
      long lastIndex) {
    VoteRequest request =
        VoteRequest.builder()
            .withTerm(term)
            .withCandidate(MemberId.from(candidate.name()))
            .withLastLogIndex(lastIndex)
            .withLastLogTerm(lastTerm)
            .build();
    VoteResponse response =
        WIRE.decode(
            cluster
                .at(voter)
                .messaging
                .receive(candidate, "raft/system-vote", WIRE.encode(request))
                .orTimeout(20, TimeUnit.SECONDS)
                .join());
    assertThat(response.term()).isEqualTo(term);
    return response.voted();
  }
}
