package io.vantage.cluster.raft.engine;

import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Roster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A leader's steps towards the voters that the roster asks for. Any later leader continues them.
 *
 * <pre>{@code
 * system:  roster names the change ...................... adds, drops a voter -> roster ends it
 *                  |                                       ^
 * data:            +-> adds a voter -> drops a voter ------+
 * }</pre>
 *
 * <p>A step adds or drops one voter, so that old and new majorities overlap. It is taken only after
 * an entry of this term, appended after the step before, is committed (Ongaro's dissertation,
 * chapter 4, with the correction of 2015). All methods run on the Raft thread unless noted.
 */
public final class Reconfiguration {
  /** A member that lacks more entries would delay commits if it had a vote. */
  private static final long LARGEST_LAG = 256;

  /** How long a leaving member still serves the requests that it has taken. */
  private static final long FAREWELL_NANOS = 1_000_000_000;

  private final RaftReplica replica;
  private final Voters voters;
  private final Peers peers;
  private final ReplicaId local;
  private final Function<ReplicaId, CompletableFuture<?>> transfer;
  private CompletableFuture<?> handingOver = CompletableFuture.completedFuture(null);
  private int handOvers;
  private long stepTerm;
  private long stepIndex;
  private long stepNanos = System.nanoTime();

  /**
   * @param transfer moves the leadership
   */
  public Reconfiguration(RaftReplica replica, Function<ReplicaId, CompletableFuture<?>> transfer) {
    this.replica = replica;
    this.voters = replica.voters;
    this.peers = replica.messaging.peers;
    this.local = replica.settings.local();
    this.transfer = transfer;
    replica.maintenance.onHeartbeat(this::look);
  }

  private void look() {
    if (!isLastStepCommitted()) {
      return;
    }
    voters.nameCluster();
    VoterList now = voters.now();
    Roster roster = peers.roster();
    if (!now.agreed()) {
      voters.store(now.asAgreed());
      voters.tellAll(roster.ids());
    } else if (!peers.system().agreed() || !peers.system().hasChanged()) {
      return;
    } else if (!now.hasVoters(roster.staying())) {
      voters.tellAll(roster.ids()); // to learn who is ready
      if (!replica.partition.isSystem() || peers.dataPartitionsHave(roster.staying())) {
        approach(now, roster);
      }
    } else if (replica.partition.isSystem()
        && roster.isChanging()
        && peers.dataPartitionsHave(roster.staying())
        && (roster.change().leaving().isEmpty()
            || System.nanoTime() - stepNanos > FAREWELL_NANOS)) {
      step(now.voters(), roster.finish());
      voters.tellAll(roster.ids());
    }
  }

  private boolean isLastStepCommitted() {
    return replica.isSettled()
        && (stepTerm != replica.getTerm() || replica.getCommitIndex() > stepIndex);
  }

  /** Drops only those that the roster names: one that lacks a voter may just be out of date. */
  private void approach(VoterList now, Roster roster) {
    List<ReplicaId> ids = now.voters();
    Optional<ReplicaId> missing =
        roster.staying().stream().filter(id -> !ids.contains(id)).findFirst();
    Optional<ReplicaId> surplus =
        ids.stream()
            .filter(id -> roster.change().removes(id) || roster.removed().contains(id))
            .findFirst();
    if (!now.hasChanged()) {
      step(ids, now.roster()); // see Voters.lead
    } else if (missing.isPresent() && isFit(missing.get())) {
      stepIfMajorityIsFit(Stream.concat(ids.stream(), missing.stream()).toList());
    } else if (surplus.isEmpty() || missing.filter(roster.change()::adds).isPresent()) {
      return;
    } else if (surplus.get().equals(local)) {
      handOver(voters.others().stream().filter(this::isFit).toList());
    } else {
      stepIfMajorityIsFit(ids.stream().filter(id -> !id.equals(surplus.get())).toList());
    }
  }

  private void handOver(List<ReplicaId> successors) {
    if (handingOver.isDone() && !successors.isEmpty()) {
      int turn = replica.partition.name().hashCode() + handOvers++; // spreads the partitions
      handingOver = transfer.apply(successors.get(Math.floorMod(turn, successors.size())));
    }
  }

  private void stepIfMajorityIsFit(List<ReplicaId> next) {
    if (2 * next.stream().filter(this::isFit).count() > next.size()) {
      step(next, voters.now().roster());
    }
  }

  private void step(List<ReplicaId> ids, Roster roster) {
    step(voters.now().next(replica.getTerm(), ids, roster));
  }

  private void step(VoterList next) {
    stepTerm = replica.getTerm();
    stepIndex = replica.getLogWriter().getLastIndex();
    stepNanos = System.nanoTime();
    voters.store(next);
    LeaderMaintenance.appendEmpty(replica);
  }

  /** Returns whether a member answers, may vote, and has nearly all entries. */
  private boolean isFit(ReplicaId id) {
    RaftMemberContext state = replica.getCluster().getMemberState(EngineMembers.idOf(id));
    return id.equals(local)
        || (state != null
            && voters.isReady(id)
            && state.getFailureCount() == 0
            && state.getMatchIndex() >= Math.max(1, replica.getCommitIndex() - LARGEST_LAG));
  }

  // ---- in the system partition

  /** Completes if a replica answers, and is not of another cluster. Thread-safe. */
  public CompletableFuture<Void> probe(Replica candidate) {
    peers.expect(candidate);
    return voters.exchange(candidate.id());
  }

  /**
   * Writes a change into the roster, if this replica leads and the last step is agreed.
   *
   * @return whether the roster has the change now, and a majority has that roster
   * @throws MemberChangeException if it is refused
   */
  public boolean begin(MemberChange change) {
    VoterList now = voters.now();
    Roster roster = now.roster();
    if (!mayDecide()) {
      return false;
    }
    if (change.equals(MemberChange.NONE)) {
      return cancel(now);
    }
    if (roster.reflects(change)) {
      return true;
    }
    Roster begun = roster.begin(change);
    Optional<PartitionId> added = peers.partitionBeingAdded();
    if (added.isPresent()) {
      throw new MemberChangeException(
          "one change at a time: partition " + added.get() + " is being added; wait for that");
    }
    List<ReplicaId> unfit =
        begun.staying().stream().filter(id -> !change.adds(id) && !isFit(id)).toList();
    if (2 * unfit.size() >= begun.staying().size()) {
      voters.tellAll(unfit);
      throw new MemberChangeException(
          "%s would have no majority without %s, which must be up to date first"
              .formatted(begun.staying(), unfit));
    }
    if (peers.dataPartitionsHave(roster.staying())) {
      step(now.voters(), begun);
    }
    return false;
  }

  /**
   * Counts one more partition, if this replica leads and the last step is agreed. Its first voters
   * are those of the system partition, which cannot change before the new one has changed its own.
   *
   * @return whether the partition is counted now, and a majority knows that
   * @throws MemberChangeException if it is refused
   */
  public boolean addPartition(PartitionId id) {
    VoterList now = voters.now();
    PartitionCount count = now.partitions();
    if (!mayDecide()) {
      return false;
    } else if (count.ids().contains(id)) {
      return true;
    } else if (count.now() >= PartitionCount.MAX) {
      throw new MemberChangeException("there are " + count.now() + " data partitions, the most");
    } else if (!id.equals(count.next())) {
      throw new MemberChangeException("the next partition is " + count.next() + ", not " + id);
    } else if (now.roster().isChanging()) {
      throw new MemberChangeException(
          "one change at a time: " + now.roster().change() + "; wait for that, or cancel it");
    }
    step(
        now.next(replica.getTerm(), now.voters(), now.roster())
            .with(new PartitionCount(count.first(), count.now() + 1)));
    return false;
  }

  /**
   * Returns whether a refusal would be final. The founders' list supersedes nothing (see {@link
   * Voters#lead}), so a change that an earlier leader has begun could still come back: a step that
   * changes nothing goes first.
   */
  private boolean mayDecide() {
    VoterList now = voters.now();
    if (!isLastStepCommitted() || !now.agreed()) {
      return false;
    }
    if (!now.hasChanged()) {
      step(now.voters(), now.roster());
    }
    return now.hasChanged();
  }

  private boolean cancel(VoterList now) {
    Roster roster = now.roster();
    MemberChange change = roster.change();
    if (change.joining().filter(added -> now.voters().contains(added.id())).isPresent()) {
      throw new MemberChangeException("too late to cancel: " + change + ", and is nearly done");
    }
    // A member that has no vote here either never had one, or has lost it everywhere.
    if (change.joining().isEmpty() && change.leaving().filter(now.voters()::contains).isEmpty()) {
      return true;
    }
    step(now.voters(), roster.cancel());
    return false;
  }
}
