package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.cli.Main;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every host reaches every other, on Open vSwitch, with three replicas. One cluster meets all
 * topologies, and has to forget each before the next: the switches have the same numbers.
 */
@Tag("mininet")
class PingAllTest {

  @TempDir static Path directory;

  private static Laboratory lab;

  @BeforeAll
  static void start() {
    lab = new Laboratory(directory, List.of("forwarding"));
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @AfterEach
  void forget() {
    lab.forgetNetwork(TIMEOUT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fattree,4", "torus,3,3", "zoo,src/test/resources/e2e/lakes.graphml"})
  void shouldConnectEveryPairOfHosts(String topology) {
    pingAll(topology, "OpenFlow13");
    awaitHosts();
  }

  @Test
  void shouldConnectEveryPairOfHostsOnOpenFlow10() {
    pingAll("ring,4", "OpenFlow10");
    awaitHosts();
  }

  @Test
  void shouldConnectEveryPairOfHostsWithTheLearningSwitch() {
    replace("forwarding", "learning-switch");
    try {
      pingAll("ring,4", "OpenFlow13");
      assertThat(hosts()).as("hosts, which the learning switch does not tell").isEmpty();
    } finally {
      replace("learning-switch", "forwarding");
    }
  }

  private static void pingAll(String topology, String protocols) {
    LabNetwork network = lab.connect(topology, protocols);
    lab.awaitNetwork();

    LabNetwork.PingReport report =
        lab.network().pingAll(Duration.ofSeconds(10), /* parallel= */ 64);

    long hosts = network.size().hosts();
    assertThat(report.sent()).isEqualTo(hosts * (hosts - 1));
    assertThat(report.received()).as("answered: %s", report).isEqualTo(report.sent());
  }

  private static void awaitHosts() {
    Laboratory.await(
        "every host to be known with its address",
        TIMEOUT,
        () ->
            hosts().stream()
                    .filter(
                        host -> host.addresses().stream().anyMatch(ip -> ip.startsWith("10.0.")))
                    .count()
                == lab.network().size().hosts(),
        PingAllTest::hosts);
  }

  private static List<HostResponse> hosts() {
    return lab.api(TopologyApi.class).listHosts(Optional.empty());
  }

  private static void replace(String app, String by) {
    run("stop", app, AppOnReplica.State.STOPPED);
    run("start", by, AppOnReplica.State.RUNNING);
  }

  private static void run(String verb, String app, AppOnReplica.State state) {
    assertThat(Main.commandLine().execute("app", verb, app)).isZero();
    for (LocalReplica replica : lab.cluster().replicas()) {
      ClusterProcesses.await(
          app + " to be " + state + " at " + replica.id(),
          TIMEOUT,
          () -> {
            AppOnReplica there = lab.api(AppApi.class).getApp(app).replicas().get(replica.id());
            return there != null && there.state() == state;
          });
    }
  }
}
