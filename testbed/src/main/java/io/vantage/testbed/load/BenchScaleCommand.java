package io.vantage.testbed.load;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.JsonText;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.topology.TopologySpec.End;
import io.vantage.testbed.topology.TopologySpec.HostNode;
import io.vantage.testbed.topology.TopologySpec.SwitchLink;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage bench scale}. Exit code 0 if every stage reached its goal, else 1. */
@Command(
    name = "scale",
    description = {
      "Shows how large a network three replicas can control.",
      "Connects a tree of emulated switches, adds hosts, then rules, rests, pings, and restarts a"
          + " replica. Reports each stage when it has reached its goal or its deadline."
    })
final class BenchScaleCommand extends LocalCommand {
  private static final int REPLICAS = 3;
  private static final int FAN_OUT = 16;
  private static final int HOST_PORT = FAN_OUT + 2;
  private static final int HOSTS_PER_SECOND = 4_000;
  private static final int RULES_PER_REQUEST = 200;
  private static final int CLIENTS = 6;
  private static final int PINGS = 100;
  private static final Duration PING = Duration.ofSeconds(10);
  private static final Duration REST = Duration.ofSeconds(15);

  private static final String CONNECTED = "vantage_switches_connected";

  private static final String TEXT =
      "{stage}: {reached %.0f} of {goal %.0f} after {seconds %.1f} s{holds?: (NOT REACHED)};"
          + " {elections} elections; CPU: replicas {replicaCpuSeconds %.0f} s, switches"
          + " {switchCpuSeconds %.0f} s[; {note}]";

  @Option(names = "--switches", paramLabel = "N", description = "Switches (default: 5000).")
  private int switches = 5_000;

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description =
          "Switches that connect together; the next ones wait for half of them (default: 200).")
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
      description = "Seconds for a stage; twice as many for the rules (default: 60).")
  private int deadline = 60;

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting of the replicas.")
  private Map<String, String> settings = new HashMap<>();

  @Option(names = "--json", description = "Prints a line of JSON for each stage.")
  private boolean json;

  private ClusterProcesses cluster;
  private EmulatedNetwork network;

  /** The terms of the partitions, as high as any replica has shown them. */
  private final Map<String, Double> terms = new HashMap<>();

  /** Why a request of this stage has failed last. */
  private volatile String note = "";

  private boolean holds = true;

  @Override
  public Integer call() throws Exception {
    TopologySpec tree = checked(this::tree);
    settings.putIfAbsent("openflow.max-connections", Integer.toString(2 * switches));
    LocalClusterPlan plan =
        new LocalClusterPlan(REPLICAS, REPLICAS, List.of("forwarding"), false, settings);
    try (Scratch scratch = Scratch.onDisk("vantage-scale");
        ClusterProcesses started =
            new ClusterProcesses(scratch.path(), plan, List.of("-Xmx" + heap + "m"))) {
      cluster = started;
      least("vantage_ready");
      stage("switches", switches, deadline, end -> connect(tree, end));
      try (EmulatedNetwork connected = network) {
        run(connected.hosts());
      }
    }
    return holds ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Ends with the first stage that fails, since the next ones build on it. */
  private void run(List<EmulatedHost> all) throws Exception {
    String added = "vantage_flows{state=\"ADDED\"}";
    stage(
        "links",
        switches - 1,
        deadline,
        end -> await("vantage_links", 2L * (switches - 1), end) / 2);
    stage("hosts", hosts, deadline, end -> announce(all, end));
    long base = holds ? everyRule() : 0;
    stage(
        "rules",
        rules,
        2 * deadline,
        end -> addRules(end) ? await(added, base + rules, end) - base : least(added) - base);
    stage("rest", switches, deadline, end -> rest());
    stage("pings", PINGS, deadline, end -> ping(all));
    stage("restart", rules, deadline, end -> restart(added, base + rules, end) - base);
    for (LocalReplica replica : cluster.replicas()) {
      ObjectNode memory = memory(replica);
      out()
          .println(
              json
                  ? memory
                  : JsonText.fill(
                      "{replica}: {running?runs:has ended}[, with {liveBytes /1e6 %.0f} MB of live heap]",
                      memory));
    }
  }

  /** Returns a tree in which the hosts of a switch share one port. */
  private TopologySpec tree() {
    checkArgument(switches >= 1, "--switches must be positive, not %s", switches);
    checkArgument(
        hosts >= 2 && hosts < 1 << 23, "--hosts must be from 2 to 8388607, not %s", hosts);
    checkArgument(atOnce >= 1, "--at-once must be positive, not %s", atOnce);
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
            .mapToObj(k -> new HostNode(k, (10 << 24) + k, new End(k % switches + 1, HOST_PORT)))
            .toList(),
        List.of());
  }

  private interface Stage {
    /** Returns how much it has reached by {@code endNanos}, or earlier. */
    long run(long endNanos) throws Exception;
  }

  private void stage(String name, long goal, int seconds, Stage stage) throws Exception {
    if (!holds) {
      return;
    }
    note = "";
    double termsBefore = termSum();
    Map<ProcessHandle, Double> before = Maps.toMap(processes(), BenchScaleCommand::cpuSeconds);
    double own = cpuSeconds(ProcessHandle.current());
    long begin = System.nanoTime();
    long reached = Math.min(goal, stage.run(begin + TimeUnit.SECONDS.toNanos(seconds)));
    holds = reached == goal;
    ObjectNode result = JsonText.object().put("stage", name).put("holds", holds);
    result.put("reached", Math.max(0, reached)).put("goal", goal);
    result.put("seconds", (System.nanoTime() - begin) / 1e9);
    result.put("elections", Math.round(termSum() - termsBefore));
    result.put(
        "replicaCpuSeconds",
        processes().stream().mapToDouble(p -> cpuSeconds(p) - before.getOrDefault(p, 0.0)).sum());
    result.put("switchCpuSeconds", cpuSeconds(ProcessHandle.current()) - own).put("note", note);
    out().println(json ? result : JsonText.fill(TEXT, result));
  }

  private double termSum() {
    return terms.values().stream().mapToDouble(term -> term).sum();
  }

  private List<ProcessHandle> processes() {
    return cluster.replicas().stream().flatMap(replica -> replica.process().stream()).toList();
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  /** Returns the lowest value of a metric among the replicas that answer; 0 if none does. */
  private long least(String metric) {
    return values(metric).stream().min(Long::compare).orElse(0L);
  }

  private List<Long> values(String metric) {
    List<Long> values = new ArrayList<>();
    for (int replica = 0; replica < REPLICAS; replica++) {
      try {
        Map<String, Double> metrics = cluster.rest().metrics(replica);
        Maps.filterKeys(metrics, name -> name.startsWith("vantage_term{"))
            .forEach((name, term) -> terms.merge(name, term, Math::max));
        values.add(metrics.get(metric).longValue());
      } catch (IOException e) {
        note = "r" + (replica + 1) + " did not answer: " + e;
        values.add(0L);
      }
    }
    return values;
  }

  /** Waits until a metric has reached a goal at all replicas; returns its lowest value. */
  private long await(String metric, long goal, long endNanos) {
    long now = least(metric);
    while (now < goal && System.nanoTime() - endNanos < 0) {
      // Metrics count all rules, which must not become the load.
      Uninterruptibles.sleepUninterruptibly(
          Duration.ofMillis(metric.contains("flows") ? 2000 : 300));
      now = least(metric);
    }
    return now;
  }

  private long connect(TopologySpec tree, long endNanos) {
    network =
        new EmulatedNetwork(
            tree,
            node -> {
              long before = node.datapathId() - 1;
              if (before % atOnce == 0 && System.nanoTime() - endNanos < 0) {
                await(CONNECTED, before - atOnce / 2, endNanos);
              }
              return System.nanoTime() - endNanos < 0 ? cluster.controllers() : List.of();
            });
    return await(CONNECTED, switches, endNanos);
  }

  /** Has every host announce itself, and again while some are unknown. */
  private long announce(List<EmulatedHost> all, long endNanos) throws InterruptedException {
    RateLimiter pace = RateLimiter.create(HOSTS_PER_SECOND);
    long known = 0;
    while (known < hosts && System.nanoTime() - endNanos < 0) {
      for (int i = 0; i < hosts && System.nanoTime() - endNanos < 0; i++) {
        pace.acquire();
        all.get(i).announce();
      }
      known = await("vantage_hosts", hosts, System.nanoTime() + TimeUnit.SECONDS.toNanos(2));
    }
    return known;
  }

  /** Returns the number of rules that the replicas have added by themselves. */
  private long everyRule() throws IOException {
    return Maps.filterKeys(cluster.rest().metrics(0), name -> name.startsWith("vantage_flows{"))
        .values()
        .stream()
        .mapToLong(Double::longValue)
        .sum();
  }

  /** Returns whether all rules were committed in time. Clients wait for their confirmation. */
  private boolean addRules(long endNanos) throws InterruptedException {
    int each = Math.max(1, Math.min(RULES_PER_REQUEST, rules / switches));
    AtomicInteger next = new AtomicInteger();
    Callable<Void> client =
        () -> {
          for (int i = next.getAndIncrement(); i * each < rules; i = next.getAndIncrement()) {
            String path = "/api/v1/devices/" + (i % switches + 1) + "/flows?wait=ADDED";
            List<?> body =
                IntStream.range(i * each, Math.min((i + 1) * each, rules))
                    .mapToObj(BenchRestartCommand::rule)
                    .toList();
            while (!post(i % REPLICAS, path, body)) {
              TimeUnit.SECONDS.sleep(1);
            }
          }
          return null;
        };
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try {
      long left = endNanos - System.nanoTime();
      return clients
          .invokeAll(Collections.nCopies(CLIENTS, client), left, TimeUnit.NANOSECONDS)
          .stream()
          .noneMatch(Future::isCancelled);
    } finally {
      clients.shutdownNow();
    }
  }

  private boolean post(int replica, String path, List<?> body) {
    try {
      return cluster.rest().post(replica, path, body) != null;
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        note = "a request failed: " + Ascii.truncate(e.toString(), 250, "...");
      }
      return false;
    }
  }

  /** Shows what it costs to keep the network; returns the switches that are still connected. */
  private long rest() throws InterruptedException {
    TimeUnit.SECONDS.sleep(REST.toSeconds());
    return least(CONNECTED);
  }

  private static long ping(List<EmulatedHost> all) throws InterruptedException {
    Random random = new Random(1);
    List<CompletableFuture<Boolean>> pings = new ArrayList<>();
    for (int i = 0; i < PINGS; i++) {
      int from = random.nextInt(all.size());
      EmulatedHost to = all.get((from + 1 + random.nextInt(all.size() - 1)) % all.size());
      pings.add(all.get(from).ping(to.address(), PING).handle((done, late) -> late == null));
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return pings.stream().filter(CompletableFuture::join).count();
  }

  private long restart(String metric, long goal, long endNanos) throws InterruptedException {
    cluster.kill(0);
    try {
      cluster.restart(0);
    } catch (IllegalStateException e) {
      note = e.getMessage();
      return 0;
    }
    return await(metric, goal, endNanos);
  }

  /** Comes last, because the collection that it takes stops the replica for seconds. */
  private ObjectNode memory(LocalReplica replica) throws IOException {
    ObjectNode memory = JsonText.object().put("replica", replica.id());
    Optional<ProcessHandle> process = replica.process();
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    if (process.isPresent() && Files.isExecutable(jcmd)) {
      Process asked =
          new ProcessBuilder(jcmd.toString(), process.get().pid() + "", "GC.class_histogram")
              .start();
      asked
          .onExit()
          .orTimeout(deadline, TimeUnit.SECONDS)
          .exceptionally(late -> asked.destroyForcibly());
      asked
          .inputReader()
          .lines()
          .filter(line -> line.startsWith("Total"))
          .forEach(line -> memory.put("liveBytes", Long.valueOf(line.replaceFirst(".* ", ""))));
    }
    return memory.put("running", process.isPresent());
  }
}
