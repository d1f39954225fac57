package io.vantage.devtools.bench;

import io.vantage.model.DatapathId;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.lab.LongestGap;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures fail-over times by killing each replica in turn under load. The exit code is 1 if an
 * acknowledged update was lost.
 */
@Command(name = "bench-failover", hidden = true, description = "Runs 'scripts/bench failover'.")
public final class BenchFailoverCommand extends LocalCommand {
  private static final int REPLICAS = 3;
  private static final int CLIENTS = 4;

  /** The pause between two requests of a client, and between two ARP requests of a host. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** The time to wait after a replica has restarted, before the next one is killed. */
  private static final Duration PAUSE_BEFORE_KILL = Duration.ofSeconds(2);

  private static final Duration PAUSE_AFTER_KILL = Duration.ofSeconds(3);
  private static final Duration PACKET_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

  @Option(names = "--rounds", paramLabel = "N", description = "Replicas to kill (default: 20).")
  private int rounds = 20;

  @Option(
      names = "--dir",
      paramLabel = "D",
      description = "Keeps the replicas' files in this directory.")
  private Path directory;

  @Option(
      names = "--election",
      paramLabel = "MS",
      description = "Election timeout of the replicas (default: ${DEFAULT-VALUE}).")
  private int electionMillis = 400;

  @Option(
      names = "--heartbeat",
      paramLabel = "MS",
      description = "Heartbeat interval (default: ${DEFAULT-VALUE}).")
  private int heartbeatMillis = 80;

  // Five significant digits keep whole milliseconds exact for times of up to four minutes.

  /** For each kill, the longest time that a client went without an acknowledged command. */
  private final Histogram commandMillis = new Histogram(5);

  /** For each kill, the longest time that a host got no response to its packet-ins. */
  private final Histogram packetInMillis = new Histogram(5);

  /** For each killed replica, the time from its restart until it was ready. */
  private final Histogram restartMillis = new Histogram(5);

  @Override
  public Integer call() throws IOException, InterruptedException {
    LocalClusterPlan plan =
        new LocalClusterPlan(REPLICAS, REPLICAS, List.of("reactive"), "text")
            .withTimers(electionMillis, heartbeatMillis);
    try (Scratch scratch = Scratch.onDisk("vantage-failover");
        ClusterProcesses cluster =
            new ClusterProcesses(directory == null ? scratch.path() : directory, plan);
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("ring,6"), cluster.controllers())) {
      List<DatapathId> switches = cluster.awaitNetwork(network.size());
      err().println("ping loss before: " + network.pingAll().lossPercent() + " %");
      ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
      try (CommandLoad load = new CommandLoad(cluster.clients(), switches, CLIENTS, PAUSE)) {
        List<LongestGap> gaps = startArpRequests(network.hosts(), timer);
        for (int i = 0; i < rounds; i++) {
          kill(i, cluster, load, gaps);
        }
        load.close();
        return report(load.acknowledgedCount(), load.lost(CATCH_UP_TIMEOUT).size());
      } finally {
        timer.shutdownNow();
      }
    }
  }

  /**
   * Makes one host at every switch send ARP requests for its neighbour. The app "reactive" answers
   * them, so every leader receives packet-ins.
   */
  private List<LongestGap> startArpRequests(
      List<EmulatedHost> hosts, ScheduledExecutorService timer) {
    List<LongestGap> gaps = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      EmulatedHost from = hosts.get(i);
      EmulatedHost to = hosts.get((i + 1) % hosts.size());
      LongestGap gap = new LongestGap();
      gaps.add(gap);
      var _ =
          timer.scheduleAtFixedRate(
              () -> from.requestArp(to.address(), PACKET_TIMEOUT).thenRun(gap::answered),
              0,
              PAUSE.toMillis(),
              TimeUnit.MILLISECONDS);
    }
    return gaps;
  }

  private void kill(int round, ClusterProcesses cluster, CommandLoad load, List<LongestGap> gaps)
      throws InterruptedException {
    int victim = round % REPLICAS;
    TimeUnit.MILLISECONDS.sleep(PAUSE_BEFORE_KILL.toMillis());
    gaps.forEach(LongestGap::takeMillis);
    double unused = load.takeLongestGapMillis();
    cluster.kill(victim);
    TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_KILL.toMillis());
    long packets =
        Math.round(gaps.stream().mapToDouble(LongestGap::takeMillis).max().orElseThrow());
    long commands = Math.round(load.takeLongestGapMillis());
    long begin = System.nanoTime();
    cluster.restart(victim);
    long restart = Math.round((System.nanoTime() - begin) / 1e6);
    commandMillis.recordValue(commands);
    packetInMillis.recordValue(packets);
    restartMillis.recordValue(restart);
    err()
        .printf(
            "round %d: %s killed, commands stalled for %d ms, packet-ins for %d ms;"
                + " ready again %d ms after its start%n",
            round + 1, cluster.replicas().get(victim).id(), commands, packets, restart);
  }

  /**
   * Prints the results.
   *
   * @param lost number of acknowledged updates that are missing on some replica
   * @return the exit code
   */
  private int report(int acknowledged, int lost) {
    if (lost > 0 && directory == null) {
      err().println("--dir keeps the files of the replicas");
    }
    Map<String, Long> figures = new LinkedHashMap<>();
    addMedianAndWorst(figures, "pause of changes", commandMillis);
    addMedianAndWorst(figures, "pause of packet-ins", packetInMillis);
    addMedianAndWorst(figures, "restart until ready", restartMillis);
    figures.put("crash: acknowledged changes", (long) acknowledged);
    figures.put("crash: lost changes", (long) lost);
    out().println(ApiOptions.toJson(figures));
    return lost == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  private static void addMedianAndWorst(Map<String, Long> figures, String name, Histogram millis) {
    figures.put("crash: " + name + ", median, ms", millis.getValueAtPercentile(50));
    figures.put("crash: " + name + ", worst, ms", millis.getMaxValue());
  }
}
