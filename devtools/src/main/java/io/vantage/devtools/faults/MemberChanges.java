package io.vantage.devtools.faults;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.devtools.faults.Fault.Kind;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Simulates an operator who adds, removes and replaces replicas while other faults are injected.
 */
final class MemberChanges {
  private static final int MAX_REPLICAS = 6;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * The time in which a change must complete. It takes about ten round trips per partition, and a
   * new replica has to catch up.
   */
  private static final Duration COMPLETION_TIMEOUT = Duration.ofSeconds(20);

  /** The time that most changes take. Cancellations happen within it. */
  private static final long DURATION_MILLIS = 3000;

  /** The time for which a replica keeps running after it has reported its removal. */
  private static final long LINGER_MILLIS = 2000;

  private final World world;
  private final SimulatedCluster cluster;
  private final RunHistory history;
  private final Consumer<ReplicaId> added;

  /**
   * Creates the operator.
   *
   * @param added is called for each new replica
   */
  MemberChanges(World world, Consumer<ReplicaId> added) {
    this.world = world;
    this.cluster = world.cluster;
    this.history = world.history;
    this.added = added;
  }

  /**
   * Requests a change of the membership. Some changes are cancelled soon afterwards.
   *
   * @param leaving the replica to remove or replace
   */
  void begin(Fault fault, ReplicaId leaving) {
    List<SimulatedReplica> ready = ready();
    boolean adds = fault.kind() != Kind.REMOVE_REPLICA;
    if (ready.isEmpty() || (adds && cluster.ids().size() >= MAX_REPLICAS)) {
      return;
    }
    SimulatedReplica asked = ready.get(fault.other() % ready.size());
    Optional<Replica> joining = adds ? Optional.of(world.add()) : Optional.empty();
    joining.map(Replica::id).ifPresent(added);
    MemberChange change =
        new MemberChange(
            joining, Optional.of(leaving).filter(id -> fault.kind() != Kind.ADD_REPLICA));
    history.add(fault.kind(), "at " + asked.id() + ": " + change);
    ask(asked, change);
    if (change.leaving().isPresent()) {
      retireOnceRemoved(leaving);
    }
    joining.ifPresent(replica -> retireOnceRemoved(replica.id()));
    if (fault.other() % 4 == 0) {
      world.duringLoad(
          fault.millis() % DURATION_MILLIS,
          () -> ready().stream().findFirst().ifPresent(at -> ask(at, MemberChange.NONE)));
    }
  }

  /** Returns whether a change has been requested in this run. */
  boolean hasBegun() {
    return history.has(Kind.ADD_REPLICA)
        || history.has(Kind.REMOVE_REPLICA)
        || history.has(Kind.REPLACE_REPLICA);
  }

  /** Returns whether no change is in progress, and exactly the replicas of the cluster run. */
  boolean isSettled() {
    return settled()
        .filter(it -> Set.copyOf(it.ids()).equals(Set.copyOf(cluster.ids())))
        .isPresent();
  }

  private void ask(SimulatedReplica replica, MemberChange change) {
    String what = change.equals(MemberChange.NONE) ? "cancelling" : "that " + change;
    replica.execute(
        0,
        () ->
            replica
                .cluster()
                .changeMembers(change)
                .whenComplete((done, error) -> {
                  Throwable cause = error == null ? null : Throwables.getRootCause(error);
                  history.add(
                      what + (cause == null ? " is accepted" : " fails: " + cause.getMessage()));
                  if (cause instanceof MemberChangeException) {
                    change
                        .joining()
                        .map(Replica::id)
                        .ifPresent(id -> world.after(0, () -> retireUnlessListed(id)));
                  }
                }));
  }

  private void retireUnlessListed(ReplicaId id) {
    if (ready().stream().noneMatch(replica -> membership(replica).find(id).isPresent())) {
      world.retire(id);
    }
  }

  private boolean reportsRemoval(ReplicaId id) {
    return cluster
        .replica(id)
        .flatMap(it -> it.cluster().exclusionReason())
        .filter(reason -> reason.contains("was removed"))
        .isPresent();
  }

  private void retireOnceRemoved(ReplicaId id) {
    if (reportsRemoval(id)) {
      // Check again, because a new replica may have the name by then.
      world.after(
          LINGER_MILLIS,
          () -> Optional.of(id).filter(this::reportsRemoval).ifPresent(world::retire));
    } else if (cluster.ids().contains(id)) {
      world.after(POLL_INTERVAL.toMillis(), () -> retireOnceRemoved(id));
    }
  }

  /**
   * Waits until the current change is complete and the removed replicas know about it. Then this
   * method stops all replicas that are not part of the cluster. Call this after the faults. Returns
   * whether there was no violation.
   */
  boolean finish() {
    if (!hasBegun()) {
      return true;
    }
    long end = world.simulation.now() + COMPLETION_TIMEOUT.toNanos();
    // Wait for requests that are still being retried.
    world.simulation.sleep(Duration.ofMillis(DURATION_MILLIS));
    while (settled().isEmpty() && world.simulation.now() < end) {
      world.simulation.sleep(POLL_INTERVAL);
    }
    Optional<ClusterMembership> membership = settled();
    if (membership.isEmpty()) {
      cluster
          .running()
          .forEach(it ->
              history.violation(
                  "the membership change is not complete at " + it.id() + ": " + membership(it)));
      return false;
    }
    cluster.ids().stream().filter(id -> membership.get().find(id).isEmpty()).forEach(world::retire);
    history.add("the replicas are " + membership.get().ids());
    if (!cluster.ids().containsAll(membership.get().ids())) {
      history.violation("the cluster includes a replica that was refused or removed");
    }
    return history.isClean();
  }

  private Optional<ClusterMembership> settled() {
    return cluster
        .leader(PartitionId.SYSTEM)
        .flatMap(cluster::replica)
        .map(MemberChanges::membership)
        .filter(membership ->
            !membership.isChanging()
                && cluster.ids().stream().allMatch(id -> isAwareOf(id, membership)));
  }

  private boolean isAwareOf(ReplicaId id, ClusterMembership membership) {
    Optional<Cluster> view = cluster.replica(id).map(SimulatedReplica::cluster);
    return membership.find(id).isPresent()
        ? view.map(Cluster::membership).equals(Optional.of(membership))
        : view.flatMap(Cluster::exclusionReason).isPresent() || !knowsAMember(view, membership);
  }

  /**
   * Returns whether a replica knows the address of a current member. If it knows none, it cannot
   * learn that it was removed.
   */
  private static boolean knowsAMember(Optional<Cluster> view, ClusterMembership membership) {
    return view.stream().flatMap(it -> it.ids().stream()).anyMatch(membership.ids()::contains);
  }

  private static ClusterMembership membership(SimulatedReplica replica) {
    return replica.cluster().membership();
  }

  private List<SimulatedReplica> ready() {
    return cluster.running().stream().filter(SimulatedReplica::isReady).toList();
  }
}
