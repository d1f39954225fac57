package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.devtools.faults.Links.Block;
import io.vantage.simulator.Disk;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Injects faults into the replicas, their disks and their links. */
final class FaultInjector {
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);
  private static final long ROLL_BACK_MILLIS = 1500;

  /** The time that a replica needs after its start to ask the others what its disk has held. */
  private static final long REJOIN_MILLIS = 1000;

  /** The longest time between a situation and the fault that is aimed at it. */
  private static final long MAX_AIM_MILLIS = 40;

  private final World world;
  private final SimulatedCluster cluster;
  private final RunHistory history;
  private final Workload workload;
  private final MemberChanges members;

  /** The actions that end the faults which are in effect. */
  private final List<Runnable> endActions = new ArrayList<>();

  private boolean isPaused;

  FaultInjector(World world, Workload workload, MemberChanges members) {
    this.world = world;
    this.cluster = world.cluster;
    this.history = world.history;
    this.workload = workload;
    this.members = members;
  }

  /** Injects a fault now, or when its situation occurs. */
  void schedule(Fault fault) {
    if (fault.trigger().isEmpty()) {
      inject(fault);
    } else {
      history.whenReached(fault.trigger().get(), replica -> aim(fault, replica));
    }
  }

  /**
   * Aims a fault at a replica that is in a situation, or sometimes at the leader that it deals
   * with. This is called in the middle of a task, where only the power can fail.
   */
  private void aim(Fault fault, ReplicaId replica) {
    Optional<ReplicaId> leader =
        cluster.leader(partition(fault)).filter(it -> fault.one() % 3 == 0);
    int target = cluster.ids().indexOf(leader.orElse(replica));
    Fault aimed = fault.withOne(Math.max(0, target));
    long delay = fault.one() % 2 == 0 ? 0 : fault.millis() % MAX_AIM_MILLIS;
    if (delay == 0 && (fault.kind() == Kind.LOSE_POWER || fault.kind() == Kind.BLACKOUT)) {
      inject(aimed);
    } else {
      world.duringLoad(delay, () -> inject(aimed));
    }
  }

  void inject(Fault fault) {
    if (isPaused) {
      return;
    }
    ReplicaId one = replica(fault.one());
    List<ReplicaId> others = world.links.others(one);
    ReplicaId other = others.isEmpty() ? one : others.get(fault.other() % others.size());
    Disk disks = world.simulation.disk();
    switch (fault.kind()) {
      case KILL, LOSE_POWER -> stop(one, fault.kind(), fault);
      case KILL_LEADER ->
          cluster.leader(partition(fault)).ifPresent(it -> stop(it, fault.kind(), fault));
      case WIPE -> stop(one, mayDestroyData() ? fault.kind() : Kind.KILL, fault);
      case DAMAGE_FILE -> {
        stop(one, mayDamageFile() ? fault.kind() : Kind.KILL, fault);
        if (fault.other() % 2 == 0) {
          others.forEach(id -> stop(id, Kind.KILL, fault));
        }
      }
      case BLACKOUT -> List.copyOf(cluster.ids()).forEach(id -> stop(id, fault.kind(), fault));
      case CUT -> block(fault, one + " from " + other, Links.between(one, other));
      case ISOLATE -> block(fault, one.name(), world.links.around(List.of(one)));
      case ISOLATE_LEADER ->
          cluster
              .leader(partition(fault))
              .ifPresent(it -> block(fault, it.name(), world.links.around(List.of(it))));
      case SPLIT ->
          block(
              fault,
              one + " and " + other + " from the rest",
              world.links.around(List.of(one, other)));
      case ONE_WAY_LOSS -> oneWayLoss(fault, one, others);
      case DELAY ->
          delay(
              fault,
              one,
              fault.other() % 2 == 0 ? others : others.stream().filter(other::equals).toList());
      case LOW_BANDWIDTH -> {
        double bytesPerSecond = 20_000 + 1000.0 * fault.other();
        String what = one + " to " + (int) bytesPerSecond + " B/s";
        during(
            fault,
            what,
            on -> world.links.bandwidth(one, on ? bytesPerSecond : Double.POSITIVE_INFINITY));
      }
      case TRANSFER -> transfer(other, one, partition(fault));
      case TAKEOVER -> {
        takeOver(one, partition(fault));
        if (fault.millis() % 2 == 0) {
          takeOver(other, partition(fault));
        }
      }
      case HANGING_DISK ->
          during(fault, "of " + one, on -> cluster.machine(one).hangDisk(remaining(fault, on)));
      case FREEZE -> during(fault, one.name(), on -> cluster.machine(one).freeze(on));
      case CPU_CONTENTION ->
          during(fault, one.name(), on -> cluster.machine(one).contention(on ? 0.95 : 0));
      case SET_CLOCK -> setClock(fault, one);
      case DRIFT -> {
        double rate = 1 + (fault.other() - 500) / 10_000.0;
        history.add(fault.kind(), one + " at " + rate);
        cluster.machine(one).drift(rate);
      }
      case SLOW_DISK -> {
        Duration flush = Duration.ofMillis(fault.other() % 200);
        String what = one + " by " + flush.toMillis() + " ms";
        during(fault, what, on -> cluster.machine(one).slowDisk(flush, remaining(fault, on)));
      }
      case FULL_DISK -> breakDisk(fault, one, disks::fill);
      case FAILING_DISK -> breakDisk(fault, one, disk -> disks.fail(disk, 1 + fault.other() % 3));
      case ROLL_BACK -> {
        if (mayDestroyData()) {
          Map<Path, byte[]> copy = disks.copy(cluster.disk(one));
          world.duringLoad(ROLL_BACK_MILLIS + fault.millis() / 2, () -> rollBack(one, copy));
        }
      }
      case DELETE_DIRECTORY -> {
        if (mayDestroyData()) {
          history.add(fault.kind(), "of " + one);
          world.deleteDirectory(one);
        }
      }
      case ADD_REPLICA, REMOVE_REPLICA, REPLACE_REPLICA -> members.begin(fault, one);
      default -> workload.inject(fault, this);
    }
  }

  /** Returns how long a fault of a disk lasts. A thread that waits for a disk cannot be woken. */
  private Duration remaining(Fault fault, boolean on) {
    return Duration.ofMillis(on ? Math.min(fault.millis(), world.millisLeft()) : 0);
  }

  ReplicaId replica(int number) {
    return cluster.ids().get(number % cluster.ids().size());
  }

  private PartitionId partition(Fault fault) {
    int number = fault.other() % (1 + world.plan.partitions());
    return number == 0 ? PartitionId.SYSTEM : PartitionId.data(number);
  }

  /** Turns a condition on now, and off when the fault ends. */
  void during(Fault fault, String what, Consumer<Boolean> change) {
    history.add(fault.kind(), what + " for " + fault.millis() + " ms");
    change.accept(true);
    Runnable end = () -> change.accept(false);
    endActions.add(end);
    world.after(
        Math.max(1, fault.millis()),
        () -> {
          if (endActions.remove(end)) {
            end.run();
          }
        });
  }

  /** Ends all faults now, and restarts the replicas that are down. */
  void endAll() {
    isPaused = true;
    world.links.setNoise(false);
    List<Runnable> remaining = List.copyOf(endActions);
    endActions.clear();
    remaining.forEach(Runnable::run);
    cluster.ids().forEach(world::launch);
  }

  // ---- processes and disks

  /** Stops a replica in the way that the kind names, and restarts it when the fault ends. */
  void stop(ReplicaId id, Kind kind, Fault fault) {
    if (!cluster.isRunning(id)) {
      return;
    }
    if (kind == Kind.LOSE_POWER || kind == Kind.BLACKOUT) {
      world.losePower(id);
    } else {
      world.kill(id, fault.millis() % 2 == 0);
    }
    if (kind == Kind.WIPE) {
      world.deleteDirectory(id);
    } else if (kind == Kind.DAMAGE_FILE) {
      world.damageFile(id, new SplittableRandom(1000L * fault.one() + fault.other()));
    }
    during(
        fault.withKind(kind),
        id.name(),
        on -> {
          if (!on) {
            world.launch(id);
          }
        });
  }

  /** Returns whether the other replicas could replace the data of one. */
  private boolean mayDestroyData() {
    return mayDamageFile() && cluster.ids().size() >= 3;
  }

  /** Even a single replica must cope with damage, if only by refusing to start. */
  private boolean mayDamageFile() {
    return world.allReplicasHaveTheirData() && members.isSettled();
  }

  private void breakDisk(Fault fault, ReplicaId id, Consumer<Path> breaking) {
    Path disk = cluster.disk(id);
    Consumer<Path> repair = world.simulation.disk()::repair;
    during(fault, "of " + id, on -> (on ? breaking : repair).accept(disk));
  }

  /**
   * Restarts a replica with an old copy of its disk. Only the other replicas can notice that, and
   * only if they have been running since and answer now (ADR 20). So no other fault may be in
   * effect until they have answered.
   */
  private void rollBack(ReplicaId id, Map<Path, byte[]> copy) {
    if (!isPaused && mayDestroyData() && endActions.isEmpty() && cluster.isRunning(id)) {
      history.add(Kind.ROLL_BACK, id.name());
      world.links.setNoise(false);
      world.kill(id, true);
      world.replaceFiles(id, copy);
      world.launch(id);
      isPaused = true;
      world.duringLoad(
          REJOIN_MILLIS,
          () -> {
            isPaused = false;
            world.links.setNoise(world.plan.noisy());
          });
    }
  }

  private void setClock(Fault fault, ReplicaId id) {
    boolean isLargeJump = fault.other() % 4 == 0; // as at the end of daylight saving time
    Duration by = isLargeJump ? Duration.ofHours(-1) : Duration.ofMillis(4L * fault.other() - 2000);
    String what = id + " by " + by.toMillis() + " ms";
    if (world.plan.layer() == Plan.Layer.RAFT) {
      history.add(fault.kind(), what);
      cluster.machine(id).jump(by);
    } else {
      // Links between switches are not discovered while the clocks of replicas are far apart.
      during(fault, what, on -> cluster.machine(id).jump(on ? by : by.negated()));
    }
  }

  // ---- links and leaders

  private void block(Fault fault, String what, List<Block> blocks) {
    during(fault, what, on -> world.links.set(blocks, on));
  }

  /** Drops the requests or the responses that a replica sends, or those that it receives. */
  private void oneWayLoss(Fault fault, ReplicaId one, List<ReplicaId> others) {
    boolean responses = fault.other() % 2 == 0;
    boolean outgoing = fault.other() % 4 < 2;
    block(
        fault,
        "of " + (responses ? "responses" : "requests") + (outgoing ? " from " : " to ") + one,
        others.stream()
            .map(it -> outgoing ? new Block(one, it, responses) : new Block(it, one, responses))
            .toList());
  }

  /** Holds up messages, so that they arrive after newer ones when the fault has ended. */
  private void delay(Fault fault, ReplicaId from, List<ReplicaId> receivers) {
    Duration extra = Duration.ofMillis(Math.min(fault.millis(), world.millisLeft() / 2));
    during(
        fault.withMillis(extra.toMillis() / 2),
        "from " + from + " to " + receivers + " by " + extra.toMillis() + " ms",
        on -> receivers.forEach(to -> world.links.delay(from, to, on ? extra : Duration.ZERO)));
  }

  private void transfer(ReplicaId requester, ReplicaId to, PartitionId partition) {
    cluster
        .replica(requester)
        .filter(SimulatedReplica::isReady)
        .ifPresent(replica -> {
          history.add(
              Kind.TRANSFER, "of " + partition + " to " + to + ", asked for by " + requester);
          replica.execute(
              0, () -> replica.cluster().partition(partition).transfer(to, TRANSFER_TIMEOUT));
        });
  }

  private void takeOver(ReplicaId successor, PartitionId partition) {
    cluster
        .replica(successor)
        .filter(SimulatedReplica::isReady)
        .ifPresent(replica -> {
          history.add(Kind.TAKEOVER, "of " + partition + " by " + successor);
          PartitionLog log = replica.cluster().partition(partition);
          replica.execute(0, () -> log.takeOver(log.leadership()));
        });
  }
}
