package io.vantage.testbed.experiment.run;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.io.Closer;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.Datapath;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StateKey;
import io.vantage.network.topology.Topology;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.admin.SeerMapper;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BadAppException;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedConnection;
import io.vantage.testbed.simulated.SimulatedReplica;
import io.vantage.testbed.simulated.SimulatedSwitches;
import io.vantage.testbed.simulated.TaskCosts;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.Wan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.function.FailableFunction;

/**
 * Runs the real code of the replicas in a deterministic simulation. Each replica has one core, as
 * in the SEER paper.
 */
public final class SimulatedTestbed implements Testbed {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The CPU time of each step of an election, whose code runs too rarely to be compiled. */
  private static final Duration LEADERSHIP_COST = Duration.ofMillis(12);

  private static final StateKey CLIENT_KEY =
      new StateKey("experiment", StateKey.ofMap("requests"), "latest");

  private final Experiment experiment;
  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final Wan wan;
  private final SimulatedSwitches switches;
  private final Set<Integer> failedSites = new HashSet<>();
  private Function<RoundResponse, MovesRequest> remoteStrategy;

  private SimulatedTestbed(
      Experiment experiment,
      Simulation simulation,
      Path directory,
      ToLongFunction<String> taskNanos) {
    this.experiment = experiment;
    this.simulation = simulation;
    Map<String, Object> settings =
        new HashMap<>(
            Map.of(
                "apps",
                List.of(experiment.load().app()),
                "partitions",
                experiment.partitions(),
                "assignment.policy",
                "regional",
                SeerSettings.STRATEGY_KEY,
                SeerSettings.OFF));
    settings.putAll(experiment.settings());
    this.cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(
                experiment.replicas(), settings, Limits.defaults(), 1, taskNanos),
            directory);
    cluster.ids().forEach(id -> cluster.machine(id).enableBursts());
    this.wan = new Wan(experiment.sites().delaysTo(experiment.replicaSites()));
    this.switches = new SimulatedSwitches(simulation, HostTraffic.topology(experiment.sites()));
    forEachPath(
        (from, to) -> cluster.network().delayInOrder(id(from), id(to), delayNanos(from, to)));
    wan.listen(this::applyCuts);
  }

  /**
   * Returns a runner, which is thread-safe.
   *
   * @param scratch the directory for the files of the replicas, preferably in memory
   */
  public static Runner runner(Path scratch) {
    return runner(scratch, TaskCosts::nanos, cluster -> {});
  }

  /**
   * Returns a runner that calls {@code started} in the simulation, when the cluster of a run has
   * formed. The CPU time of a task comes from {@code taskNanos}, by the name of its thread.
   */
  public static Runner runner(
      Path scratch, ToLongFunction<String> taskNanos, Consumer<SimulatedCluster> started) {
    return (schedule, leaders, strategy) -> {
      try (Closer closer = Closer.create()) {
        Optional<PythonStrategy> python =
            schedule.experiment().startPython(strategy, schedule.seed(), closer);
        return simulate(
            schedule,
            scratch,
            taskNanos,
            testbed -> {
              started.accept(testbed.cluster);
              return new RunDriver(schedule, testbed).run(leaders, strategy, python);
            });
      }
    };
  }

  /** Starts a cluster in a new simulation, and runs code in it. */
  static Run simulate(
      Schedule schedule,
      Path scratch,
      ToLongFunction<String> taskNanos,
      FailableFunction<SimulatedTestbed, Run, Exception> code)
      throws Exception {
    Path directory = Files.createTempDirectory(scratch, "run-");
    try (Simulation simulation = new Simulation(schedule.seed())) {
      return simulation.run(
          () -> {
            SimulatedTestbed testbed =
                new SimulatedTestbed(schedule.experiment(), simulation, directory, taskNanos);
            testbed.start();
            return code.apply(testbed);
          });
    } finally {
      Scratch.delete(directory);
    }
  }

  private LongSupplier delayNanos(int from, int to) {
    return () -> wan.conditions(from, to).delayNanos();
  }

  private void applyCuts() {
    cluster.network().heal();
    forEachPath(
        (from, to) -> {
          if (wan.conditions(from, to).cut()) {
            cluster.network().cut(id(from), id(to));
          }
        });
  }

  private void forEachPath(BiConsumer<Integer, Integer> action) {
    for (int from = 0; from < experiment.replicas(); from++) {
      for (int to = 0; to < experiment.replicas(); to++) {
        if (from != to) {
          action.accept(from, to);
        }
      }
    }
  }

  private ReplicaId id(int replica) {
    return cluster.ids().get(replica);
  }

  private void start() {
    IntStream.range(0, experiment.replicas()).forEach(replica -> launch(replica, () -> {}));
    await(cluster::isComplete, "the replicas have not formed a cluster");
    if (experiment.load().usesSwitches()) {
      IntStream.range(0, experiment.replicas()).forEach(this::connectAllSwitches);
      await(
          () -> cluster.running().stream().allMatch(this::knowsNetwork),
          "the replicas have not discovered the network");
    }
  }

  private boolean knowsNetwork(SimulatedReplica replica) {
    Topology found = replica.controller().network().view().topology();
    return found.connected().size() == experiment.sites().size()
        && found.links().size() == 2 * experiment.sites().topology().links().size();
  }

  private void launch(int number, Runnable ready) {
    cluster.launch(
        id(number),
        replica -> {
          replica.onReady(ready);
          replica.cluster().onLeadership(changed -> simulation.here().spend(LEADERSHIP_COST));
          answerRounds(replica.controller().seer().remote);
          if (!experiment.load().usesSwitches()) {
            chargeForClients(replica);
          }
        },
        error -> {
          throw new IllegalStateException(id(number) + " does not start", error);
        });
  }

  /** Makes the leader pay for each request of a client when it has committed it. */
  private void chargeForClients(SimulatedReplica replica) {
    var unused =
        replica
            .controller()
            .network()
            .view()
            .subscribe(
                (partition, index, event) -> {
                  if (!partition.isSystem()
                      && replica
                          .cluster()
                          .partition(partition)
                          .leadership()
                          .isLedBy(replica.id())) {
                    simulation.here().spend(experiment.load().cost());
                  }
                });
  }

  private void connectAllSwitches(int replica) {
    IntStream.range(0, experiment.sites().size()).forEach(site -> connect(site, replica));
  }

  private void connect(int site, int number) {
    int endpoint = experiment.replicas() + site;
    SimulatedConnection.Delays delays =
        new SimulatedConnection.Delays(delayNanos(number, endpoint), delayNanos(endpoint, number));
    cluster
        .replica(id(number))
        .filter(
            replica ->
                replica.isStarted()
                    && experiment.load().usesSwitches()
                    && !failedSites.contains(site))
        .ifPresent(
            replica ->
                switches.connect(
                    experiment.sites().dpid(site),
                    replica,
                    delays,
                    packet ->
                        HostTraffic.isRequest(packet.data())
                            ? experiment.load().cost()
                            : Duration.ZERO));
  }

  private void await(BooleanSupplier condition, String message) {
    long end = simulation.now() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      checkState(simulation.now() <= end, "after %s s %s", TIMEOUT.toSeconds(), message);
      simulation.sleep(POLL_INTERVAL);
    }
  }

  // ---- the user's own strategies

  @Override
  public void install(String strategy, byte[] jar) {
    cluster
        .replica(id(0))
        .orElseThrow()
        .call(
            0,
            replica -> {
              try {
                replica.apps().install(jar);
              } catch (BadAppException e) {
                throw new IllegalStateException(e);
              }
            });
  }

  private Stream<AppControl> apps() {
    return cluster.running().stream()
        .filter(SimulatedReplica::isStarted)
        .map(replica -> replica.controller().apps());
  }

  /** The strategy runs inside each round, so it takes no simulated time. */
  @Override
  public void decideWith(Function<RoundResponse, MovesRequest> strategy) {
    remoteStrategy = strategy;
  }

  private void answerRounds(RemoteStrategy remote) {
    remote.listen(
        round -> {
          simulation.pauseFor(
              () ->
                  SeerMapper.submit(
                      remoteStrategy.apply(SeerMapper.round(round, round.timeMillis() - 1)),
                      remote));
        });
  }

  @Override
  public Collection<AppOnReplica> stateOfApp(String name) {
    return apps().flatMap(apps -> apps.local(name).stream()).toList();
  }

  @Override
  public void sampleSeer(Consumer<SeerResponse> receiver) {
    cluster
        .leader(PartitionId.SYSTEM)
        .flatMap(cluster::replica)
        .ifPresent(
            elector ->
                elector
                    .controller()
                    .seer()
                    .status()
                    .thenAccept(
                        status ->
                            receiver.accept(
                                SeerMapper.status(status, Optional.empty(), List.of()))));
  }

  // ---- the testbed

  @Override
  public Wan wan() {
    return wan;
  }

  @Override
  public void atSwitch(long datapathId, Consumer<Datapath> code) {
    code.accept(switches.datapath(datapathId));
  }

  /** Returns the command for the request of a client. */
  static NetworkCommand clientCommand(int request) {
    return new NetworkCommand.PutState(
        PartitionId.data(1),
        CLIENT_KEY,
        Integer.toString(request),
        NetworkCommand.PutState.ANY_VERSION);
  }

  @Override
  public CompletableFuture<?> write(int replica, int request) {
    return submit(replica, request, clientCommand(request));
  }

  /** Returns a future that completes only if the command succeeds. */
  private CompletableFuture<?> submit(int number, int caller, NetworkCommand command) {
    CompletableFuture<Receipt> done = new CompletableFuture<>();
    cluster
        .replica(id(number))
        .filter(SimulatedReplica::isStarted)
        .ifPresent(
            replica ->
                replica.call(
                    caller % SimulatedReplica.CALLERS,
                    api -> api.network().submit(command).thenAccept(done::complete)));
    return done;
  }

  @Override
  public Map<Long, Integer> assignments() {
    Map<Long, Integer> partitions = new HashMap<>();
    cluster.running().stream()
        .filter(SimulatedReplica::isStarted)
        .findFirst()
        .ifPresent(
            replica -> {
              NetworkView view = replica.controller().network().view();
              view.assignments()
                  .forEach(
                      (dpid, partition) ->
                          partitions.put(dpid.value(), view.dataPartitions().indexOf(partition)));
            });
    return partitions;
  }

  @Override
  public void assign(long datapathId, int partition) {
    var unused =
        submit(
            0,
            0,
            new NetworkCommand.BeginMove(
                new DatapathId(datapathId), PartitionId.data(partition + 1)));
    await(() -> assignments().get(datapathId) == partition, "a switch has not moved");
  }

  @Override
  public Map<Integer, Integer> leaders() {
    Map<Integer, Integer> leaders = new TreeMap<>();
    IntStream.range(0, experiment.partitions())
        .forEach(
            partition ->
                cluster
                    .leader(PartitionId.data(partition + 1))
                    .ifPresent(leader -> leaders.put(partition, cluster.ids().indexOf(leader))));
    return leaders;
  }

  @Override
  public void lead(int partition, int replica) {
    PartitionId id = PartitionId.data(partition + 1);
    await(
        () -> {
          Optional<ReplicaId> leader = cluster.leader(id);
          leader
              .filter(current -> !current.equals(id(replica)))
              .flatMap(cluster::replica)
              .ifPresent(
                  from ->
                      from.call(
                          0,
                          api ->
                              api.cluster().partition(id).transfer(id(replica), TRANSFER_TIMEOUT)));
          return leader.equals(Optional.of(id(replica)));
        },
        id(replica) + " does not lead " + id);
  }

  @Override
  public void setStrategy(String name) {
    // Waiting here and not at the installation keeps the run in step with those of other
    // strategies.
    if (!Strategies.isReserved(name)) {
      await(
          () ->
              apps().allMatch(apps -> apps.strategies().contains(name))
                  || stateOfApp(name).stream()
                      .anyMatch(app -> app.state() == AppOnReplica.State.FAILED),
          "the strategy does not run on all replicas");
    }
    await(
        submit(0, 0, new NetworkCommand.SetConfiguration(SeerSettings.STRATEGY_KEY, name))::isDone,
        "the strategy is not set");
  }

  @Override
  public void setCpu(int replica, double contention, double limit) {
    cluster.machine(id(replica)).contention(contention);
    cluster.machine(id(replica)).limit(limit);
  }

  @Override
  public void setFlushTime(int replica, Duration time) {
    cluster.machine(id(replica)).slowDisk(time, Duration.ofDays(1));
  }

  @Override
  public void setRunning(int replica, boolean running) {
    if (running) {
      launch(replica, () -> connectAllSwitches(replica));
    } else {
      cluster.kill(id(replica));
      switches.disconnect(channel -> channel.replica().equals(id(replica)));
      cluster.running().forEach(other -> other.notifyExit(id(replica)));
    }
  }

  @Override
  public void setConnected(int site, boolean connected) {
    if (connected) {
      failedSites.remove(site);
      IntStream.range(0, experiment.replicas()).forEach(replica -> connect(site, replica));
    } else {
      failedSites.add(site);
      switches.disconnect(channel -> channel.dpid().value() == experiment.sites().dpid(site));
    }
  }

  @Override
  public void setLinkState(TopologySpec.SwitchLink link, boolean up) {
    switches.setLinkState(link, up);
  }
}
