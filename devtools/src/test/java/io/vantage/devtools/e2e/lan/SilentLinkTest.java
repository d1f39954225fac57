package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;

import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Open vSwitch returns the probes that go through its own table, which the verdict needs. */
@Tag("mininet")
class SilentLinkTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"OpenFlow13", "OpenFlow10"})
  void shouldNoticeALinkThatCarriesNothing(String protocol) throws IOException {
    try (Laboratory lab = new Laboratory(directory, "ring,3", protocol, "forwarding")) {
      lab.awaitNetwork();
      long before = verdicts(lab);

      lab.network()
          .run(Map.of("cmd", "ofctl", "args", List.of("mod-port", "s1", "2", "no-forward")));
      long begin = System.nanoTime();
      ClusterProcesses.await(
          "the link to go",
          TIMEOUT,
          () -> lab.api(TopologyApi.class).listLinks(Optional.empty(), false).size() == 5);
      System.out.printf(
          "%s: gone after %d ms%n", protocol, (System.nanoTime() - begin) / 1_000_000);

      ClusterProcesses.await("the verdict in a log", TIMEOUT, () -> verdicts(lab) == before + 1);
      lab.forgetNetwork(TIMEOUT);
    }
  }

  private static long verdicts(Laboratory lab) throws IOException {
    long count = 0;
    for (LocalReplica replica : lab.cluster().replicas()) {
      // Which of them has the log depends on the logging configuration on the class path.
      Path log = Files.exists(replica.logFile()) ? replica.logFile() : replica.outputFile();
      count +=
          Files.readAllLines(log).stream()
              .filter(line -> line.contains("carries no traffic"))
              .count();
    }
    return count;
  }
}
