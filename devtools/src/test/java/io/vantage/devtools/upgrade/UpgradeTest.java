package io.vantage.devtools.upgrade;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.lab.RestClient;
import io.vantage.testbed.topology.Topologies;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade of real processes from this build to the {@link NextRelease}, as
 * docs/upgrade.md describes it. It prints the pauses that clients see.
 */
@Tag("slow")
class UpgradeTest {
  private enum Release {
    CURRENT,
    NEXT
  }

  @TempDir private Path directory;
  @TempDir private Path nextClasses;
  private List<LocalReplica> replicas;
  private RestClient rest;

  @AfterEach
  void killReplicas() {
    Optional.ofNullable(replicas).ifPresent(all -> all.forEach(LocalReplica::kill));
  }

  @Test
  void shouldUpgradeReplicaByReplicaUnderLoadAndGoBackUntilTheLevelIsRaised() throws Exception {
    NextRelease.compile(nextClasses);
    replicas =
        new LocalCluster(directory)
            .setUp(new LocalClusterPlan(3, 2, List.of("forwarding"), "text"));
    rest = new RestClient(replicas.stream().map(LocalReplica::url).toList(), TIMEOUT);
    for (LocalReplica replica : replicas) {
      start(replica, Release.CURRENT);
    }
    replicas.forEach(this::awaitReady);
    List<InetSocketAddress> controllers =
        replicas.stream()
            .map(replica -> new InetSocketAddress(replica.host(), LocalReplica.OPENFLOW_PORT))
            .toList();
    try (EmulatedNetwork network = new EmulatedNetwork(Topologies.of("ring,4"), controllers)) {
      ClusterProcesses.await("switches", TIMEOUT, () -> switches().size() == 4);
      try (CommandLoad load = new CommandLoad(rest, switches(), 2, Duration.ofMillis(20))) {
        replace(0, Release.NEXT, load);
        assertThatThrownBy(() -> rest.post(0, "/api/v1/upgrade/finish", Map.of()))
            .hasMessageContainingAll("409", "r2 still runs an older release");
        replace(1, Release.NEXT, load);
        replace(0, Release.CURRENT, load);
        replace(2, Release.NEXT, load);
        replace(0, Release.NEXT, load);
        assertThat(rest.get(0, "/api/v1/upgrade").path("level").asInt())
            .isEqualTo(NextRelease.LEVEL - 1);
        assertThat(rest.post(1, "/api/v1/upgrade/finish", Map.of()).path("level").asInt())
            .isEqualTo(NextRelease.LEVEL);
        JsonNode compared = rest.post(2, "/api/v1/comparisons", Map.of());
        report("level raised", load);
        load.close();
        assertThat(compared.findValues("hash")).hasSize(9).allMatch(JsonNode::isTextual);
        assertThat(compared.findValuesAsText("equal")).containsOnly("true");
        assertThat(load.acknowledgedCount()).isGreaterThan(100);
        assertThat(load.lost(TIMEOUT)).isEmpty();
        assertThat(rest.get(0, "/api/v1/alarms").findValuesAsText("message"))
            .noneMatch(what -> what.startsWith("partition"));
        ClusterProcesses.await("pings", TIMEOUT, () -> network.pingAll().lossPercent() == 0);
      }
    }
  }

  private List<String> switches() throws IOException {
    return rest.get(0, "/api/v1/switches").path("switches").findValuesAsText("id");
  }

  private void replace(int number, Release release, CommandLoad load) throws IOException {
    LocalReplica replica = replicas.get(number);
    String drain = "/api/v1/replicas/" + replica.id() + "/drain";
    rest.put(number, drain, Map.of());
    ClusterProcesses.await(
        "the drain",
        TIMEOUT,
        () ->
            !rest.get(number, "/api/v1/partitions")
                .findValuesAsText("leader")
                .contains(replica.id()));
    assertThat(replica.stop(TIMEOUT)).isTrue();
    start(replica, release);
    awaitReady(replica);
    rest.delete(number, drain);
    report(replica.id() + " runs " + release, load);
  }

  private static void report(String step, CommandLoad load) {
    System.out.printf(
        "%s: %d updates so far, longest pause %.0f ms%n",
        step, load.acknowledgedCount(), load.takeLongestGapMillis());
  }

  private void start(LocalReplica replica, Release release) throws IOException {
    List<String> command =
        ReplicaProcess.commandWith(
            ProcessHandle.current(), replica, ReplicaProcess.Jit.QUICK, List.of());
    if (release == Release.NEXT) {
      int classPath = command.indexOf("-cp") + 1;
      command.set(classPath, nextClasses + File.pathSeparator + command.get(classPath));
    }
    replica.start(command);
  }

  private void awaitReady(LocalReplica replica) {
    ClusterProcesses.await(
        replica.id(), TIMEOUT, () -> rest.get(replica.number() - 1, "/health") != null);
  }
}
