package io.vantage.testbed.demo;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import io.vantage.server.api.Json;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.lab.MininetNetwork;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/**
 * Implements {@code vantage demo}. It starts the replicas and the network on which the {@link Demo}
 * runs.
 */
@Command(
    name = "demo",
    description = {
      "Shows SEER and a fail-over in under a minute.",
      "The demo starts replicas at different sites of an emulated wide-area network. It"
          + " delays the site of one leader, and measures the response time until SEER has"
          + " moved that leader. Then it kills the new leader.",
      "As root, it uses Open vSwitch in Mininet, which it installs on Debian and Ubuntu"
          + " if necessary. Without root, it emulates the switches."
    },
    footer = {"  sudo vantage demo --topology internet2 --keep"})
public final class DemoCommand extends LocalCommand {
  private static final Path HOME = Path.of(System.getProperty("vantage.home", ""));
  private static final long INSTALL_MINUTES = 10;

  private static final String NEXT =
      """
      What to try next:
        vantage demo --keep    runs the demo again, and leaves it running with its web UI
        vantage run            starts a controller for your own network (docs/start/quick-start.md)\
      """;

  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE",
      description =
          "The network: abilene (default), internet2, fattree,4, ring,6, torus,3,3, linear,3,"
              + " tree,3,2 or a GraphML file.")
  private String topology = "abilene";

  @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas (default: 3).")
  private int replicas = 3;

  @Option(names = "--embedded", description = "Emulates the switches, even as root.")
  private boolean embedded;

  @Option(
      names = "--keep",
      description = "Keeps the network and the web UI running at the end, until you press Ctrl-C.")
  private boolean keep;

  @Option(names = "--json", description = "Prints the summary as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Sites sites = orUsageError(() -> new Sites(Topologies.of(topology)));
    int[] replicaSites = orUsageError(() -> replicaSites(sites));
    sites.topology().warnings().forEach(err()::println);
    boolean emulated = embedded || !hasOpenVSwitch();
    Transcript transcript = new Transcript(err());
    transcript.step("Start %d replicas", replicas);
    try (Scratch scratch = Scratch.onDisk("vantage-demo");
        WanEmulator wan = new WanEmulator(sites, replicaSites);
        ClusterProcesses cluster = startReplicas(scratch.path(), wan, transcript);
        LabNetwork network = startNetwork(emulated, sites.topology(), cluster, wan, transcript)) {
      LabNetwork.Size size = network.size();
      cluster.awaitNetwork(size);
      transcript.say("Vantage found %d switches and %d links.", size.switches(), size.links());
      Demo demo = new Demo(cluster, wan, network, transcript);
      DemoReport report = demo.run();
      out().println(json ? new JsonMapper().writeValueAsString(report) : "\n" + report.summary());
      err().println();
      if (keep) {
        keepRunning(demo, cluster);
      }
      if (!report.pings().allAnswered()) {
        err().println("The demo has lost pings" + ClusterProcesses.overload() + ".");
        return ExitCode.FAILED;
      }
      err().println(asTyped(NEXT));
      return ExitCode.OK;
    } catch (IOException | RuntimeException e) {
      err().printf("%nThe demo failed in %s:%n  %s%n", transcript.currentStep(), e.getMessage());
      LocalCluster.logs().ifPresent(logs -> err().println("The logs are in " + logs + "."));
      return ExitCode.FAILED;
    }
  }

  private int[] replicaSites(Sites sites) {
    checkArgument(
        replicas >= 3 && replicas <= LocalCluster.MAX_REPLICAS && replicas % 2 == 1,
        "--replicas must be an odd number from 3 to %s, not %s, because the demo kills one replica"
            + " and needs a majority to go on",
        LocalCluster.MAX_REPLICAS,
        replicas);
    checkArgument(
        sites.size() >= replicas,
        "--topology %s needs at least %s switches, because each replica has its own site",
        topology,
        replicas);
    return sites.median(replicas);
  }

  /**
   * Installs Open vSwitch and Mininet if they are missing. Returns false, after saying why, if they
   * are not available.
   */
  private boolean hasOpenVSwitch() throws IOException, InterruptedException {
    if (!System.getProperty("user.name").equals("root")) {
      err().println("The switches are emulated. Run the demo with sudo to use Open vSwitch.");
      return false;
    }
    Process install =
        new ProcessBuilder(HOME.resolve("scripts/install").toString(), "network")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    boolean ended = install.waitFor(INSTALL_MINUTES, TimeUnit.MINUTES);
    if (!ended) {
      install.destroy();
    }
    boolean installed = ended && install.exitValue() == 0;
    if (!installed) {
      err().println("The switches are emulated, because Open vSwitch could not be installed.");
    }
    return installed;
  }

  private ClusterProcesses startReplicas(Path directory, WanEmulator wan, Transcript transcript) {
    transcript.say(
        "Their sites are %s.",
        IntStream.range(0, replicas)
            .mapToObj(replica -> wan.site(replica) + " (r" + (replica + 1) + ")")
            .collect(joining(", ")));
    LocalClusterPlan plan =
        new LocalClusterPlan(replicas, replicas, List.of("dhcp", "forwarding"), "text");
    return new ClusterProcesses(directory, plan.throughWanEmulator(), ReplicaProcess.Jit.QUICK);
  }

  private LabNetwork startNetwork(
      boolean emulated,
      TopologySpec spec,
      ClusterProcesses cluster,
      WanEmulator wan,
      Transcript transcript) {
    cluster
        .api(0, AppApi.class)
        .putSettingsOfApp("dhcp", Json.MAPPER.valueToTree(ResponseTimer.DHCP_SETTINGS));
    String switches = emulated ? "emulated switches" : "Open vSwitch in Mininet";
    transcript.step("Start the topology '%s' on %s", spec.name(), switches);
    if (emulated) {
      return new EmulatedNetwork(spec, wan::controllers);
    }
    Path file = Path.of(topology).toAbsolutePath();
    return new MininetNetwork(
        HOME.resolve("testbed/mininet"),
        Files.isRegularFile(file) ? "zoo," + file : topology,
        cluster.replicas(),
        cluster.replicas().get(0).logFile().resolveSibling("mininet.log"),
        "--over-wan");
  }

  private void keepRunning(Demo demo, ClusterProcesses cluster) throws InterruptedException {
    demo.restartKilledReplica();
    err().println("\nThe web UI is at " + ApiClient.webUiOf(cluster.replicas().get(0).url()));
    err().println(asTyped(demo.thingsToTry()));
    err().println("Press Ctrl-C to stop the demo.");
    demo.sendRequestsForever();
  }

  /**
   * Adapts the indented commands in a text to this user, by adding {@code sudo} or {@code ./} where
   * needed.
   */
  private static String asTyped(String text) {
    String sudo = LocalCluster.sudoUser().isPresent() ? "sudo " : "";
    String folder = Files.exists(HOME.resolve("pom.xml")) ? "./" : "";
    return text.replace("  vantage ", "  " + sudo + folder + "vantage ");
  }
}
