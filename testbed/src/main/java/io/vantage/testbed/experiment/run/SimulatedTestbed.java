package io.vantage.testbed.experiment.run;

import com.google.common.io.Closer;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.Datapath;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StateKey;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.admin.SeerMapper;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import io.vantage.testbed.simulated.TaskCosts;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.Wan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.function.FailableFunction;

/**
 * Runs the real code of the replicas in a deterministic simulation. Each replica has one core, as
 * in the SEER paper.
 */
public final class SimulatedTestbed implements Testbed {
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);

  private static final StateKey CLIENT_KEY =
      new StateKey("experiment", StateKey.ofMap("requests"), "latest");

  private final Experiment experiment;
  private final Simulation simulation;
  private final SimulatedCluster cluster;

  private final SimulatedSites sites;

  private Function<RoundResponse, MovesRequest> remoteStrategy;

  private SimulatedTestbed(
      Experiment experiment,
      Simulation simulation,
      Path directory,
      ToLongFunction<String> taskNanos) {
    this.experiment = experiment;
    this.simulation = simulation;
    this.sites =
        new SimulatedSites(
            experiment,
            simulation,
            directory,
            taskNanos,
            replica -> answerRounds(replica.controller().seer().remote));
    this.cluster = sites.cluster;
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
      return simulation.run(() -> {
        SimulatedTestbed testbed =
            new SimulatedTestbed(schedule.experiment(), simulation, directory, taskNanos);
        testbed.sites.start();
        schedule.experiment().load().configuration().forEach(testbed::configure);
        return code.apply(testbed);
      });
    } finally {
      Scratch.delete(directory);
    }
  }

  // ---- the user's own strategies

  @Override
  public void install(String strategy, byte[] jar) {
    cluster
        .replica(sites.id(0))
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
    remote.listen(round -> {
      simulation.pauseFor(() ->
          SeerMapper.submit(
              remoteStrategy.apply(SeerMapper.round(round, round.timeMillis() - 1)), remote));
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
        .ifPresent(elector ->
            elector
                .controller()
                .seer()
                .status()
                .thenAccept(status ->
                    receiver.accept(SeerMapper.status(status, Optional.empty(), List.of()))));
  }

  // ---- the testbed

  @Override
  public Wan wan() {
    return sites.wan;
  }

  @Override
  public void atSwitch(long datapathId, Consumer<Datapath> code) {
    code.accept(sites.switches.datapath(datapathId));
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
        .replica(sites.id(number))
        .filter(SimulatedReplica::isStarted)
        .ifPresent(replica ->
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
        .ifPresent(replica -> {
          NetworkView view = replica.controller().network().view();
          view.assignments()
              .forEach((dpid, partition) ->
                  partitions.put(dpid.value(), view.dataPartitions().indexOf(partition)));
        });
    return partitions;
  }

  @Override
  public void assign(long datapathId, int partition) {
    var _ =
        submit(
            0,
            0,
            new NetworkCommand.BeginMove(
                new DatapathId(datapathId), PartitionId.data(partition + 1)));
    sites.await(() -> assignments().get(datapathId) == partition, "a switch has not moved");
  }

  @Override
  public Map<Integer, Integer> leaders() {
    Map<Integer, Integer> leaders = new TreeMap<>();
    IntStream.range(0, experiment.partitions())
        .forEach(partition ->
            cluster
                .leader(PartitionId.data(partition + 1))
                .ifPresent(leader -> leaders.put(partition, cluster.ids().indexOf(leader))));
    return leaders;
  }

  @Override
  public void lead(int partition, int replica) {
    PartitionId id = PartitionId.data(partition + 1);
    sites.await(
        () -> {
          Optional<ReplicaId> leader = cluster.leader(id);
          leader
              .filter(current -> !current.equals(sites.id(replica)))
              .flatMap(cluster::replica)
              .ifPresent(from ->
                  from.call(
                      0,
                      api ->
                          api.cluster()
                              .partition(id)
                              .transfer(sites.id(replica), TRANSFER_TIMEOUT)));
          return leader.equals(Optional.of(sites.id(replica)));
        },
        sites.id(replica) + " does not lead " + id);
  }

  @Override
  public void setStrategy(String name) {
    // Waiting here and not at the installation keeps the run in step with those of other
    // strategies.
    if (!Strategies.isReserved(name)) {
      sites.await(
          () ->
              apps().allMatch(apps -> apps.strategies().contains(name))
                  || stateOfApp(name).stream()
                      .anyMatch(app -> app.state() == AppOnReplica.State.FAILED),
          "the strategy does not run on all replicas");
    }
    configure(SeerSettings.STRATEGY_KEY, name);
  }

  private void configure(String key, String value) {
    sites.await(
        submit(0, 0, new NetworkCommand.SetConfiguration(key, value))::isDone, key + " is not set");
  }

  @Override
  public void setCpu(int replica, double contention, double limit) {
    cluster.machine(sites.id(replica)).contention(contention);
    cluster.machine(sites.id(replica)).limit(limit);
  }

  @Override
  public void setFlushTime(int replica, Duration time) {
    cluster.machine(sites.id(replica)).slowDisk(time, Duration.ofDays(1));
  }

  @Override
  public void setRunning(int replica, boolean running) {
    sites.setRunning(replica, running);
  }

  @Override
  public void setConnected(int site, boolean connected) {
    sites.setConnected(site, connected);
  }

  @Override
  public void setLinkState(TopologySpec.SwitchLink link, boolean up) {
    sites.switches.setLinkState(link, up);
  }
}
