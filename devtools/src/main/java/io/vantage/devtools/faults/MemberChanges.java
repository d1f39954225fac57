package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Roster;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** An operator who adds, removes and replaces replicas, whatever else happens. */
final class MemberChanges {
  private static final int MOST_REPLICAS = 6;
  private static final Duration GLANCE = Duration.ofMillis(200);

  /** A change takes some ten round trips per partition, and a new replica has to catch up. */
  private static final Duration COMPLETION = Duration.ofSeconds(20);

  /** Interruptions come within this time, which most changes take. */
  private static final long DURATION_MILLIS = 3000;

  /** How long a removed replica goes on running after it has said so. */
  private static final long LINGER_MILLIS = 2000;

  private final World world;
  private final SimulatedCluster cluster;
  private final Story story;
  private final InvariantChecker witness;
  private final Consumer<ReplicaId> added;

  /**
   * @param added called for each new replica
   */
  MemberChanges(World world, Story story, InvariantChecker witness, Consumer<ReplicaId> added) {
    this.world = world;
    this.cluster = world.cluster;
    this.story = story;
    this.witness = witness;
    this.added = added;
  }

  /**
   * Asks a replica for a change; two of three are cancelled, or see a replica die.
   *
   * @param leaving the replica to remove or replace
   * @param kill kills a replica for a while
   */
  void begin(Fault fault, ReplicaId leaving, BiConsumer<ReplicaId, Fault> kill) {
    List<SimulatedReplica> ready = ready();
    boolean adds = fault.kind() != Kind.REMOVE_MEMBER;
    if (ready.isEmpty() || (adds && cluster.ids().size() >= MOST_REPLICAS)) {
      return;
    }
    SimulatedReplica asked = ready.get(fault.other() % ready.size());
    Optional<Replica> joining = adds ? Optional.of(world.add()) : Optional.empty();
    joining.map(Replica::id).ifPresent(added);
    MemberChange change =
        new MemberChange(
            joining, Optional.of(leaving).filter(id -> fault.kind() != Kind.ADD_MEMBER));
    story.tell(fault.kind(), "at " + asked.id() + ": " + change);
    ask(asked, change);
    if (change.leaving().isPresent()) {
      dismissOnceRemoved(leaving);
    }
    joining.ifPresent(replica -> dismissOnceRemoved(replica.id()));
    long delay = fault.millis() % DURATION_MILLIS;
    if (fault.atMillis() + delay < Plan.LOAD_MILLIS) {
      after(delay, () -> interrupt(fault, joining.map(Replica::id).orElse(leaving), kill));
    }
  }

  private void interrupt(Fault fault, ReplicaId subject, BiConsumer<ReplicaId, Fault> kill) {
    switch (fault.other() % 6) {
      case 0 -> cluster.leader(PartitionId.SYSTEM).ifPresent(id -> kill.accept(id, fault));
      case 1 -> cluster.leader(PartitionId.data(1)).ifPresent(id -> kill.accept(id, fault));
      case 2 -> kill.accept(subject, fault);
      case 3 -> ready().stream().findFirst().ifPresent(at -> ask(at, MemberChange.NONE));
      default -> {}
    }
  }

  private void ask(SimulatedReplica replica, MemberChange change) {
    String what = change.equals(MemberChange.NONE) ? "cancelling" : "that " + change;
    replica.call(
        0,
        api ->
            api.cluster()
                .changeMembers(change)
                .whenComplete(
                    (done, error) -> {
                      Throwable cause = error == null ? null : Throwables.getRootCause(error);
                      story.tell(
                          what
                              + (cause == null ? " is accepted" : " fails: " + cause.getMessage()));
                      if (cause instanceof MemberChangeException) {
                        change
                            .joining()
                            .map(Replica::id)
                            .ifPresent(id -> after(0, () -> dismissUnlessListed(id)));
                      }
                    }));
  }

  private void dismissUnlessListed(ReplicaId id) {
    if (ready().stream().noneMatch(replica -> roster(replica).find(id).isPresent())) {
      world.dismiss(id);
    }
  }

  private void dismissOnceRemoved(ReplicaId id) {
    if (cluster.replica(id).filter(it -> roster(it).removed().contains(id)).isPresent()) {
      after(LINGER_MILLIS, () -> world.dismiss(id));
    } else if (cluster.ids().contains(id)) {
      after(GLANCE.toMillis(), () -> dismissOnceRemoved(id));
    }
  }

  /**
   * Waits until the cluster has finished its change and removed replicas know that they are; then
   * ends all that are no members. To be called after the faults.
   */
  void finish() {
    if (!story.has(Kind.ADD_MEMBER)
        && !story.has(Kind.REMOVE_MEMBER)
        && !story.has(Kind.REPLACE_MEMBER)) {
      return;
    }
    long end = world.simulation.now() + COMPLETION.toNanos();
    // Requests that are still being repeated end meanwhile.
    world.simulation.sleep(Duration.ofMillis(DURATION_MILLIS));
    while (settled().isEmpty() && world.simulation.now() < end) {
      world.simulation.sleep(GLANCE);
    }
    Optional<Roster> roster = settled();
    if (roster.isEmpty()) {
      cluster
          .running()
          .forEach(
              it -> witness.violation("members are unsettled at " + it.id() + ": " + roster(it)));
      return;
    }
    cluster.ids().stream().filter(id -> roster.get().find(id).isEmpty()).forEach(world::dismiss);
    story.tell("the members are " + roster.get().ids());
    if (!cluster.ids().containsAll(roster.get().ids())) {
      witness.violation("the members include one that was refused or removed");
    }
  }

  private Optional<Roster> settled() {
    return cluster
        .leader(PartitionId.SYSTEM)
        .flatMap(cluster::replica)
        .map(MemberChanges::roster)
        .filter(
            roster ->
                !roster.isChanging() && cluster.ids().stream().allMatch(id -> knows(id, roster)));
  }

  private boolean knows(ReplicaId id, Roster roster) {
    Optional<Cluster> there = cluster.replica(id).map(replica -> replica.controller().cluster());
    return roster.find(id).isPresent()
        ? there.map(Cluster::roster).equals(Optional.of(roster))
        : there.flatMap(Cluster::exclusion).isPresent() || !knowsAMember(there, roster);
  }

  /** A removed replica can only be told by somebody whose address it has. */
  private static boolean knowsAMember(Optional<Cluster> there, Roster roster) {
    return there.stream().flatMap(it -> it.ids().stream()).anyMatch(roster.ids()::contains);
  }

  private static Roster roster(SimulatedReplica replica) {
    return replica.controller().cluster().roster();
  }

  private List<SimulatedReplica> ready() {
    return cluster.running().stream().filter(SimulatedReplica::isReady).toList();
  }

  private void after(long millis, Runnable what) {
    world.simulation.at(world.simulation.now() + millis * 1_000_000, what);
  }
}
