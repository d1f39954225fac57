package io.vantage.devtools.e2e;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.MatchText;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/**
 * Takes the pictures of the documentation, and pictures of a small and a large network, to {@code
 * devtools/target/pictures}. It takes some minutes, and runs only when asked for by name.
 */
class PagePictures {
  private static final Path PICTURES = Path.of("target", "pictures");
  private static final int REPLICAS = 3;
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private Browser browser;

  @BeforeEach
  void startBrowser() throws IOException {
    Files.createDirectories(PICTURES);
    browser = new Browser(Files.createDirectory(directory.resolve("browser")), 1500, 860);
  }

  @AfterEach
  void stopBrowser() {
    browser.close();
  }

  @Test
  void shouldShowALeaderMoveAwayFromADelay() throws IOException {
    TopologySpec topology = Topologies.of("internet2");
    Sites sites = new Sites(topology);
    try (WanEmulator emulator = new WanEmulator(sites, sites.median(REPLICAS));
        ClusterProcesses cluster = start(plan(REPLICAS).throughWanEmulator());
        EmulatedNetwork network = new EmulatedNetwork(topology, emulator::controllers)) {
      cluster.setStrategy("off");
      List<DatapathId> switches = cluster.awaitNetwork(network.size());
      try (CommandLoad load =
          new CommandLoad(cluster.clients(), switches, REPLICAS, Duration.ofMillis(250))) {
        open(cluster, "tab=seer");
        pass(Duration.ofSeconds(15)); // Keep the cold start out of the chart.
        cluster.setStrategy("vantage");
        pass(Duration.ofSeconds(40));
        int leader = cluster.leaderOf("p1", 0);
        String delayed = cluster.replicas().get(leader).id();
        browser.evaluate(
            "document.querySelector(`[data-key='wan %s']`).select()".formatted(delayed));
        browser.type("60" + Keys.ENTER);
        ClusterProcesses.await(
            "p1 to leave " + delayed, SOON, () -> cluster.leaderOf("p1", 0) != leader);
        pass(Duration.ofSeconds(20));
        browser.evaluate("document.activeElement.blur()");
        takeInBothThemes("web-ui");
      }
    }
  }

  @Test
  void shouldShowLoadRulesAndATrace() throws IOException {
    try (ClusterProcesses cluster = start(plan(1));
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("tree,3,2"), cluster.controllers())) {
      cluster.awaitNetwork(network.size());
      network.hosts().forEach(EmulatedHost::announce);
      var pings = network.startPings(Duration.ofMillis(20));
      open(cluster, "tab=details");
      browser.await("the load", SOON, "document.querySelector('#details table') !== null");
      takeInBothThemes("web-ui-load");
      pings.stop();
      List<FlowRule> drops =
          Stream.of("tcp,tcp_dst=80", "tcp,tcp_dst=23", "udp,udp_dst=69")
              .map(match ->
                  FlowRule.on(new DatapathId(5))
                      .table(0)
                      .match(MatchText.parse(match))
                      .owner("lab")
                      .build())
              .toList();
      CommandLoad.addRules(cluster.clients().get(0), drops, Optional.empty());
      open(cluster, "tab=trace&trace=h1+h5+tcp/80");
      browser.await("the fault", SOON, "document.querySelector('.verdict.bad') !== null");
      takeInBothThemes("web-ui-trace");
      browser.resize(1300, 380);
      open(cluster, "table=rules");
      takeInBothThemes("web-ui-rules");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"linear,3", "torus,20,25"})
  void shouldShowANetworkOfAnySize(String topology) throws IOException {
    try (ClusterProcesses cluster = start(plan(1));
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of(topology), cluster.controllers())) {
      List<DatapathId> switches = cluster.awaitNetwork(network.size());
      network.hosts().stream().limit(3).forEach(EmulatedHost::announce);
      open(cluster, "chosen=switch+" + switches.get(0));
      takeInBothThemes("switches-" + network.size().switches());
    }
  }

  private static LocalClusterPlan plan(int replicas) {
    return new LocalClusterPlan(replicas, 1, List.of("forwarding"), "text");
  }

  private ClusterProcesses start(LocalClusterPlan plan) throws IOException {
    return new ClusterProcesses(directory.resolve("cluster"), plan);
  }

  private void open(ClusterProcesses cluster, String parameters) {
    browser.open("about:blank");
    browser.open(ApiClient.webUiOf(cluster.replicas().get(0).url()) + "&theme=light&" + parameters);
    browser.await("the map", SOON, "document.querySelector('#ends option') !== null");
    pass(Duration.ofSeconds(4));
  }

  private void takeInBothThemes(String name) throws IOException {
    browser.screenshot(PICTURES.resolve(name + ".png"));
    browser.evaluate("document.getElementById('theme').click()");
    browser.screenshot(PICTURES.resolve(name + "-dark.png"));
  }

  /** Lets the curves of the page grow. */
  private static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    ClusterProcesses.await("time to pass", time.plus(SOON), () -> System.nanoTime() - end > 0);
  }
}
