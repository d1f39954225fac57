package io.vantage.cluster.raft;

import static io.vantage.cluster.raft.LocalCluster.onRaftThread;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.contract.RejoinContract;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class NonVotingRejoinTest extends RejoinContract {

  NonVotingRejoinTest() {
    super(LocalCluster::new);
  }

  /** A candidate that counts on a vote which it cannot get would depose leaders in vain. */
  @Test
  void shouldEncourageNoCandidateWhileItHasNoVote() throws IOException {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId replaced = cluster.follower(P1);
      RaftReplica lonely = cluster.at(other(cluster, leader, replaced)).engine(P1).replica;
      cluster.stop(replaced);
      delete(directory.resolve(replaced.name()));
      network.isolate(leader, cluster.ids());
      long term = lonely.getTerm();

      cluster.launch(replaced);

      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .during(Duration.ofSeconds(2))
          .until(() -> lonely.getTerm() == term);
    }
  }

  /** Whose log ends before that of the leader begins has lost nothing. */
  @Test
  void shouldVoteWhenItStartsThoughItNeedsASnapshot() {
    LocalCluster small =
        new LocalCluster(3, directory, network, settings -> settings.withCompactBytes(256 << 10));
    try (LocalCluster cluster = small.start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId behind = cluster.follower(P1);
      RaftReplica leading = cluster.at(leader).engine(P1).replica;
      network.isolate(behind, cluster.ids());
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> {
            cluster.log(leader, P1).propose(RecordingMachine.update("a", 30_000)).join();
            return onRaftThread(leading, () -> leading.getLogReader().getFirstIndex()) > 1;
          });
      AtomicInteger answers = new AtomicInteger();
      network.filter((from, to, subject, answer, payload) -> {
        if (answer && from.equals(behind) && subject.equals("raft/p1-append")) {
          answers.incrementAndGet();
        }
        return !subject.equals("raft/p1-install") && !subject.equals("raft/p1-poll");
      });
      network.heal();
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> answers.get() > 0);
      cluster.stop(behind);
      cluster.launch(behind);
      Awaitility.await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> cluster.at(behind).engine(P1).replica.mayLead());
    }
  }
}
