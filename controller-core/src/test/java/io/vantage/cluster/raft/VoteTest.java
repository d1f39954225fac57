package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.raft.engine.Workaround;
import io.vantage.cluster.raft.storage.DiskGuard;
import io.vantage.cluster.raft.storage.VoteGuard;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** At most one vote per term (Raft, section 5.2). */
@InVirtualTime
class VoteTest {
  private static final Serializer WIRE = Serializer.using(RaftNamespaces.RAFT_PROTOCOL);

  @TempDir private Path directory;

  @Test
  void shouldVoteOncePerTermAlsoAfterARestart() throws IOException {
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(3, "r2")).isFalse();
      assertThat(guard.claim(2, "r1")).isFalse();
    }
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.claim(3, "r2")).isFalse();
      assertThat(guard.claim(2, "r2")).isFalse();
      assertThat(guard.claim(3, "r1")).isTrue();
      assertThat(guard.claim(4, "r2")).isTrue();
    }
  }

  @Test
  void shouldKeepTheVoteBeforeWhenAWriteIsTorn() throws IOException {
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.claim(1, "r1")).isTrue();
      assertThat(guard.claim(2, "r2")).isTrue();
    }
    try (FileChannel file = FileChannel.open(directory.resolve("vote"), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 0, 0, 0, 3}), 512);
    }
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.claim(1, "r2")).isFalse();
      assertThat(guard.claim(1, "r1")).isTrue();
    }
  }

  @Test
  void shouldKnowWhetherItsDiskIsNewAndGiveNoVoteThatAnEarlierDiskMayHaveGiven()
      throws IOException {
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.remembers()).isFalse();
      guard.renounce(3);
    }
    try (VoteGuard guard = new VoteGuard(directory, new DiskGuard(failure -> {}))) {
      assertThat(guard.remembers()).isTrue();
      assertThat(guard.claim(3, "r1")).isFalse();
      assertThat(guard.claim(4, "r1")).isTrue();
    }
  }

  /** Either workaround alone prevents the second vote; without both the engine gives it. */
  @ParameterizedTest
  @CsvSource({"true,true,false", "true,false,false", "false,true,false", "false,false,true"})
  void shouldNotGrantASecondVoteInATermAfterItsLeaderWasLost(
      boolean guard, boolean keep, boolean granted) {
    Set<Workaround> workarounds = EnumSet.allOf(Workaround.class);
    if (!guard) {
      workarounds.remove(Workaround.VOTE_GUARD);
    }
    if (!keep) {
      workarounds.remove(Workaround.KEEP_VOTE);
    }
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster =
            LocalCluster.inMemory(3, directory, network, 0, workarounds).start()) {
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
      assertThat(vote(cluster, voter, second, term)).isEqualTo(granted);
    }
  }

  /** Else a leader without them could be elected by it and others that never had them. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotVoteForWhoLacksTheEntriesOfItsSnapshot(boolean enabled) {
    Set<Workaround> workarounds = EnumSet.allOf(Workaround.class);
    if (!enabled) {
      workarounds.remove(Workaround.EMPTY_LOG);
    }
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster =
            LocalCluster.inMemory(3, directory, network, 0, workarounds).start()) {
      PartitionId system = PartitionId.SYSTEM;
      ReplicaId leader = cluster.leader(system);
      ReplicaId voter = cluster.follower(system);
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

      long term = replica.getTerm() + 5;
      assertThat(vote(cluster, voter, leader, term, 999)).isEqualTo(!enabled);
      assertThat(vote(cluster, voter, leader, term + 1, 1000)).isTrue();
    }
  }

  private static boolean vote(
      LocalCluster cluster, ReplicaId voter, ReplicaId candidate, long term) {
    return vote(cluster, voter, candidate, term, 1_000_000);
  }

  private static boolean vote(
      LocalCluster cluster, ReplicaId voter, ReplicaId candidate, long term, long lastIndex) {
    VoteRequest request =
        VoteRequest.builder()
            .withTerm(term)
            .withCandidate(MemberId.from(candidate.name()))
            .withLastLogIndex(lastIndex)
            .withLastLogTerm(term - 1)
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
