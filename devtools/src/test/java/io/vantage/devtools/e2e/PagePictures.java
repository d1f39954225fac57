package io.vantage.devtools.e2e;

import io.vantage.model.DatapathId;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.RelayAddresses;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.WanApi;
import io.vantage.testbed.wan.WanApi.WanChange;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes the pictures of the documentation, to {@code testbed/target/pictures}: five replicas across
 * Internet2, and a delay at a leader. Takes three minutes and runs only when asked for by name.
 */
class PagePictures {
  private static final Path PICTURES = Path.of("target", "pictures");
  private static final int REPLICAS = 5;
  private static final int DELAY_MILLIS = 60;
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void shouldShowALeaderMoveAwayFromADelay() throws IOException {
    TopologySpec topology = Topologies.of("internet2");
    Sites sites = new Sites(topology);
    int[] places = sites.median(REPLICAS);
    LocalClusterPlan plan = new LocalClusterPlan(REPLICAS, 1, List.of("forwarding"), "text");
    try (WanEmulator emulator = new WanEmulator(sites, places);
        ClusterProcesses cluster =
            new ClusterProcesses(directory.resolve("cluster"), plan.throughWanEmulator());
        EmulatedNetwork network = new EmulatedNetwork(topology, emulator::controllers)) {
      List<DatapathId> switches = cluster.awaitNetwork(network.size());
      var pings = network.startPings(Duration.ofSeconds(1));
      cluster.setStrategy("vantage");
      try (CommandLoad load =
              new CommandLoad(cluster.clients(), switches, REPLICAS, Duration.ofMillis(250));
          Browser browser =
              new Browser(Files.createDirectory(directory.resolve("browser")), 1600, 900)) {
        take(cluster, browser);
      } finally {
        pings.stop();
      }
    }
  }

  private static void take(ClusterProcesses cluster, Browser browser) throws IOException {
    Files.createDirectories(PICTURES);
    browser.open(ApiClient.webUiOf(cluster.replicas().get(0).url()) + "&tab=seer&theme=light");
    pass(Duration.ofSeconds(40));
    browser.screenshot(PICTURES.resolve("before.png"));
    int leader = cluster.leaderOf("p1", 0);
    String delayed = cluster.replicas().get(leader).id();
    new ApiClient(List.of(RelayAddresses.CONTROL_URL), SOON)
        .of(WanApi.class)
        .changeEndpoint(delayed, WanChange.delay(DELAY_MILLIS));
    browser.await(
        "the delay on the page",
        SOON,
        "document.getElementById('timeline').textContent.includes('" + delayed + " +')");
    browser.screenshot(PICTURES.resolve("during.png"));
    ClusterProcesses.await(
        "p1 to leave " + delayed, SOON, () -> cluster.leaderOf("p1", 0) != leader);
    pass(Duration.ofSeconds(10));
    browser.screenshot(PICTURES.resolve("after.png"));
    browser.click("#theme");
    browser.screenshot(PICTURES.resolve("after-dark.png"));
    browser.click("#tab-cluster");
    browser.screenshot(PICTURES.resolve("cluster.png"));
  }

  /** Lets the curves of the page grow. */
  private static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    ClusterProcesses.await("time to pass", time.plus(SOON), () -> System.nanoTime() - end > 0);
  }
}
