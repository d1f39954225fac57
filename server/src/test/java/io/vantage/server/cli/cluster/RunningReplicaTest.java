package io.vantage.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.rest.TestApi;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunningReplicaTest {
  @Test
  void shouldTellWhoAnswersAndWhereItsDataLies() {
    try (TestApi api = new TestApi()) {
      List<RunningReplica> found =
          RunningReplica.at(List.of("http://127.0.0.1:1", api.url(), api.url()));

      assertThat(found).hasSize(1);
      RunningReplica replica = found.get(0);
      assertThat(replica.id()).isEqualTo("r1");
      assertThat(replica.process()).isEqualTo(ProcessHandle.current().pid());
      assertThat(replica.data()).isAbsolute();
      assertThat(replica.members()).extracting(member -> member.id().name()).containsExactly("r1");
      assertThat(replica.cluster()).as("set up by hand").isEmpty();
      assertThat(replica.notManagedError()).hasMessageContaining("kill " + replica.process());
    }
  }
}
