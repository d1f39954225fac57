package io.vantage.testbed.experiment.run;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.topology.Topology;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedConnection;
import io.vantage.testbed.simulated.SimulatedReplica;
import io.vantage.testbed.simulated.SimulatedSwitches;
import io.vantage.testbed.wan.Wan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * The replicas and switches of a simulated experiment, and the wide-area network that connects
 * them.
 */
final class SimulatedSites {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The CPU time of each step of an election, whose code runs too rarely to be compiled. */
  private static final Duration LEADERSHIP_COST = Duration.ofMillis(12);

  final SimulatedCluster cluster;
  final Wan wan;
  final SimulatedSwitches switches;
  private final Experiment experiment;
  private final Simulation simulation;
  private final Consumer<SimulatedReplica> onLaunch;
  private final Set<Integer> failedSites = new HashSet<>();

  SimulatedSites(
      Experiment experiment,
      Simulation simulation,
      Path directory,
      ToLongFunction<String> taskNanos,
      Consumer<SimulatedReplica> onLaunch) {
    this.onLaunch = onLaunch;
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

  private LongSupplier delayNanos(int from, int to) {
    return () -> wan.conditions(from, to).delayNanos();
  }

  private void applyCuts() {
    cluster.network().heal();
    forEachPath((from, to) -> {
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

  ReplicaId id(int replica) {
    return cluster.ids().get(replica);
  }

  void start() {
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
          onLaunch.accept(replica);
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
    var _ =
        replica
            .controller()
            .network()
            .view()
            .subscribe((partition, index, event) -> {
              if (!partition.isSystem()
                  && replica.cluster().partition(partition).leadership().isLedBy(replica.id())) {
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
        .filter(replica ->
            replica.isStarted() && experiment.load().usesSwitches() && !failedSites.contains(site))
        .ifPresent(replica ->
            switches.connect(
                experiment.sites().dpid(site),
                replica,
                delays,
                packet ->
                    HostTraffic.isRequest(packet.data())
                        ? experiment.load().cost()
                        : Duration.ZERO));
  }

  void await(BooleanSupplier condition, String message) {
    long end = simulation.now() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      checkState(simulation.now() <= end, "after %s s %s", TIMEOUT.toSeconds(), message);
      simulation.sleep(POLL_INTERVAL);
    }
  }

  void setRunning(int replica, boolean running) {
    if (running) {
      launch(replica, () -> connectAllSwitches(replica));
    } else {
      cluster.kill(id(replica));
      switches.disconnect(channel -> channel.replica().equals(id(replica)));
      cluster.running().forEach(other -> other.notifyExit(id(replica)));
    }
  }

  void setConnected(int site, boolean connected) {
    if (connected) {
      failedSites.remove(site);
      IntStream.range(0, experiment.replicas()).forEach(replica -> connect(site, replica));
    } else {
      failedSites.add(site);
      switches.disconnect(channel -> channel.dpid().value() == experiment.sites().dpid(site));
    }
  }
}
