package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.simulated.FaultySwitch;
import io.vantage.openflow.simulated.FaultySwitch.Defect;
import io.vantage.server.Controller;
import io.vantage.server.local.Scratch;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Injects faults into a {@link World}. It skips a fault that would leave less than a majority of
 * the replicas running, except for {@link Fault.Kind#BLACKOUT}.
 */
final class FaultInjector {
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration DISK_HANG = Duration.ofMillis(2500);
  private static final int MAX_PARTITIONS = 5;
  private static final long ROLL_BACK_MILLIS = 3000;

  /** The approximate time that a switch takes to move to another partition. */
  private static final long MOVE_MILLIS = 700;

  private final World world;
  private final SimulatedCluster cluster;
  private final Simulation simulation;
  private final RunHistory history;
  private final MemberChanges members;
  private final BackupChecks backups;

  /** The number of partitions that are known to exist, not counting the system partition. */
  private int partitions;

  /** The actions that end the faults. An action does nothing if its fault has already ended. */
  private final List<Runnable> endActions = new ArrayList<>();

  FaultInjector(
      World world,
      RunHistory history,
      MemberChanges members,
      BackupChecks backups,
      int partitions) {
    this.members = members;
    this.world = world;
    this.cluster = world.cluster;
    this.simulation = world.simulation;
    this.history = history;
    this.backups = backups;
    this.partitions = partitions;
  }

  void inject(Fault fault) {
    ReplicaId one = cluster.ids().get(fault.one() % cluster.ids().size());
    ReplicaId other = cluster.ids().get(fault.other() % cluster.ids().size());
    PartitionId partition = partition(fault.other());
    int number = fault.one() % world.switches.size();
    FaultySwitch sw = world.switches.get(number);
    Disk disks = simulation.disk();
    switch (fault.kind()) {
      case KILL, LOSE_POWER -> kill(one, fault, fault.kind());
      case KILL_LEADER ->
          cluster.leader(partition).ifPresent(leader -> kill(leader, fault, fault.kind()));
      case WIPE, CORRUPT_SNAPSHOT ->
          kill(one, fault, world.allReplicasHaveTheirData() ? fault.kind() : Kind.KILL);
      case BLACKOUT -> blackout(fault);
      case CUT -> {
        ReplicaId peer = other.equals(one) ? next(one) : other;
        history.add(fault.kind(), one + " " + peer);
        cluster.network().cut(one, peer);
      }
      case ISOLATE -> {
        history.add(fault.kind(), one.name());
        cluster.network().isolate(one, cluster.ids());
      }
      case LOW_BANDWIDTH -> {
        double bytesPerSecond = 20_000 + 1000.0 * fault.other();
        String what = one + " to " + (int) bytesPerSecond + " B/s";
        during(
            fault,
            what,
            on -> world.bandwidth(one, on ? bytesPerSecond : Double.POSITIVE_INFINITY));
      }
      case HEAL -> {
        history.add(fault.kind(), "all links");
        cluster.network().heal();
      }
      case TRANSFER -> transfer(one, other, partition);
      case SLOW_TRANSFER -> {
        if (fault.atMillis() + DISK_HANG.toMillis() < Plan.LOAD_MILLIS) {
          cluster.leader(partition).ifPresent(this::hangDisk);
        }
        transfer(one, other, partition);
      }
      case FREEZE -> during(fault, one.name(), on -> cluster.machine(one).freeze(on));
      case CPU_CONTENTION ->
          during(fault, one.name(), on -> cluster.machine(one).contention(on ? 0.95 : 0));
      case SET_CLOCK -> {
        boolean isLargeJump = fault.other() % 4 == 0; // as at the end of daylight saving time
        Duration by = isLargeJump ? Duration.ofHours(-1) : Duration.ofMillis(fault.millis() - 2000);
        history.add(fault.kind(), one + " by " + by.toMillis() + " ms");
        cluster.machine(one).jump(by);
        // Set the clock right again later. Links are not discovered while the clocks of replicas
        // are far apart, so the cluster could not recover otherwise.
        after(fault.millis(), () -> cluster.machine(one).jump(by.negated()));
      }
      case DRIFT -> {
        double rate = 1 + (fault.other() - 500) / 10_000.0;
        history.add(fault.kind(), one + " at " + rate);
        cluster.machine(one).drift(rate);
      }
      case SLOW_DISK -> {
        long millis = fault.other() % 200;
        String what = one + " by " + millis + " ms";
        during(
            fault, what, on -> cluster.machine(one).slowDisk(Duration.ofMillis(on ? millis : 0)));
      }
      case FULL_DISK -> {
        history.add(fault.kind(), "of " + one + " for " + fault.millis() + " ms");
        disks.fill(cluster.disk(one));
        endLater(fault, () -> disks.repair(cluster.disk(one)));
      }
      case FAILING_DISK -> {
        int times = 1 + fault.other() % 3;
        history.add(fault.kind(), "of " + one + ", " + times + " times");
        disks.fail(cluster.disk(one), times);
        endLater(fault, () -> disks.repair(cluster.disk(one)));
      }
      case ROLL_BACK -> {
        Map<Path, byte[]> copy = disks.copy(cluster.disk(one));
        long later = ROLL_BACK_MILLIS + fault.millis();
        if (fault.atMillis() + later < Plan.LOAD_MILLIS) {
          after(later, () -> rollBack(one, copy));
        }
      }
      case DELETE_DIRECTORY -> {
        if (world.canStop(one) && world.allReplicasHaveTheirData()) {
          history.add(fault.kind(), "of the directory of " + one);
          world.deleteDirectory(one);
        }
      }
      case ADD_REPLICA, REMOVE_REPLICA, REPLACE_REPLICA ->
          members.begin(fault, one, (id, cause) -> kill(id, cause, Kind.LOSE_POWER));
      case BACKUP -> {
        long later = fault.millis() % MOVE_MILLIS;
        if (fault.millis() % 3 > 0) {
          inject(new Fault(fault.atMillis(), Kind.MOVE_SWITCH, fault.one(), fault.other(), 0));
        }
        if (fault.atMillis() + later < Plan.LOAD_MILLIS) {
          after(later, () -> ifReady(other, fault.kind(), backups::backUp));
        }
      }
      case RESTORE ->
          ifReady(one, fault.kind(), replica -> backups.restore(replica, fault.other()));
      case ADD_PARTITION -> addPartition(one, fault);
      case RESTART_SWITCH -> {
        history.add(fault.kind(), sw.id().toString());
        world.restartSwitch(number);
      }
      case PULL_CABLE -> during(fault, "of " + sw.id(), on -> world.cable(number, !on));
      case SLOW_SWITCH -> during(fault, sw, Defect.SLOW);
      case LATE_BARRIERS -> during(fault, sw, Defect.LATE_BARRIERS);
      case STALLED_SWITCH -> during(fault, sw, Defect.DEAF);
      case SWITCH_DROPS_RULES -> during(fault, sw, Defect.FORGETFUL);
      case SILENT_LINK ->
          during(fault, "from " + sw.id(), on -> world.silence(number, fault.other() % 2 == 0, on));
      case FLAP -> flap(fault, number);
      case MOVE_HOST -> {
        history.add(fault.kind(), "to switch " + sw.id());
        world.hosts.move(fault.other(), fault.one());
      }
      case MOVE_SWITCH -> {
        history.add(fault.kind(), sw.id() + " to " + partition);
        NetworkCommand move = new NetworkCommand.BeginMove(sw.id(), partition);
        call(one, it -> it.network().submit(move));
      }
    }
  }

  /** Turns a condition on now, and off when the fault ends. */
  private void during(Fault fault, String what, Consumer<Boolean> change) {
    history.add(fault.kind(), what + " for " + fault.millis() + " ms");
    change.accept(true);
    endLater(fault, () -> change.accept(false));
  }

  private void during(Fault fault, FaultySwitch sw, Defect defect) {
    during(fault, sw.id().toString(), on -> sw.set(defect, on));
  }

  private void flap(Fault fault, int number) {
    Consumer<Boolean> up =
        fault.other() % 2 == 0
            ? plugged -> world.cable(number, plugged)
            : plugged -> world.port(number, fault.other(), plugged);
    long period = 20L + fault.other() / 2;
    long end = Math.min(fault.millis(), Plan.LOAD_MILLIS - fault.atMillis());
    for (long step = 1; step * period < end; step++) {
      boolean isUp = step % 2 == 1;
      after(step * period, () -> up.accept(isUp));
    }
    String what = "at " + world.switches.get(number).id() + " every " + period + " ms";
    during(fault, what, on -> up.accept(!on));
  }

  private void endLater(Fault fault, Runnable end) {
    endActions.add(end);
    after(fault.millis(), end);
  }

  /** Ends all temporary faults now. */
  void endAll() {
    endActions.forEach(Runnable::run);
  }

  private ReplicaId next(ReplicaId id) {
    return cluster.ids().get((cluster.ids().indexOf(id) + 1) % cluster.ids().size());
  }

  private PartitionId partition(int number) {
    return PartitionId.data(1 + number % partitions);
  }

  private void kill(ReplicaId id, Fault fault, Kind kind) {
    if (world.canStop(id)) {
      history.add(kind, id + " for " + fault.millis() + " ms");
      killAndRestartLater(id, fault, kind);
    }
  }

  private void killAndRestartLater(ReplicaId id, Fault fault, Kind kind) {
    boolean powerless = kind == Kind.LOSE_POWER || kind == Kind.BLACKOUT;
    world.kill(id, !powerless && fault.millis() % 2 == 0);
    if (powerless) {
      simulation.disk().losePower(cluster.disk(id));
    } else if (kind == Kind.WIPE) {
      Scratch.delete(cluster.disk(id));
    } else if (kind == Kind.CORRUPT_SNAPSHOT) {
      world.corruptSnapshots(id, 1000 * fault.one() + fault.other());
    }
    after(fault.millis(), () -> world.launch(id));
  }

  private void rollBack(ReplicaId id, Map<Path, byte[]> copy) {
    if (world.canStop(id) && world.allReplicasHaveTheirData()) {
      history.add(Kind.ROLL_BACK, id.name());
      world.kill(id, true);
      simulation.disk().restore(cluster.disk(id), copy);
      world.launch(id);
    }
  }

  private void blackout(Fault fault) {
    if (history.has(Kind.ROLL_BACK) && !world.allReplicasHaveTheirData()) {
      return; // no replica would remember the updates that the rolled-back disk lost
    }
    history.add(fault.kind(), "for " + fault.millis() + " ms");
    List<ReplicaId> all = cluster.running().stream().map(SimulatedReplica::id).toList();
    all.forEach(id -> killAndRestartLater(id, fault, fault.kind()));
  }

  private void addPartition(ReplicaId at, Fault fault) {
    PartitionId added = PartitionId.data(partitions + 1);
    DatapathId dpid = world.switches.get(fault.other() % world.switches.size()).id();
    Consumer<Controller> add =
        api ->
            api.cluster()
                .addPartition(added)
                .thenCompose(
                    done -> {
                      partitions = Math.max(partitions, added.number());
                      return api.network().submit(new NetworkCommand.BeginMove(dpid, added));
                    })
                .whenComplete(
                    (moving, error) ->
                        history.add(
                            error == null
                                ? added + " serves, and " + dpid + " moves there"
                                : "using " + added + " fails: " + Throwables.getRootCause(error)));
    if (partitions < MAX_PARTITIONS && call(at, add)) {
      history.add(fault.kind(), added + " at " + at);
      long delay = fault.millis() % 1500;
      if (fault.other() % 3 > 0 && fault.atMillis() + delay < Plan.LOAD_MILLIS) {
        PartitionId victim = fault.other() % 3 == 1 ? PartitionId.SYSTEM : added;
        after(delay, () -> kill(cluster.leader(victim).orElse(at), fault, Kind.LOSE_POWER));
      }
    }
  }

  private void hangDisk(ReplicaId leader) {
    history.add(
        Kind.SLOW_TRANSFER,
        "as the disk of " + leader + " hangs for " + DISK_HANG.toMillis() + " ms");
    cluster.machine(leader).hangDisk(DISK_HANG);
  }

  private void transfer(ReplicaId from, ReplicaId to, PartitionId partition) {
    Consumer<Controller> transfer =
        api ->
            Optional.ofNullable(api.cluster().partitions().get(partition))
                .ifPresent(log -> log.transfer(to, TRANSFER_TIMEOUT));
    if (call(from, transfer)) {
      history.add(Kind.TRANSFER, "of " + partition + " to " + to + ", asked for by " + from);
    }
  }

  private void ifReady(ReplicaId id, Kind kind, Consumer<SimulatedReplica> action) {
    cluster
        .replica(id)
        .filter(SimulatedReplica::isReady)
        .ifPresent(
            replica -> {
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

  private void after(long millis, Runnable what) {
    simulation.at(simulation.now() + millis * 1_000_000, what);
  }
}
