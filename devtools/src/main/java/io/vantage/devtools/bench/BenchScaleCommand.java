package io.vantage.devtools.bench;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.FlowApi.Wait;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.topology.TopologySpec.End;
import io.vantage.testbed.topology.TopologySpec.HostNode;
import io.vantage.testbed.topology.TopologySpec.SwitchLink;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how large a network three replicas can control. The exit code is 1 if a stage did not
 * reach its goal.
 */
@Command(
    name = "bench-scale",
    description = {
      "Measures how large a network three replicas can control.",
      "The stages connect a tree of emulated switches, add hosts, add rules, stay idle,"
          + " ping, and restart a replica. Each stage is reported when it reaches its goal or"
          + " the deadline."
    },
    footer = {
      "",
      "Example:",
      "  scripts/devtools bench-scale --switches 500 --hosts 5000 --rules 50000"
    })
public final class BenchScaleCommand extends LocalCommand {
  private static final int REPLICAS = 3;
  private static final int FAN_OUT = 16;
  private static final int HOST_PORT = FAN_OUT + 2;

  /** The number of hosts on one port. This many stay within the rate limit of an edge port. */
  private static final int HOSTS_PER_PORT = 1_000;

  private static final int HOSTS_AT_ONCE = 2_000;
  private static final Duration HOST_TIMEOUT = Duration.ofSeconds(3);
  private static final int RULES_PER_REQUEST = 200;
  private static final int CLIENTS = 6;
  private static final int PINGS = 100;
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration IDLE_TIME = Duration.ofSeconds(15);

  private static final String CONNECTED = "vantage_switches_connected";
  private static final String ADDED = "vantage_flows{state=\"ADDED\"}";

  @Option(names = "--switches", paramLabel = "N", description = "Switches (default: 5000).")
  private int switches = 5_000;

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description =
          "Switches per batch. The next batch starts when half of them are connected"
              + " (default: 200).")
  private int atOnce = 200;

  @Option(names = "--hosts", paramLabel = "N", description = "Hosts (default: 100000).")
  private int hosts = 100_000;

  @Option(names = "--rules", paramLabel = "N", description = "Rules (default: 1000000).")
  private int rules = 1_000_000;

  @Option(names = "--heap", paramLabel = "MB", description = "Heap of a replica (default: 2048).")
  private int heap = 2048;

  @Option(
      names = "--deadline",
      paramLabel = "S",
      description = "Seconds for all stages together (default: 300).")
  private int deadline = 300;

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting of the replicas.")
  private Map<String, String> settings = new HashMap<>();

  @Option(names = "--json", description = "Prints a line of JSON for each stage.")
  private boolean json;

  private Stages stages;
  private EmulatedNetwork network;

  /** The number of rules that the replicas had installed before the benchmark added its own. */
  private long baseRules;

  @Override
  public Integer call() throws IOException, InterruptedException {
    TopologySpec tree = orUsageError(this::tree);
    settings.putIfAbsent("openflow.max-connections", Integer.toString(2 * switches));
    LocalClusterPlan plan =
        new LocalClusterPlan(REPLICAS, REPLICAS, List.of("forwarding"), false, settings);
    try (Scratch scratch = Scratch.onDisk("vantage-scale");
        ClusterProcesses cluster =
            new ClusterProcesses(
                scratch.path(), plan, ReplicaProcess.Jit.OPTIMIZING, "-Xmx" + heap + "m")) {
      stages =
          new Stages(
              cluster,
              Duration.ofSeconds(deadline),
              (text, result) -> out().println(json ? result : text));
      stages.run("switches", switches, () -> connect(tree));
      try (EmulatedNetwork connected = network) {
        stages.run(
            "links", switches - 1, () -> stages.await("vantage_links", 2L * (switches - 1)) / 2);
        stages.run("hosts", hosts, () -> announce(connected.hosts()));
        stages.run("rules", rules, this::addRules);
        stages.run("idle", switches, this::idle);
        stages.run("pings", PINGS, () -> ping(connected.hosts()));
        stages.run("restart", rules, this::restart);
        stages.reportMemory();
      }
    }
    return stages.allReached() ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Returns a tree of switches. The hosts of a switch share a few ports. */
  private TopologySpec tree() {
    checkArgument(switches >= 2, "--switches must be at least 2, not %s", switches);
    checkArgument(
        hosts >= 2 && hosts < 1 << 23, "--hosts must be from 2 to 8388607, not %s", hosts);
    checkArgument(atOnce >= 1, "--at-once must be positive, not %s", atOnce);
    checkArgument(deadline >= 1, "--deadline must be positive, not %s", deadline);
    checkArgument(rules >= 0, "--rules must not be negative, got %s", rules);
    return new TopologySpec(
        "scale",
        IntStream.rangeClosed(1, switches)
            .mapToObj(k -> new SwitchNode("s" + k, k, "s" + k, Optional.empty()))
            .toList(),
        IntStream.range(0, switches - 1)
            .mapToObj(
                k ->
                    new SwitchLink(
                        new End(k + 2, 1),
                        new End(k / FAN_OUT + 1, k % FAN_OUT + 2),
                        Duration.ZERO))
            .toList(),
        IntStream.rangeClosed(1, hosts)
            .mapToObj(
                k ->
                    new HostNode(
                        k,
                        (10 << 24) + k,
                        new End(k % switches + 1, HOST_PORT + (k - 1) / switches / HOSTS_PER_PORT)))
            .toList(),
        List.of());
  }

  private long connect(TopologySpec tree) {
    network =
        new EmulatedNetwork(
            tree,
            node -> {
              long before = node.datapathId() - 1;
              if (before % atOnce == 0 && stages.nanosLeft() > 0) {
                stages.await(CONNECTED, before - atOnce / 2);
              }
              return stages.nanosLeft() > 0 ? stages.cluster.controllers() : List.of();
            });
    return stages.await(CONNECTED, switches);
  }

  /** Announces the hosts in batches, and repeats that until the controller knows all of them. */
  private long announce(List<EmulatedHost> all) {
    long known = 0;
    while (known < hosts && stages.nanosLeft() > 0) {
      long sent = 0;
      for (List<EmulatedHost> group : Lists.partition(all, HOSTS_AT_ONCE)) {
        if (known < hosts && stages.nanosLeft() > 0) {
          group.forEach(EmulatedHost::announce);
          sent += group.size();
          // One batch may still be in flight. Do not wait again for announcements that were lost.
          long goal = sent == hosts ? hosts : Math.min(sent - group.size(), known + group.size());
          known = stages.await("vantage_hosts", goal, HOST_TIMEOUT);
        }
      }
    }
    return known;
  }

  /**
   * Adds the rules with several clients. Each client waits until a switch has confirmed its rules,
   * and then continues with another switch.
   */
  private long addRules() throws InterruptedException {
    baseRules = stages.minimum(ADDED);
    int rulesPerRequest = Math.max(1, Math.min(RULES_PER_REQUEST, rules / switches));
    AtomicInteger next = new AtomicInteger();
    Callable<Void> client =
        () -> {
          for (int i = next.getAndIncrement();
              i * rulesPerRequest < rules && !Thread.currentThread().isInterrupted();
              i = next.getAndIncrement()) {
            DatapathId dpid = new DatapathId(i % switches + 1);
            List<FlowRule> part =
                CommandLoad.numberedRules(
                    dpid, i * rulesPerRequest, Math.min((i + 1) * rulesPerRequest, rules));
            while (!tryToAdd(i % REPLICAS, part)) {
              TimeUnit.SECONDS.sleep(1);
            }
          }
          return null;
        };
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try {
      var unused =
          clients.invokeAll(
              Collections.nCopies(CLIENTS, client), stages.nanosLeft(), TimeUnit.NANOSECONDS);
    } finally {
      clients.shutdownNow();
    }
    return stages.await(ADDED, baseRules + rules) - baseRules;
  }

  private boolean tryToAdd(int replica, List<FlowRule> part) {
    try {
      CommandLoad.addRules(stages.cluster.clients().get(replica), part, Optional.of(Wait.ADDED));
      return true;
    } catch (ApiException e) {
      if (!Thread.currentThread().isInterrupted()) {
        stages.note("a request failed: " + e);
      }
      return false;
    }
  }

  /**
   * Waits without load, to measure the cost of an idle network. Returns the number of switches that
   * are still connected.
   */
  private long idle() throws InterruptedException {
    TimeUnit.SECONDS.sleep(IDLE_TIME.toSeconds());
    return stages.minimum(CONNECTED);
  }

  /**
   * Pings between random hosts, and returns the number of replies. The next ping is sent after the
   * reply, or after half a second.
   */
  private long ping(List<EmulatedHost> all) {
    Random random = new Random(1);
    List<CompletableFuture<Boolean>> pings = new ArrayList<>();
    for (int i = 0; i < PINGS; i++) {
      int from = random.nextInt(all.size());
      int other = from;
      // Emulated hosts on one port cannot reach each other.
      while ((other - from) % switches == 0) {
        other = random.nextInt(all.size());
      }
      EmulatedHost to = all.get(other);
      pings.add(
          all.get(from)
              .ping(to.address(), PING_TIMEOUT)
              .handle((done, timedOut) -> timedOut == null));
      pings.get(i).copy().completeOnTimeout(false, 500, TimeUnit.MILLISECONDS).join();
    }
    return pings.stream().filter(CompletableFuture::join).count();
  }

  /**
   * Kills and restarts a replica. Returns the number of rules that all replicas have afterwards, or
   * 0 if a switch does not reconnect.
   */
  private long restart() {
    stages.cluster.kill(0);
    try {
      stages.cluster.restart(0);
    } catch (IllegalStateException e) {
      stages.note(e.getMessage());
      return 0;
    }
    boolean connected = stages.await(CONNECTED, switches) == switches;
    return connected ? stages.await(ADDED, baseRules + rules) - baseRules : 0;
  }
}
