package io.vantage.testbed.demo;

import io.vantage.model.Link;
import io.vantage.path.Metric;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import io.vantage.testbed.lab.LabNetwork.RunningPings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The step of the demo that cuts a link under running pings, and then mends it. */
record LinkCut(ClusterProcesses cluster, LabNetwork network, Transcript transcript) {
  /** Returns what the pings saw. There are none if no link on their way has a detour. */
  PingReport run(Duration pingInterval) throws InterruptedException {
    cluster.awaitConvergence();
    Optional<Link> link = protectedLinkInUse();
    if (link.isEmpty()) {
      return new PingReport(0, 0, List.of());
    }
    transcript.step(
        "Cut the link between switches %d and %d",
        link.get().from().dpid().value(), link.get().to().dpid().value());
    RunningPings running = network.startPings(pingInterval);
    TimeUnit.MILLISECONDS.sleep(500);
    network.setLinkState(link.get(), false);
    TimeUnit.SECONDS.sleep(1);
    PingReport pings = running.stop();
    transcript.say(
        "The switches avoided it by themselves, and %d of %d pings were answered.",
        pings.received(), pings.sent());
    network.setLinkState(link.get(), true);
    return pings;
  }

  /** Looks on the path between the first pair of hosts of {@link LabNetwork#startPings}. */
  private Optional<Link> protectedLinkInUse() {
    TopologyApi api = cluster.api(0, TopologyApi.class);
    List<HostResponse> hosts = api.listHosts(Optional.empty());
    List<Link> path =
        api.getPath(
                hosts.get(0).mac().toString(),
                hosts.get(hosts.size() / 2).mac().toString(),
                Metric.HOPS)
            .links();
    return api.listProtection().stream()
        .filter(each -> !each.detour().isEmpty())
        .map(each -> new Link(each.from(), each.to()))
        .filter(link -> path.contains(link) || path.contains(link.reversed()))
        .findFirst();
  }
}
