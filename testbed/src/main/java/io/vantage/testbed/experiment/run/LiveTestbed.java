package io.vantage.testbed.experiment.run;

import com.google.common.io.Closer;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.datapath.Datapath;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.PartitionResponse;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.server.cli.strategy.StrategyClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.Wan;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Runs the replicas as processes on this machine, with emulated switches and an emulated wide-area
 * network. Requests cost what they really cost.
 *
 * <p>It never asks a replica that lacks CPU time for its status, because answering would take a
 * good part of the time that is left.
 */
public final class LiveTestbed implements Testbed {
  /**
   * The number of concurrent requests of clients. Further ones wait, which counts as part of their
   * response time.
   */
  private static final int CLIENT_THREADS = 64;

  /**
   * The number of different rules that clients write. It is small, so that the flow table does not
   * keep growing.
   */
  private static final int DISTINCT_RULES = 1_000;

  private static final int MOVE_TIMEOUT_MILLIS = 15_000;
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

  /** Asking for the leaders more often would be a noticeable load for the replicas. */
  private static final long POLL_NANOS = 400_000_000;

  private final Experiment experiment;
  private final Wan wan;
  private final ClusterProcesses cluster;
  private final EmulatedNetwork network;
  private final Optional<CpuDisturbances> cpu;
  private final Set<Integer> starved = ConcurrentHashMap.newKeySet();
  private final ExecutorService clients;
  private final Map<Integer, Long> terms = new HashMap<>();
  private final ScheduledExecutorService strategyThread = Async.thread("experiment-strategy");
  private volatile int elector;
  private int polls;
  private long polledNanos = System.nanoTime();

  private LiveTestbed(Schedule schedule, Closer closer) throws IOException {
    experiment = schedule.experiment();
    boolean needsLimits =
        schedule.injections().stream()
            .anyMatch(each ->
                each.kind() == Injection.Kind.CPU || each.kind() == Injection.Kind.CPU_LIMIT);
    cpu = needsLimits ? Optional.of(new CpuDisturbances(experiment.replicas())) : Optional.empty();
    cpu.ifPresent(disturbances -> closer.register(disturbances::close));
    Scratch files = Scratch.onDisk("vantage-experiment");
    closer.register(files::close);
    WanEmulator emulator = new WanEmulator(experiment.sites(), experiment.replicaSites());
    closer.register(emulator::close);
    wan = emulator.wan();
    cluster = new ClusterProcesses(files.path(), plan(experiment), ReplicaProcess.Jit.QUICK);
    closer.register(cluster::close);
    network = new EmulatedNetwork(HostTraffic.topology(experiment.sites()), emulator::controllers);
    closer.register(network::close);
    clients =
        Executors.newFixedThreadPool(
            CLIENT_THREADS, task -> Async.daemon("experiment-client", task));
    closer.register(clients::shutdownNow);
    closer.register(strategyThread::shutdownNow);
    cluster.configure(experiment.load().configuration());
    cluster.awaitNetwork(network.size());
    rehearseTransfers();
    IntStream.range(0, experiment.replicas()).forEach(this::limit);
    cpu.ifPresent(disturbances -> closer.register(disturbances::lift));
  }

  /**
   * Lets each replica win and lose a partition. Otherwise, the first move would have to load its
   * code, which a cluster in service has done long ago.
   */
  private void rehearseTransfers() {
    for (int turn = 0; turn <= experiment.replicas(); turn++) {
      cluster.lead(PartitionId.data(1).name(), turn % experiment.replicas());
    }
  }

  /** Returns a runner, which can do only one run at a time. */
  public static Runner runner() {
    return (schedule, leaders, strategy) -> {
      try (Closer closer = Closer.create()) {
        Optional<PythonStrategy> python =
            schedule.experiment().startPython(strategy, schedule.seed(), closer);
        return new RunDriver(schedule, new LiveTestbed(schedule, closer))
            .run(leaders, strategy, python);
      }
    };
  }

  private static LocalClusterPlan plan(Experiment experiment) {
    LocalClusterPlan plan =
        new LocalClusterPlan(
                experiment.replicas(),
                experiment.partitions(),
                List.of(experiment.load().app()),
                "text")
            .throughWanEmulator();
    Map<String, Object> settings = new HashMap<>(plan.more());
    settings.put(SeerSettings.STRATEGY_KEY, SeerSettings.OFF);
    settings.putAll(experiment.settings());
    return new LocalClusterPlan(
        plan.replicas(), plan.partitions(), plan.apps(), plan.overWan(), settings);
  }

  private void limit(int replica) {
    if (cpu.isPresent()) {
      cluster
          .replicas()
          .get(replica)
          .process()
          .ifPresent(process -> cpu.get().add(replica, process));
    }
  }

  /** Returns the replicas with all of their CPU time, or all replicas if there is none. */
  private List<Integer> replicasToAsk() {
    List<Integer> all = IntStream.range(0, experiment.replicas()).boxed().toList();
    List<Integer> undisturbed = all.stream().filter(each -> !starved.contains(each)).toList();
    return undisturbed.isEmpty() ? all : undisturbed;
  }

  @Override
  public Wan wan() {
    return wan;
  }

  @Override
  public void atSwitch(long datapathId, Consumer<Datapath> code) {
    network.atSwitch(datapathId, code);
  }

  @Override
  public CompletableFuture<?> write(int replica, int request) {
    int number = request % DISTINCT_RULES;
    List<FlowRule> rule =
        CommandLoad.numberedRules(new DatapathId(experiment.sites().dpid(0)), number, number + 1);
    return CompletableFuture.runAsync(
        () -> CommandLoad.addRules(cluster.clients().get(replica), rule, Optional.empty()),
        clients);
  }

  @Override
  public Map<Long, Integer> assignments() {
    Map<Long, Integer> partitions = new HashMap<>();
    for (SwitchResponse sw : askAny(SwitchApi.class, SwitchApi::listSwitches).orElse(List.of())) {
      sw.partition()
          .ifPresent(partition -> partitions.put(sw.id().value(), numberIn(partition.name())));
    }
    return partitions;
  }

  private <A, R> Optional<R> askAny(Class<A> api, Function<A, R> request) {
    for (int replica : replicasToAsk()) {
      try {
        return Optional.of(request.apply(cluster.api(replica, api)));
      } catch (ApiException e) {
        // The replica has been killed, so ask the next one.
      }
    }
    return Optional.empty();
  }

  @Override
  public void assign(long datapathId, int partition) {
    cluster
        .api(0, SwitchApi.class)
        .moveSwitch(
            new DatapathId(datapathId),
            new SwitchApi.SwitchMoveRequest(PartitionId.data(partition + 1), MOVE_TIMEOUT_MILLIS));
  }

  /** Returns 0 for {@code p1} or {@code r1}. */
  private static int numberIn(String name) {
    return Integer.parseInt(name.substring(1)) - 1;
  }

  /**
   * Asks the replicas in turn. Only a higher term counts, because they learn of a change at
   * different times.
   */
  @Override
  public Map<Integer, Integer> leaders() {
    Map<Integer, Integer> leaders = new TreeMap<>();
    if (System.nanoTime() - polledNanos < POLL_NANOS) {
      return leaders;
    }
    polledNanos = System.nanoTime();
    List<Integer> replicas = replicasToAsk();
    try {
      for (PartitionResponse each :
          cluster
              .client(replicas.get(polls++ % replicas.size()), POLL_TIMEOUT)
              .of(PartitionApi.class)
              .listPartitions()) {
        if (each.id().isSystem()) {
          each.leader().ifPresent(leader -> elector = numberIn(leader.name()));
        } else if (each.leader().isPresent()
            && each.term() > terms.getOrDefault(numberIn(each.id().name()), 0L)) {
          terms.put(numberIn(each.id().name()), each.term());
          leaders.put(numberIn(each.id().name()), numberIn(each.leader().get().name()));
        }
      }
    } catch (ApiException e) {
      // The replica is busy or killed. The next call asks another one.
    }
    return leaders;
  }

  @Override
  public void lead(int partition, int replica) {
    PartitionId id = PartitionId.data(partition + 1);
    cluster.lead(id.name(), replica);
    terms.put(partition, cluster.api(replica, PartitionApi.class).getPartition(id).term());
    // SEER would leave a leader in place that a user has chosen.
    cluster.configure(Map.of(ManualTransfers.key(id), ""));
  }

  @Override
  public void setStrategy(String name) {
    cluster.setStrategy(name);
  }

  @Override
  public void setCpu(int replica, double contention, double limit) {
    if (contention > 0 || limit < 1) {
      starved.add(replica);
    } else {
      starved.remove(replica);
    }
    cpu.orElseThrow().set(replica, contention, limit);
  }

  @Override
  public void setFlushTime(int replica, Duration time) {
    throw new UnsupportedOperationException("a real disk cannot be slowed down");
  }

  @Override
  public void setRunning(int replica, boolean running) {
    if (running) {
      cluster.start(replica);
      limit(replica);
    } else {
      cluster.kill(replica);
    }
  }

  @Override
  public void setConnected(int site, boolean connected) {
    wan.cut(experiment.replicas() + site, !connected);
  }

  @Override
  public void setLinkState(TopologySpec.SwitchLink link, boolean up) {
    network.setLinkState(link, up);
  }

  @Override
  public void install(String name, byte[] jar) {
    cluster.api(0, AppApi.class).installApp(jar);
    ClusterProcesses.await(
        "the strategy to start",
        Duration.ofMinutes(1),
        () ->
            cluster.api(0, SeerApi.class).getSeer().strategies().contains(name)
                && stateOfApp(name).stream()
                    .allMatch(app -> app.state() == AppOnReplica.State.RUNNING));
  }

  @Override
  public Collection<AppOnReplica> stateOfApp(String name) {
    return askAny(AppApi.class, api -> api.getApp(name).replicas().values()).orElse(List.of());
  }

  @Override
  public void decideWith(Function<RoundResponse, MovesRequest> strategy) {
    StrategyClient client = new StrategyClient(cluster.clients(), strategy);
    Runnable poll =
        () -> {
          try {
            client.poll();
          } catch (ApiException e) {
            // The run has not begun, or the cluster is disturbed. Built-in strategies cannot decide
            // then either.
          }
        };
    var _ =
        strategyThread.scheduleWithFixedDelay(
            poll, 0, StrategyClient.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void sampleSeer(Consumer<SeerResponse> receiver) {
    if (replicasToAsk().contains(elector)) {
      askAny(SeerApi.class, SeerApi::getSeer)
          .filter(status -> status.elector().isPresent())
          .ifPresent(receiver);
    }
  }
}
