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

/** Injects faults into a world, as long as most replicas keep running. */
final class Faults {
  private static final Duration TRANSFER = Duration.ofSeconds(1);
  private static final Duration HANGS = Duration.ofMillis(2500);
  private static final int MOST_PARTITIONS = 5;
  private static final long ROLL_BACK_MILLIS = 3000;

  /** About how long a switch takes to move. */
  private static final long MOVE_MILLIS = 700;

  private final World world;
  private final SimulatedCluster cluster;
  private final Simulation simulation;
  private final Story story;
  private final MemberChanges members;
  private final BackupChecks backups;

  /** Number of data partitions that the operator knows of. */
  private int partitions;

  /** What ends each fault; does nothing if that has ended. */
  private final List<Runnable> ends = new ArrayList<>();

  Faults(World world, Story story, MemberChanges members, BackupChecks backups, int partitions) {
    this.members = members;
    this.world = world;
    this.cluster = world.cluster;
    this.simulation = world.simulation;
    this.story = story;
    this.backups = backups;
    this.partitions = partitions;
  }

  void happen(Fault fault) {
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
      case WIPE, DAMAGE -> kill(one, fault, world.hasAllDisks() ? fault.kind() : Kind.KILL);
      case BLACKOUT -> blackout(fault);
      case CUT -> {
        ReplicaId peer = other.equals(one) ? next(one) : other;
        story.tell(fault.kind(), one + " " + peer);
        cluster.network().cut(one, peer);
      }
      case ISOLATE -> {
        story.tell(fault.kind(), one.name());
        cluster.network().isolate(one, cluster.ids());
      }
      case NARROW -> {
        double narrow = 20_000 + 1000.0 * fault.other();
        String what = one + " to " + (int) narrow + " B/s";
        during(fault, what, on -> world.bandwidth(one, on ? narrow : Double.POSITIVE_INFINITY));
      }
      case HEAL -> {
        story.tell(fault.kind(), "all links");
        cluster.network().heal();
      }
      case TRANSFER -> transfer(one, other, partition);
      case SLOW_TRANSFER -> {
        if (fault.atMillis() + HANGS.toMillis() < Plan.LOAD_MILLIS) {
          cluster.leader(partition).ifPresent(this::hangDisk);
        }
        transfer(one, other, partition);
      }
      case FREEZE -> during(fault, one.name(), on -> cluster.machine(one).freeze(on));
      case CONTEND ->
          during(fault, one.name(), on -> cluster.machine(one).contention(on ? 0.95 : 0));
      case SET_CLOCK -> {
        boolean isFar = fault.other() % 4 == 0; // as after the end of summer time
        Duration by = isFar ? Duration.ofHours(-1) : Duration.ofMillis(fault.millis() - 2000);
        story.tell(fault.kind(), one + " by " + by.toMillis() + " ms");
        cluster.machine(one).jump(by);
        // Links between switches of replicas whose clocks are far apart are not found until then.
        after(fault.millis(), () -> cluster.machine(one).jump(by.negated()));
      }
      case DRIFT -> {
        double rate = 1 + (fault.other() - 500) / 10_000.0;
        story.tell(fault.kind(), one + " at " + rate);
        cluster.machine(one).drift(rate);
      }
      case SLOW_DISK -> {
        long millis = fault.other() % 200;
        String what = one + " by " + millis + " ms";
        during(
            fault, what, on -> cluster.machine(one).slowDisk(Duration.ofMillis(on ? millis : 0)));
      }
      case FULL_DISK -> {
        story.tell(fault.kind(), "of " + one + " for " + fault.millis() + " ms");
        disks.fill(cluster.disk(one));
        endLater(fault, () -> disks.mend(cluster.disk(one)));
      }
      case FAILING_DISK -> {
        int times = 1 + fault.other() % 3;
        story.tell(fault.kind(), "of " + one + ", " + times + " times");
        disks.fail(cluster.disk(one), times);
        endLater(fault, () -> disks.mend(cluster.disk(one)));
      }
      case ROLL_BACK -> {
        Map<Path, byte[]> copy = disks.copy(cluster.disk(one));
        long later = ROLL_BACK_MILLIS + fault.millis();
        if (fault.atMillis() + later < Plan.LOAD_MILLIS) {
          after(later, () -> rollBack(one, copy));
        }
      }
      case VANISH -> {
        if (world.canSpare(one) && world.hasAllDisks()) {
          story.tell(fault.kind(), "of the directory of " + one);
          world.deleteDirectory(one);
        }
      }
      case ADD_MEMBER, REMOVE_MEMBER, REPLACE_MEMBER ->
          members.begin(fault, one, (id, cause) -> kill(id, cause, Kind.LOSE_POWER));
      case BACKUP -> {
        long later = fault.millis() % MOVE_MILLIS;
        if (fault.millis() % 3 > 0) {
          happen(new Fault(fault.atMillis(), Kind.MOVE_SWITCH, fault.one(), fault.other(), 0));
        }
        if (fault.atMillis() + later < Plan.LOAD_MILLIS) {
          after(later, () -> atReady(other, fault.kind(), backups::backUp));
        }
      }
      case RESTORE ->
          atReady(one, fault.kind(), replica -> backups.restore(replica, fault.other()));
      case ADD_PARTITION -> addPartition(one, fault);
      case RESTART_SWITCH -> {
        story.tell(fault.kind(), sw.id().toString());
        world.restartSwitch(number);
      }
      case PULL_CABLE -> during(fault, "of " + sw.id(), on -> world.cable(number, !on));
      case SLOW_SWITCH -> during(fault, sw, Defect.SLOW);
      case LATE_BARRIERS -> during(fault, sw, Defect.LATE_BARRIERS);
      case DEAF_SWITCH -> during(fault, sw, Defect.DEAF);
      case FORGETFUL_SWITCH -> during(fault, sw, Defect.FORGETFUL);
      case SILENT_LINK ->
          during(fault, "from " + sw.id(), on -> world.silence(number, fault.other() % 2 == 0, on));
      case FLAP -> flap(fault, number);
      case MOVE_HOST -> {
        story.tell(fault.kind(), "to switch " + sw.id());
        world.hosts.move(fault.other(), fault.one());
      }
      case MOVE_SWITCH -> {
        story.tell(fault.kind(), sw.id() + " to " + partition);
        NetworkCommand move = new NetworkCommand.BeginMove(sw.id(), partition);
        call(one, it -> it.network().submit(move));
      }
    }
  }

  /** Turns something on now, and off when the fault ends. */
  private void during(Fault fault, String what, Consumer<Boolean> change) {
    story.tell(fault.kind(), what + " for " + fault.millis() + " ms");
    change.accept(true);
    endLater(fault, () -> change.accept(false));
  }

  private void during(Fault fault, FaultySwitch sw, Defect defect) {
    during(fault, sw.id().toString(), on -> sw.set(defect, on));
  }

  private void flap(Fault fault, int number) {
    Consumer<Boolean> up =
        fault.other() % 2 == 0
            ? now -> world.cable(number, now)
            : now -> world.port(number, fault.other(), now);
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
    ends.add(end);
    after(fault.millis(), end);
  }

  /** Ends all faults now that end by themselves. */
  void endAll() {
    ends.forEach(Runnable::run);
  }

  private ReplicaId next(ReplicaId id) {
    return cluster.ids().get((cluster.ids().indexOf(id) + 1) % cluster.ids().size());
  }

  private PartitionId partition(int number) {
    return PartitionId.data(1 + number % partitions);
  }

  private void kill(ReplicaId id, Fault fault, Kind kind) {
    if (world.canSpare(id)) {
      story.tell(kind, id + " for " + fault.millis() + " ms");
      end(id, fault, kind);
    }
  }

  private void end(ReplicaId id, Fault fault, Kind kind) {
    boolean powerless = kind == Kind.LOSE_POWER || kind == Kind.BLACKOUT;
    world.kill(id, !powerless && fault.millis() % 2 == 0);
    if (powerless) {
      simulation.disk().losePower(cluster.disk(id));
    } else if (kind == Kind.WIPE) {
      Scratch.delete(cluster.disk(id));
    } else if (kind == Kind.DAMAGE) {
      world.damage(id, 1000 * fault.one() + fault.other());
    }
    after(fault.millis(), () -> world.launch(id));
  }

  private void rollBack(ReplicaId id, Map<Path, byte[]> copy) {
    if (world.canSpare(id) && world.hasAllDisks()) {
      story.tell(Kind.ROLL_BACK, id.name());
      world.kill(id, true);
      simulation.disk().restore(cluster.disk(id), copy);
      world.launch(id);
    }
  }

  private void blackout(Fault fault) {
    if (story.has(Kind.ROLL_BACK) && !world.hasAllDisks()) {
      return; // no replica would remember what the disk held that was rolled back
    }
    story.tell(fault.kind(), "for " + fault.millis() + " ms");
    List<ReplicaId> all = cluster.running().stream().map(SimulatedReplica::id).toList();
    all.forEach(id -> end(id, fault, fault.kind()));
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
                        story.tell(
                            error == null
                                ? added + " serves, and " + dpid + " moves there"
                                : "using " + added + " fails: " + Throwables.getRootCause(error)));
    if (partitions < MOST_PARTITIONS && call(at, add)) {
      story.tell(fault.kind(), added + " at " + at);
      long delay = fault.millis() % 1500;
      if (fault.other() % 3 > 0 && fault.atMillis() + delay < Plan.LOAD_MILLIS) {
        PartitionId victim = fault.other() % 3 == 1 ? PartitionId.SYSTEM : added;
        after(delay, () -> kill(cluster.leader(victim).orElse(at), fault, Kind.LOSE_POWER));
      }
    }
  }

  private void hangDisk(ReplicaId leader) {
    story.tell(
        Kind.SLOW_TRANSFER, "as the disk of " + leader + " hangs for " + HANGS.toMillis() + " ms");
    cluster.machine(leader).hangDisk(HANGS);
  }

  private void transfer(ReplicaId from, ReplicaId to, PartitionId partition) {
    Consumer<Controller> transfer =
        api ->
            Optional.ofNullable(api.cluster().partitions().get(partition))
                .ifPresent(log -> log.transfer(to, TRANSFER));
    if (call(from, transfer)) {
      story.tell(Kind.TRANSFER, "of " + partition + " to " + to + ", asked for by " + from);
    }
  }

  private void atReady(ReplicaId id, Kind kind, Consumer<SimulatedReplica> action) {
    cluster
        .replica(id)
        .filter(SimulatedReplica::isReady)
        .ifPresent(
            replica -> {
              story.tell(kind, "at " + id);
              action.accept(replica);
            });
  }

  /** Calls the API of a replica if it is ready; returns whether it is. */
  private boolean call(ReplicaId at, Consumer<Controller> action) {
    Optional<SimulatedReplica> ready = cluster.replica(at).filter(SimulatedReplica::isReady);
    ready.ifPresent(replica -> replica.call(0, action));
    return ready.isPresent();
  }

  private void after(long millis, Runnable what) {
    simulation.at(simulation.now() + millis * 1_000_000, what);
  }
}
