package io.vantage.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final List<Replica> MEMBERS =
      List.of(new Replica(R1, "127.0.0.1", 7000), new Replica(new ReplicaId("r2"), "h", 7000));

  @Test
  void shouldHaveOneDataPartitionPerReplicaByDefault() {
    TestSettings settings = TestSettings.lan(R1, MEMBERS, Path.of("x"));
    assertThat(settings.given().partitions())
        .containsExactly(PartitionId.SYSTEM, PartitionId.data(1), PartitionId.data(2));
    assertThat(settings.withDataPartitions(0).given().partitions())
        .containsExactly(PartitionId.SYSTEM);
  }

  @Test
  void shouldTakeAProposalDeadlineShorterThanTheElectionTimeout() {
    Duration timeout = Duration.ofSeconds(10);
    assertThat(ClusterSettings.Timing.of(15_000, 250).withProposal(timeout).proposal())
        .isEqualTo(timeout);
  }

  @Test
  void shouldNameWhatIsWrong() {
    assertThatThrownBy(() -> TestSettings.lan(new ReplicaId("r9"), MEMBERS, Path.of("x")))
        .hasMessageContaining("replica r9 is not among the replicas");
    assertThatThrownBy(
            () -> TestSettings.lan(R1, List.of(MEMBERS.get(0), MEMBERS.get(0)), Path.of("x")))
        .hasMessageContaining("r1 is listed twice");
    assertThatThrownBy(() -> ClusterSettings.Timing.of(100, 80))
        .hasMessageContaining("at most a third of the election timeout");
    assertThatThrownBy(() -> TestSettings.lan(R1, MEMBERS, Path.of("x")).withCompactBytes(10))
        .hasMessageContaining("at least the segment size");
    assertThatThrownBy(() -> new ClusterSettings.Limits(0, 4096, 8192, 8192))
        .hasMessageContaining("queued updates must be positive, not 0");
  }
}
