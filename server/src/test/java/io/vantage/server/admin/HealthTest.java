package io.vantage.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.fake.FakeCluster;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class HealthTest {
  private static final PartitionId P1 = PartitionId.data(1);

  private static final class Idle implements StateMachine {
    @Override
    public byte[] apply(long index, long term, long timeMillis, byte[] update) {
      return update;
    }

    @Override
    public Image capture() {
      return out -> {};
    }

    @Override
    public void restore(long index, InputStream in) {
      // It has no state.
    }
  }

  @Test
  void shouldNotBeReadyWhileAPartitionDoesNotFollowItsLog() {
    try (var cluster = new FakeCluster(new ReplicaId("r1"), 1, partition -> new Idle())) {
      assertThat(Health.of(cluster, true).ready()).isTrue();

      cluster.fail(P1, "its state is lost here");

      assertThat(Health.of(cluster, true).reasons())
          .containsExactly("partition p1: its state is lost here");
    }
  }

  @Test
  void shouldNotBeReadyWhileAPartitionLags() {
    try (var cluster = new FakeCluster(new ReplicaId("r1"), 1, partition -> new Idle())) {
      cluster.lag(P1);

      assertThat(Health.of(cluster, true).reasons())
          .containsExactly("partition p1 is far behind its leader");
    }
  }
}
