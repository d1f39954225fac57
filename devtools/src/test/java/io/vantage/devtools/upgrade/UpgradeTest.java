package io.vantage.devtools.upgrade;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.ComparisonResponse;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.UpgradeApi;
import io.vantage.server.api.network.AlarmApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Topologies;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade of real processes from this build to the {@link NextRelease}, as
 * docs/operations/upgrade.md describes it. It prints the pauses that clients see.
 */
@Tag("processes")
class UpgradeTest {
  private enum Release {
    CURRENT,
    NEXT
  }

  @TempDir private Path directory;
  @TempDir private Path nextClasses;
  private List<LocalReplica> replicas;
  private List<ApiClient> clients;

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
    clients = replicas.stream().map(each -> new ApiClient(List.of(each.url()), TIMEOUT)).toList();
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
      try (CommandLoad load = new CommandLoad(clients, switches(), 2, Duration.ofMillis(20))) {
        replace(0, Release.NEXT, load);
        assertThatThrownBy(() -> api(0, UpgradeApi.class).finishUpgrade(false))
            .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(409))
            .hasMessageContaining("r2 still runs an older release");
        replace(1, Release.NEXT, load);
        replace(0, Release.CURRENT, load);
        replace(2, Release.NEXT, load);
        replace(0, Release.NEXT, load);
        assertThat(api(0, UpgradeApi.class).getUpgrade().level()).isEqualTo(NextRelease.LEVEL - 1);
        assertThat(api(1, UpgradeApi.class).finishUpgrade(false).level())
            .isEqualTo(NextRelease.LEVEL);
        List<ComparisonResponse> compared = api(2, PartitionApi.class).compareStates();
        report("level raised", load);
        load.close();
        assertThat(compared.stream().flatMap(each -> each.replicas().stream()))
            .hasSize(9)
            .allMatch(replica -> replica.hash().isPresent());
        assertThat(compared).allMatch(ComparisonResponse::equal);
        assertThat(load.acknowledgedCount()).isGreaterThan(100);
        assertThat(load.lost(TIMEOUT)).isEmpty();
        assertThat(api(0, AlarmApi.class).listAlarms(Optional.empty()))
            .noneMatch(alarm -> alarm.message().startsWith("partition"));
        assertThat(network.pingAll().unanswered()).isEmpty();
      }
    }
  }

  private <T> T api(int replica, Class<T> api) {
    return clients.get(replica).of(api);
  }

  private List<DatapathId> switches() {
    return api(0, SwitchApi.class).listSwitches().stream().map(SwitchResponse::id).toList();
  }

  private void replace(int number, Release release, CommandLoad load) throws IOException {
    LocalReplica replica = replicas.get(number);
    ReplicaId id = new ReplicaId(replica.id());
    api(number, ReplicaApi.class).drainReplica(id);
    ClusterProcesses.await(
        "the drain",
        TIMEOUT,
        () ->
            api(number, PartitionApi.class).listPartitions().stream()
                .noneMatch(partition -> partition.leader().equals(Optional.of(id))));
    assertThat(replica.stop(TIMEOUT)).isTrue();
    start(replica, release);
    awaitReady(replica);
    api(number, ReplicaApi.class).undrainReplica(id);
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
        replica.id(),
        TIMEOUT,
        () -> api(replica.number() - 1, HealthApi.class).getHealth().ready());
  }
}
