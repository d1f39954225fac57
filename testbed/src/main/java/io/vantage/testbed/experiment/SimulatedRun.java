package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.Controller;
import io.vantage.server.api.AppOnReplica;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BadAppException;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.experiment.Run.LeaderPeriod;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs an experiment with the real code of the replicas in a deterministic simulation. Each request
 * updates an entry of the replicated state, as if an API client had sent it.
 */
final class SimulatedRun {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final long WATCH_NANOS = 1_000_000;

  private final Experiment experiment;
  private final List<PartitionId> partitions;
  private final int[] leaders;
  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final List<LeaderPeriod> leaderPeriods = new ArrayList<>();
  private final double[] delaysMillis;

  /** For each replica, the injected delay of everything that is sent to it. */
  private final double[] injectedMillis;

  /** The current jitter of each link, by sender and receiver. */
  private final double[][] jitterMillis;

  private long begin;
  private int answered;
  private int failures;
  private double unavailableMillis;

  private SimulatedRun(
      Experiment experiment, int rotation, Simulation simulation, SimulatedCluster cluster) {
    this.experiment = experiment;
    this.partitions =
        IntStream.rangeClosed(1, experiment.partitions()).mapToObj(PartitionId::data).toList();
    this.leaders = experiment.leaders(rotation);
    this.simulation = simulation;
    this.cluster = cluster;
    this.delaysMillis = new double[experiment.requests().size()];
    this.injectedMillis = new double[experiment.rotations()];
    this.jitterMillis = new double[experiment.rotations()][experiment.rotations()];
  }

  /** Returns the command for a request, which updates an entry in the request's partition. */
  static NetworkCommand request(int number, Experiment experiment) {
    PartitionId partition = PartitionId.data(1 + experiment.requests().get(number).partition());
    StateKey key = new StateKey("evaluate", StateKey.ofMap("requests"), partition.name());
    return new NetworkCommand.PutState(
        partition, key, Integer.toString(number), NetworkCommand.PutState.ANY_VERSION);
  }

  /**
   * Returns a runner that simulates on the calling thread.
   *
   * @param scratch the directory for the files of the replicas, preferably in memory
   * @param taskNanos returns the CPU time of a task, given the name of its thread
   */
  static Runner in(Path scratch, ToLongFunction<String> taskNanos) {
    return in(scratch, taskNanos, RecordedJitter.NONE, Map.of());
  }

  /**
   * Returns a runner that also adds jitter to all links.
   *
   * @param jars the jar files of custom strategies by name, which a run installs when it needs them
   */
  static Runner in(
      Path scratch,
      ToLongFunction<String> taskNanos,
      RecordedJitter jitter,
      Map<String, Path> jars) {
    return (experiment, rotation, strategy) -> {
      Optional<byte[]> jar =
          jars.containsKey(strategy)
              ? Optional.of(Files.readAllBytes(jars.get(strategy)))
              : Optional.empty();
      SimulatedCluster.Config config =
          new SimulatedCluster.Config(
              experiment.rotations(),
              Map.of("partitions", experiment.partitions(), "seer.strategy", SeerSettings.OFF),
              Limits.defaults(),
              1,
              taskNanos);
      Path directory = Files.createTempDirectory(scratch, "run-");
      try (Simulation simulation = new Simulation(experiment.seed())) {
        return simulation.run(
            () -> {
              SimulatedCluster cluster = new SimulatedCluster(simulation, config, directory);
              return new SimulatedRun(experiment, rotation, simulation, cluster)
                  .serve(strategy, jar, jitter);
            });
      } finally {
        Scratch.delete(directory);
      }
    };
  }

  private Run serve(String strategy, Optional<byte[]> jar, RecordedJitter jitter) {
    List<ReplicaId> ids = cluster.ids();
    for (int i = 0; i < ids.size(); i++) {
      disturb(new Injection(0, Injection.Kind.DELAY_MS, i, 0));
    }
    ids.forEach(
        id ->
            cluster.launch(
                id,
                replica -> {},
                error -> {
                  throw new IllegalStateException(id + " does not start", error);
                }));
    await(cluster::isComplete, START_TIMEOUT, "the replicas have not formed a cluster");
    jar.ifPresent(bytes -> install(strategy, bytes));
    for (int partition = 0; partition < leaders.length; partition++) {
      makeLeader(ids.get(leaders[partition]), partitions.get(partition));
      leaderPeriods.add(new LeaderPeriod(0, partition, leaders[partition]));
    }
    NetworkCommand start = new NetworkCommand.SetConfiguration(SeerSettings.STRATEGY_KEY, strategy);
    call(ids.get(0), 0, replica -> replica.network().submit(start));
    begin = simulation.now();
    for (Injection injection : experiment.trace().injections()) {
      simulation.at(begin + (long) (injection.timeSeconds() * 1e9), () -> disturb(injection));
    }
    replay(jitter);
    scheduleRequest(0);
    pollLeaders();
    simulation.sleep(Duration.ofNanos((long) (experiment.trace().endSeconds() * 1e9)));
    await(
        () -> answered == delaysMillis.length,
        TIMEOUT,
        "requests are unanswered: the load exceeds the capacity of the replicas");
    jar.ifPresent(bytes -> requireHealthy(strategy));
    return new Run(delaysMillis, leaderPeriods, failures, 0, 0, unavailableMillis, savedPercent());
  }

  private void install(String strategy, byte[] jar) {
    call(
        cluster.ids().get(0),
        0,
        replica -> {
          try {
            replica.apps().install(jar);
          } catch (BadAppException e) {
            throw new IllegalStateException(e);
          }
        });
    await(
        () -> {
          requireHealthy(strategy);
          return apps().allMatch(apps -> apps.strategies().contains(strategy));
        },
        START_TIMEOUT,
        "the strategy does not run on all replicas");
  }

  private Stream<AppControl> apps() {
    return cluster.running().stream().map(replica -> replica.controller().apps());
  }

  /**
   * Fails if a custom strategy has failed. A failed strategy moves no leaders, which would look
   * like a valid result.
   */
  private void requireHealthy(String strategy) {
    for (AppOnReplica app : apps().flatMap(apps -> apps.local(strategy).stream()).toList()) {
      checkState(app.reason().isEmpty(), "%s", app.reason());
      checkState(app.late().orElse(0L) == 0, "a call took longer than 100 ms");
      app.lastFailure()
          .ifPresent(
              last -> {
                String location = last.frame().isEmpty() ? "" : " at " + last.frame();
                throw new IllegalStateException(last.error() + location);
              });
    }
  }

  /** Returns the savings that SEER reports at the end of the run. */
  private double savedPercent() {
    List<SeerStatus> answers = new ArrayList<>();
    await(
        () -> cluster.leader(PartitionId.SYSTEM).isPresent(),
        TIMEOUT,
        "the system partition has no leader");
    ReplicaId elector = cluster.leader(PartitionId.SYSTEM).orElseThrow();
    call(elector, 0, replica -> replica.seer().status().thenAccept(answers::add));
    await(() -> !answers.isEmpty(), TIMEOUT, elector + " does not report the status of SEER");
    return answers.get(0).trackRecord().map(TrackRecord::savedPercent).orElse(Double.NaN);
  }

  /** Calls the API of a replica as one of its clients. */
  private void call(ReplicaId id, int caller, Consumer<Controller> action) {
    cluster.replica(id).orElseThrow().call(caller % SimulatedReplica.CALLERS, action);
  }

  private void await(BooleanSupplier condition, Duration limit, String message) {
    long end = simulation.now() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      checkState(simulation.now() <= end, "after %s s %s", limit.toSeconds(), message);
      simulation.sleep(POLL_INTERVAL);
    }
  }

  private void makeLeader(ReplicaId target, PartitionId partition) {
    await(
        () -> {
          Optional<ReplicaId> leader = cluster.leader(partition);
          if (leader.isPresent() && !leader.get().equals(target)) {
            call(
                leader.get(),
                0,
                from -> from.cluster().partition(partition).transfer(target, TRANSFER_TIMEOUT));
            simulation.sleep(TRANSFER_TIMEOUT);
          }
          return leader.equals(Optional.of(target));
        },
        START_TIMEOUT,
        target + " does not lead " + partition);
  }

  private void disturb(Injection injection) {
    int to = injection.replica();
    ReplicaId id = cluster.ids().get(to);
    switch (injection.kind()) {
      case DELAY_MS -> {
        injectedMillis[to] = injection.value();
        for (int from = 0; from < cluster.ids().size(); from++) {
          setDelay(from, to);
        }
      }
      case CPU_PERCENT -> cluster.machine(id).contention(injection.value());
      case LIMIT_PERCENT -> cluster.machine(id).limit(injection.value());
    }
  }

  private void replay(RecordedJitter jitter) {
    SplittableRandom random = simulation.random("recorded jitter");
    for (int from = 0; from < cluster.ids().size(); from++) {
      for (int to = 0; to < cluster.ids().size(); to++) {
        if (from != to) {
          replay(jitter.replay(random), from, to);
        }
      }
    }
  }

  private void replay(Iterator<Double> millis, int from, int to) {
    jitterMillis[from][to] = millis.next();
    setDelay(from, to);
    simulation.at(simulation.now() + RecordedJitter.STEP.toNanos(), () -> replay(millis, from, to));
  }

  private void setDelay(int from, int to) {
    double millis = experiment.delays()[from][to] + injectedMillis[to] + jitterMillis[from][to];
    Duration delay = Duration.ofNanos((long) (millis * 1e6));
    cluster.network().delay(cluster.ids().get(from), cluster.ids().get(to), delay);
  }

  // ---- requests

  private void scheduleRequest(int request) {
    if (request < experiment.requests().size()) {
      Experiment.Request next = experiment.requests().get(request);
      simulation.at(
          begin + next.atNanos(),
          () -> {
            call(cluster.ids().get(next.source()), request, replica -> submit(replica, request));
            scheduleRequest(request + 1);
          });
    }
  }

  /** Submits a request until it succeeds. Its delay includes all attempts. */
  private void submit(Controller replica, int request) {
    replica
        .network()
        .submit(request(request, experiment))
        .whenComplete(
            (receipt, error) -> {
              if (error == null) {
                long arrival = begin + experiment.requests().get(request).atNanos();
                delaysMillis[request] = (simulation.now() - arrival) / 1e6;
                answered++;
              } else {
                failures++;
                submit(replica, request);
              }
            });
  }

  // ---- leaders

  private void pollLeaders() {
    for (int partition = 0; partition < leaders.length; partition++) {
      Optional<ReplicaId> currentLeader = cluster.leader(partitions.get(partition));
      if (currentLeader.isEmpty()) {
        unavailableMillis += WATCH_NANOS / 1e6;
      } else if (!currentLeader.get().equals(cluster.ids().get(leaders[partition]))) {
        leaders[partition] = cluster.ids().indexOf(currentLeader.get());
        leaderPeriods.add(
            new LeaderPeriod((simulation.now() - begin) / 1e9, partition, leaders[partition]));
      }
    }
    if (simulation.now() < begin + experiment.trace().endSeconds() * 1e9) {
      simulation.at(simulation.now() + WATCH_NANOS, this::pollLeaders);
    }
  }
}
