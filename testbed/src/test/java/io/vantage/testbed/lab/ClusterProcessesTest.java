package io.vantage.testbed.lab;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that a bench or an experiment has started. */
@Tag("processes")
class ClusterProcessesTest {

  @TempDir private Path directory;

  @Test
  void shouldEndWithTheProcessThatUsesThem() throws IOException {
    LocalReplica replica =
        new LocalCluster(directory)
            .setUp(new LocalClusterPlan(1, 1, List.of("forwarding"), "text"))
            .get(0);
    HealthApi health = new ApiClient(List.of(replica.url()), TIMEOUT).of(HealthApi.class);
    Process user = new ProcessBuilder("sleep", "600").start();
    try {
      ProcessHandle process =
          replica.start(
              ReplicaProcess.commandWith(
                  user.toHandle(), replica, ReplicaProcess.Jit.QUICK, List.of()));
      await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(health.getHealth().ready()).isTrue());
      assertThat(process.isAlive()).isTrue();
      user.destroyForcibly();
      assertThat(process.onExit()).succeedsWithin(TIMEOUT);
    } finally {
      user.destroyForcibly();
      replica.kill();
    }
  }
}
