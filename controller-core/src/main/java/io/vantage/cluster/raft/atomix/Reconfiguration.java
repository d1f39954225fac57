package io.vantage.cluster.raft.atomix;

import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Changes a partition's voters step by step until they match the cluster's membership. It runs on
 * the leader, and any later leader continues the change.
 *
 * <pre>{@code
 * system:  change is recorded ........................... adds, drops a voter -> change ends
 *                  |                                       ^
 * data:            +-> adds a voter -> drops a voter ------+
 * }</pre>
 *
 * <p>Each step adds or removes one voter, so that the old and the new majority overlap. A step is
 * called agreed once a majority of the voters has stored it. Before the next step, the leader must
 * commit an entry of its own term that was appended after the previous step (Ongaro's dissertation,
 * chapter 4, with the correction of 2015). All methods run on the Raft thread unless noted.
 */
public final class Reconfiguration {
  /** The maximum number of entries that a new voter may lack. With more, it would delay commits. */
  private static final long MAX_LAG = 256;

  /** The time that a leaving member gets to finish the requests that it has accepted. */
  private static final long LEAVE_GRACE_NANOS = 1_000_000_000;

  private final RaftReplica replica;
  private final Voters voters;
  private final Peers peers;
  private final ReplicaId local;
  private final Function<ReplicaId, CompletableFuture<?>> transfer;
  private CompletableFuture<?> pendingTransfer = CompletableFuture.completedFuture(null);
  private int transferCount;
  private long stepTerm;
  private long stepIndex;
  private long stepNanos = System.nanoTime();

  /**
   * Starts checking for membership changes whenever this replica leads.
   *
   * @param transfer transfers leadership to the given replica
   */
  public Reconfiguration(RaftReplica replica, Function<ReplicaId, CompletableFuture<?>> transfer) {
    this.replica = replica;
    this.voters = replica.voters;
    this.peers = replica.messaging.peers;
    this.local = replica.settings.local();
    this.transfer = transfer;
    replica.maintenance.bind(this);
  }

  /** Returns whether a leader would have a step to take, now or later. Thread-safe. */
  boolean isPending() {
    VoterList current = voters.current();
    VoterList system = peers.system();
    return !voters.hasClusterId()
        || !current.agreed()
        || system.membership().isChanging()
        || (system.hasChanged() && !current.hasVoters(system.membership().staying()));
  }

  /** Takes the next step, if there is one and it is safe. */
  void reconcile() {
    if (!isLastStepCommitted()) {
      return;
    }
    voters.assignClusterId();
    VoterList current = voters.current();
    ClusterMembership membership = peers.membership();
    if (!current.agreed()) {
      voters.store(current.asAgreed());
      voters.exchangeWithAll(membership.ids());
    } else if (!peers.system().agreed() || !peers.system().hasChanged()) {
      return;
    } else if (!current.hasVoters(membership.staying())) {
      if (!replica.partition.isSystem()
          || peers.allDataPartitionsHaveVoters(membership.staying())) {
        stepTowardsTarget(current, membership);
      }
    } else if (replica.partition.isSystem()
        && membership.isChanging()
        && peers.allDataPartitionsHaveVoters(membership.staying())
        && (membership.change().leaving().isEmpty()
            || System.nanoTime() - stepNanos > LEAVE_GRACE_NANOS)) {
      storeStep(current.voters(), membership.finish());
      voters.exchangeWithAll(membership.ids());
    }
  }

  private boolean isLastStepCommitted() {
    return replica.isUpToDateLeader()
        && (stepTerm != replica.getTerm() || replica.getCommitIndex() > stepIndex);
  }

  /**
   * Takes the next step towards the target voters. It removes only voters that the membership lists
   * as leaving or removed, because this replica's copy of the membership may be too old to list a
   * new voter.
   */
  private void stepTowardsTarget(VoterList current, ClusterMembership membership) {
    List<ReplicaId> ids = current.voters();
    Optional<ReplicaId> toAdd =
        membership.staying().stream().filter(id -> !ids.contains(id)).findFirst();
    Optional<ReplicaId> toRemove =
        ids.stream()
            .filter(id -> membership.change().removes(id) || membership.isRemoved(id))
            .findFirst();
    if (!current.hasChanged()) {
      storeStep(ids, current.membership()); // see Voters.onElected
    } else if (toAdd.isPresent() && isHealthy(toAdd.get())) {
      stepIfMajorityIsHealthy(Stream.concat(ids.stream(), toAdd.stream()).toList());
    } else if (toRemove.isEmpty() || toAdd.filter(membership.change()::adds).isPresent()) {
      return;
    } else if (toRemove.get().equals(local)) {
      transferLeadership(voters.others().stream().filter(this::isHealthy).toList());
    } else {
      stepIfMajorityIsHealthy(ids.stream().filter(id -> !id.equals(toRemove.get())).toList());
    }
  }

  private void transferLeadership(List<ReplicaId> successors) {
    if (pendingTransfer.isDone() && !successors.isEmpty()) {
      int rotation =
          replica.partition.name().hashCode()
              + transferCount++; // Spread the partitions over the successors.
      pendingTransfer = transfer.apply(successors.get(Math.floorMod(rotation, successors.size())));
    }
  }

  private void stepIfMajorityIsHealthy(List<ReplicaId> next) {
    if (2 * next.stream().filter(this::isHealthy).count() > next.size()) {
      storeStep(next, voters.current().membership());
    }
  }

  private void storeStep(List<ReplicaId> ids, ClusterMembership membership) {
    storeStep(voters.current().next(replica.getTerm(), ids, membership));
  }

  private void storeStep(VoterList next) {
    stepTerm = replica.getTerm();
    stepIndex = replica.getLogWriter().getLastIndex();
    stepNanos = System.nanoTime();
    voters.store(next);
    replica.appender.appendEmpty();
  }

  /** Returns whether a member responds, may vote, and has nearly all entries. */
  private boolean isHealthy(ReplicaId id) {
    RaftMemberContext state = replica.getCluster().getMemberState(EngineMembers.idOf(id));
    return id.equals(local)
        || (state != null
            && voters.isReady(id)
            && state.getFailureCount() == 0
            && state.getMatchIndex() >= Math.max(1, replica.getCommitIndex() - MAX_LAG));
  }

  // ---- in the system partition

  /**
   * Checks that a joining replica responds, and has no data of another cluster or member.
   * Thread-safe.
   */
  public CompletableFuture<Void> probe(Replica candidate) {
    peers.addJoiningReplica(candidate);
    return voters.exchange(candidate.id());
  }

  /**
   * Records a change in the membership, if this replica leads and the previous step is agreed.
   *
   * @return whether a majority has stored the change. If not, call this method again later
   * @throws MemberChangeException if it is refused
   */
  public boolean begin(MemberChange change) {
    VoterList current = voters.current();
    ClusterMembership membership = current.membership();
    if (!mayDecide()) {
      return false;
    }
    if (change.equals(MemberChange.NONE)) {
      return cancel(current);
    }
    if (membership.isInProgressOrDone(change)) {
      return true;
    }
    ClusterMembership begun = membership.begin(change);
    Optional<PartitionId> added = peers.partitionBeingAdded();
    if (added.isPresent()) {
      throw new MemberChangeException(
          "another change is in progress: partition "
              + added.get()
              + " is being added. Wait for it");
    }
    List<ReplicaId> unhealthy =
        begun.staying().stream().filter(id -> !change.adds(id) && !isHealthy(id)).toList();
    if (2 * unhealthy.size() >= begun.staying().size()) {
      throw new MemberChangeException(
          "%s would have no majority without %s, which must be up to date first"
              .formatted(begun.staying(), unhealthy));
    }
    if (peers.allDataPartitionsHaveVoters(membership.staying())) {
      storeStep(current.voters(), begun);
    }
    return false;
  }

  /**
   * Adds a partition to the count, if this replica leads and the previous step is agreed. The new
   * partition starts with the voters of the system partition. The system partition's voters cannot
   * change until the new partition has made the same change.
   *
   * @return whether a majority has stored the new count. If not, call this method again later
   * @throws MemberChangeException if it is refused
   */
  public boolean addPartition(PartitionId id) {
    VoterList current = voters.current();
    PartitionCount count = current.partitions();
    if (!mayDecide()) {
      return false;
    } else if (count.ids().contains(id)) {
      return true;
    } else if (count.current() >= PartitionCount.MAX) {
      throw new MemberChangeException(
          "the cluster already has the maximum of " + count.current() + " data partitions");
    } else if (!id.equals(count.next())) {
      throw new MemberChangeException("the next partition is " + count.next() + ", not " + id);
    } else if (current.membership().isChanging()) {
      throw new MemberChangeException(
          "another change is in progress ("
              + current.membership().change()
              + "). Wait for it, or cancel it");
    }
    storeStep(
        current
            .next(replica.getTerm(), current.voters(), current.membership())
            .with(new PartitionCount(count.initial(), count.current() + 1)));
    return false;
  }

  /**
   * Returns whether this leader can give a final answer to a request. The initial voter list does
   * not override other lists (see {@link Voters#onElected}), so an unfinished change of an earlier
   * leader could still reappear. To rule that out, this method first takes a step that changes
   * nothing.
   */
  private boolean mayDecide() {
    VoterList current = voters.current();
    if (!isLastStepCommitted() || !current.agreed()) {
      return false;
    }
    if (!current.hasChanged()) {
      storeStep(current.voters(), current.membership());
    }
    return current.hasChanged();
  }

  private boolean cancel(VoterList current) {
    ClusterMembership membership = current.membership();
    MemberChange change = membership.change();
    if (change.joining().filter(added -> current.voters().contains(added.id())).isPresent()) {
      throw new MemberChangeException("too late to cancel: " + change + ", and is nearly done");
    }
    // A member that is not a voter of the system partition is not a voter of any other partition.
    if (change.joining().isEmpty()
        && change.leaving().filter(current.voters()::contains).isEmpty()) {
      return true;
    }
    storeStep(current.voters(), membership.cancel());
    return false;
  }
}
