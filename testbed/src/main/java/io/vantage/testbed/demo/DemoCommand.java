package io.vantage.testbed.demo;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.server.cli.ApiClient;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.lab.MininetNetwork;
import io.vantage.testbed.topology.Places;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage demo}. */
@Command(
    name = "demo",
    description = {
      "Shows the main features from end to end: starts replicas and a network, pings,"
          + " moves leaderships, kills a leader, pings again, and checks that no acknowledged"
          + " update is lost.",
      "As root on Debian or Ubuntu, it uses Open vSwitch in Mininet, and installs them if"
          + " they are missing. Otherwise, or with --embedded, it emulates the switches."
    })
public final class DemoCommand extends LocalCommand {
  private static final Path HOME = Path.of(System.getProperty("vantage.home", ""));
  private static final long INSTALL_MINUTES = 10;

  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE",
      description =
          "internet2 (default), fattree,4, ring,6, torus,3,3, linear,3, tree,3,2 or a GraphML file.")
  private String topology = "internet2";

  @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas (default: 3).")
  private int replicas = 3;

  @Option(names = "--embedded", description = "Uses emulated switches.")
  private boolean embedded;

  @Option(
      names = "--duration",
      paramLabel = "S",
      description = "Keeps everything running for this many seconds at the end.")
  private int durationSeconds;

  @Option(names = "--json", description = "Prints the summary as JSON.")
  private boolean json;

  private final long started = System.nanoTime();

  @Override
  public Integer call() throws IOException, InterruptedException {
    TopologySpec wanted = checked(this::wanted);
    boolean real = !embedded && hasOpenVSwitch();
    say(real ? "mode: Open vSwitch in Mininet" : "mode: emulated switches");
    long start = System.nanoTime();
    try (Scratch scratch = Scratch.onDisk("vantage-demo");
        ClusterProcesses cluster = startReplicas(scratch.path());
        LabNetwork network = build(real, wanted, cluster, scratch.path())) {
      cluster.configure(Places.of(wanted, new int[0])); // for the map on the web page
      DemoReport report =
          new Demo(cluster, network, this::say).run(start, real ? "ovs" : "embedded");
      String summary = json ? new ObjectMapper().writeValueAsString(report) : report.table();
      out().println(summary);
      if (durationSeconds > 0) {
        say("running for another " + durationSeconds + " s");
        TimeUnit.SECONDS.sleep(durationSeconds);
      } else {
        say("next: docs/quick-start.md; 'vantage demo --duration 600' leaves time to look around");
      }
      return report.isGood(replicas + 1) ? 0 : 1;
    }
  }

  private TopologySpec wanted() {
    checkArgument(
        replicas >= 3 && replicas % 2 == 1,
        "--replicas must be odd and at least 3, not %s: the demo kills one and continues with a"
            + " majority",
        replicas);
    return Topologies.of(topology);
  }

  /**
   * Installs Open vSwitch and Mininet if they are missing. Returns false, after saying why, if they
   * are not available.
   */
  private boolean hasOpenVSwitch() throws IOException, InterruptedException {
    if (!System.getProperty("user.name").equals("root")) {
      say("Open vSwitch needs root; emulating switches (run with sudo for real ones)");
      return false;
    }
    Process install =
        new ProcessBuilder(HOME.resolve("scripts/install-network").toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    boolean ended = install.waitFor(INSTALL_MINUTES, TimeUnit.MINUTES);
    if (!ended) {
      install.destroy();
    }
    boolean installed = ended && install.exitValue() == 0;
    if (!installed) {
      say("Open vSwitch and Mininet could not be installed; emulating switches");
    }
    return installed;
  }

  private ClusterProcesses startReplicas(Path directory) {
    say("starting " + replicas + " replicas");
    long start = System.nanoTime();
    ClusterProcesses cluster =
        new ClusterProcesses(
            directory, new LocalClusterPlan(replicas, replicas, List.of("forwarding"), "text"));
    say("replicas ready after " + (System.nanoTime() - start) / 1_000_000 + " ms");
    say("web page, while this runs: " + ApiClient.pageOf(cluster.replicas().get(0).url()));
    return cluster;
  }

  private LabNetwork build(
      boolean real, TopologySpec wanted, ClusterProcesses cluster, Path directory) {
    say("building " + topology + ": " + wanted.switches().size() + " switches");
    wanted.warnings().forEach(this::say);
    if (real) {
      return new MininetNetwork(
          HOME.resolve("mininet-topologies"),
          Files.isRegularFile(Path.of(topology))
              ? "zoo," + Path.of(topology).toAbsolutePath()
              : topology,
          cluster.replicas().stream()
              .map(r -> r.host() + ":" + LocalReplica.OPENFLOW_PORT)
              .toList(),
          "OpenFlow13",
          directory.resolve("mininet.log"));
    }
    return new EmulatedNetwork(wanted, cluster.controllers());
  }

  private void say(String what) {
    double seconds = (System.nanoTime() - started) / 1e9;
    err().printf("[%5.1f s] %s%n", seconds, what);
  }
}
