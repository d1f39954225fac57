package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableMap;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.datapath.simulated.FaultySwitch.Defect;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.StateKey;
import io.vantage.server.Controller;
import io.vantage.server.admin.AppMaps;
import io.vantage.server.api.ApiException;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Injects the faults that need a full controller, not only its Raft layer. These are faults of
 * switches, links and hosts, and operator actions such as a backup.
 */
final class ControllerFaults {
  private static final int MAX_PARTITIONS = 5;

  /** The approximate time that a switch takes to move to another partition. */
  private static final long MOVE_MILLIS = 700;

  private static final int MAX_FAULTS_PER_MOVE = 6;

  private final World world;
  private final SimulatedCluster cluster;
  private final RunHistory history;
  private final SwitchRing ring;
  private final BackupChecks backups;
  private final AppRestarts restarts;

  /** The number of partitions that are known to exist, not counting the system partition. */
  private int partitions;

  ControllerFaults(World world, SwitchRing ring, BackupChecks backups) {
    this.world = world;
    this.cluster = world.cluster;
    this.history = world.history;
    this.ring = ring;
    this.backups = backups;
    this.restarts = new AppRestarts(world, ring);
    this.partitions = world.plan.partitions();
  }

  void inject(Fault fault, FaultInjector faults) {
    ReplicaId one = faults.replica(fault.one());
    ReplicaId other = faults.replica(fault.other());
    PartitionId partition = PartitionId.data(1 + fault.other() % partitions);
    int switchIndex = fault.one() % ring.switches.size();
    FaultySwitch sw = ring.switches.get(switchIndex);
    switch (fault.kind()) {
      case BACKUP -> {
        long delayMillis = fault.millis() % MOVE_MILLIS;
        if (fault.millis() % 3 > 0) {
          inject(fault.withKind(Kind.MOVE_SWITCH), faults);
        }
        world.duringLoad(delayMillis, () -> ifReady(other, fault.kind(), backups::backUp));
      }
      case RESTORE ->
          ifReady(one, fault.kind(), replica -> backups.restore(replica, fault.other()));
      case ADD_PARTITION -> addPartition(one, fault, faults);
      case RESTART_SWITCH -> {
        history.add(fault.kind(), sw.id().toString());
        ring.restartSwitch(switchIndex);
      }
      case PULL_CABLE ->
          faults.during(fault, "of " + sw.id(), on -> ring.setCable(switchIndex, !on));
      case CUT_CONTROL ->
          cluster
              .replica(one)
              .filter(SimulatedReplica::isReady)
              .ifPresent(replica ->
                  faults.during(fault, "of " + one, on -> ring.setControlCut(replica, on)));
      case SLOW_SWITCH -> injectDefect(fault, faults, sw, Defect.SLOW);
      case LATE_BARRIERS -> injectDefect(fault, faults, sw, Defect.LATE_BARRIERS);
      case STALLED_SWITCH -> injectDefect(fault, faults, sw, Defect.STALLED);
      case SWITCH_DROPS_RULES -> injectDefect(fault, faults, sw, Defect.DROPS_RULES);
      case SILENT_LINK ->
          faults.during(
              fault,
              "from " + sw.id(),
              on -> ring.setSilent(switchIndex, fault.other() % 2 == 0, on));
      case FLAP -> flap(fault, switchIndex, faults);
      case MOVE_HOST -> {
        history.add(fault.kind(), "to switch " + sw.id());
        ring.hosts.move(fault.other(), fault.one());
      }
      case MOVE_SWITCH -> moveSwitch(fault, faults, sw.id(), partition);
      case RESTART_APP -> restarts.inject(fault, faults);
      case WRITE_FOREIGN_MAPS -> ifReady(one, fault.kind(), ControllerFaults::writeForeignMaps);
      default ->
          throw new IllegalArgumentException(fault.kind().text() + " is a fault of a replica");
    }
  }

  private static void injectDefect(
      Fault fault, FaultInjector faults, FaultySwitch sw, Defect defect) {
    faults.during(fault, sw.id().toString(), on -> sw.set(defect, on));
  }

  private void flap(Fault fault, int switchIndex, FaultInjector faults) {
    Consumer<Boolean> up =
        fault.other() % 2 == 0
            ? plugged -> ring.setCable(switchIndex, plugged)
            : plugged -> ring.setPort(switchIndex, fault.other(), plugged);
    long period = 20L + fault.other() / 2;
    long end = Math.min(fault.millis(), world.millisLeft());
    for (long step = 1; step * period < end; step++) {
      boolean isUp = step % 2 == 1;
      world.after(step * period, () -> up.accept(isUp));
    }
    String what = "at " + ring.switches.get(switchIndex).id() + " every " + period + " ms";
    faults.during(fault, what, on -> up.accept(!on));
  }

  private void moveSwitch(Fault fault, FaultInjector faults, DatapathId dpid, PartitionId to) {
    history.add(fault.kind(), dpid + " to " + to);
    call(
        faults.replica(fault.one()),
        api -> {
          var _ = api.network().submit(new NetworkCommand.BeginMove(dpid, to));
          PartitionId from = api.network().view().partitionOf(dpid).orElse(to);
          Kind leaderFault =
              List.of(Kind.TRANSFER, Kind.ISOLATE_LEADER, Kind.KILL_LEADER).get(fault.one() % 3);
          // Each bit of the random fault.other() enables one fault during the move.
          for (int step = 0; step < MAX_FAULTS_PER_MOVE; step++) {
            if ((fault.other() >> step & 1) == 1 && (step == 0 || leaderFault == Kind.TRANSFER)) {
              Fault next =
                  new Fault(
                      0,
                      leaderFault,
                      fault.one() + step,
                      (step == 0 ? to : from).number(),
                      fault.millis());
              world.duringLoad(
                  (fault.millis() + step * MOVE_MILLIS / MAX_FAULTS_PER_MOVE) % MOVE_MILLIS,
                  () -> faults.inject(next));
            }
          }
        });
  }

  /**
   * Writes invalid entries into maps that belong to the core and the intents app. The controller
   * must refuse these changes. Otherwise, reading the maps fails later.
   */
  private static void writeForeignMaps(SimulatedReplica replica) {
    Map<String, String> maps = ImmutableMap.of(StateKey.CORE, "damped", Intent.OWNER, Intents.MAP);
    maps.forEach((app, map) ->
        replica.call(
            0,
            api -> {
              try {
                var _ =
                    new AppMaps(api.network())
                        .forWriting(app, map)
                        .compareAndSet("note", PutState.ANY_VERSION, Optional.of("x"));
              } catch (ApiException refused) {
                // This is the right outcome.
              }
            }));
  }

  private void addPartition(ReplicaId at, Fault fault, FaultInjector faults) {
    PartitionId added = PartitionId.data(partitions + 1);
    DatapathId dpid = ring.switches.get(fault.other() % ring.switches.size()).id();
    Consumer<Controller> add =
        api ->
            api.cluster()
                .addPartition(added)
                .thenCompose(done -> {
                  partitions = Math.max(partitions, added.number());
                  return api.network().submit(new NetworkCommand.BeginMove(dpid, added));
                })
                .whenComplete((moving, error) ->
                    history.add(
                        error == null
                            ? added + " serves, and " + dpid + " moves there"
                            : "using " + added + " fails: " + Throwables.getRootCause(error)));
    if (partitions < MAX_PARTITIONS && call(at, add)) {
      history.add(fault.kind(), added + " at " + at);
      long delay = fault.millis() % 1500;
      if (fault.other() % 3 > 0) {
        PartitionId victim = fault.other() % 3 == 1 ? PartitionId.SYSTEM : added;
        world.duringLoad(
            delay,
            () ->
                faults.inject(
                    fault
                        .withKind(Kind.LOSE_POWER)
                        .withOne(
                            Math.max(
                                0, cluster.ids().indexOf(cluster.leader(victim).orElse(at))))));
      }
    }
  }

  private void ifReady(ReplicaId id, Kind kind, Consumer<SimulatedReplica> action) {
    cluster
        .replica(id)
        .filter(SimulatedReplica::isReady)
        .ifPresent(replica -> {
          history.add(kind, "at " + id);
          action.accept(replica);
        });
  }

  /** Calls the API of a replica if it is ready, and returns whether it was. */
  private boolean call(ReplicaId at, Consumer<Controller> action) {
    Optional<SimulatedReplica> ready = cluster.replica(at).filter(SimulatedReplica::isReady);
    ready.ifPresent(replica -> replica.call(0, action));
    return ready.isPresent();
  }
}
