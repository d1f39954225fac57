package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static io.vantage.seer.elector.SeerCluster.TIMEOUT;
import static io.vantage.seer.elector.SeerCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.DefaultSettings;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InVirtualTime
class HandoverTest {
  @TempDir Path directory;

  /** Prefers r2 while the leader runs, and r3 once its process has ended. */
  private static final class Undecided implements Strategy {
    @Override
    public List<Decision> decide(Situation situation) {
      return situation.partitions().keySet().stream()
          .<Decision>map(partition -> new Decision.Stay(partition, "as good as any"))
          .toList();
    }

    @Override
    public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
      return gone.isPresent() ? ranked(3, 2) : ranked(2, 3);
    }

    private static List<Candidate> ranked(Integer... numbers) {
      return Stream.of(numbers).map(number -> new Candidate(id(number), 1, Map.of(), "")).toList();
    }
  }

  @Test
  void shouldTellALeaderWhoServesBestWhileItRunsAndTheOthersWhoDoesAfterItsEnd() {
    SeerSettings settings = DefaultSettings.of("undecided");
    try (SeerCluster cluster =
        new SeerCluster(3, directory, settings, Optional.of(name -> new Undecided()))) {
      cluster.lead(P1, id(1));

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            assertThat(successorsAt(cluster, 1)).containsExactly(id(2), id(3));
            assertThat(successorsAt(cluster, 2)).containsExactly(id(3), id(2));
            assertThat(successorsAt(cluster, 3)).containsExactly(id(3), id(2));
          });
    }
  }

  private static List<ReplicaId> successorsAt(SeerCluster cluster, int replica) {
    return cluster.at(id(replica)).cluster().partition(P1).preferredSuccessors();
  }
}
