package io.vantage.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The replicated log of one partition, as this replica sees it. Each partition is a Raft group
 * whose log feeds a {@link StateMachine}. All methods are thread-safe, and none blocks.
 */
public interface PartitionLog {
  /** The number of committed entries that a replica may be behind before it {@link #lags}. */
  int MAX_LAG = 1_000;

  PartitionId id();

  /** Returns the latest leadership known to this replica. */
  Leadership leadership();

  /**
   * Returns whether this replica is an <em>up-to-date</em> leader: it leads and has applied the
   * first entry of its term. Its state then contains all updates that earlier leaders acknowledged.
   * Use this to decide which replica controls the switches.
   */
  boolean isUpToDateLeader();

  /**
   * Returns whether this replica is the {@linkplain #isUpToDateLeader up-to-date leader} in exactly
   * this term. Check this before acting on an earlier decision, because the replica may have lost
   * and regained leadership since then.
   */
  default boolean leadsIn(long term) {
    return isUpToDateLeader() && leadership().term() == term; // read the term last: it only grows
  }

  /**
   * Registers a leadership listener. It is called once with the current leadership, then after
   * every change, and again when a new leader has become up to date. The listener always receives
   * the latest value. Calls are made in order on the partition's thread, so the listener must not
   * block.
   */
  void onLeadership(Consumer<Leadership> listener);

  /**
   * Commits an update exactly once, from any replica, even across leader changes. The updates of
   * one replica take effect in the order of the calls. While no leader is known, the update waits.
   *
   * <p>The future completes once the replica that serves the request has applied the update. That
   * may happen on the apply thread, so callbacks must not block. The futures of several updates may
   * complete in any order.
   *
   * <p>The future fails with {@link java.util.concurrent.TimeoutException} at the proposal timeout.
   * The update may still be committed after that. The update is resent only for a limited time, to
   * keep it from overwriting later updates.
   *
   * <p>The future fails at once with {@link OverloadedException} if too many updates are waiting,
   * and with {@link IllegalArgumentException} if the update is too large or fails {@link
   * StateMachine#check}. In both cases the update was not accepted.
   */
  default CompletableFuture<Committed> propose(byte[] update) {
    return propose(update, /* mayLinger= */ false);
  }

  /**
   * Commits an update like {@link #propose(byte[])}.
   *
   * @param mayLinger whether the update may wait up to 200 ms, to share the log entry of this
   *     replica's next update. It then costs no message and no flush of its own.
   */
  CompletableFuture<Committed> propose(byte[] update, boolean mayLinger);

  /**
   * Returns a future that completes once the local state machine has applied {@code index}, or
   * fails at the timeout.
   */
  CompletableFuture<Void> awaitApplied(long index, Duration timeout);

  /** Returns the feature level that the local state machine has reached. */
  FeatureLevel level();

  /**
   * Compares the states of all replicas, by hashing them at the same log index. This also happens
   * periodically. A replica that differs from the majority discards its own state and copies the
   * leader's. The future fails if there is no result within a minute.
   */
  CompletableFuture<StateHashes> compareStates();

  /** Returns the latest alarm of each kind, if it was raised within the last day. */
  List<PartitionAlarm> alarms();

  /** Returns the index of the last log entry that the local state machine has applied. */
  long appliedIndex();

  /**
   * Returns whether the local state is far behind the leader's, for example after a disconnection.
   * That is the case if it lacks more than {@link #MAX_LAG} entries or is receiving a snapshot.
   */
  boolean lags();

  /**
   * Returns how old the local state may be. That is the time since this replica has heard from a
   * leader, or has been followed by a majority. It is normally below one heartbeat.
   */
  Duration age();

  /**
   * Returns why the local state machine cannot apply the log, or empty if it can. For example, its
   * snapshot is damaged, or the disk hangs. During a fault, the state is stale and this replica
   * cannot lead. The replica recovers by itself where possible.
   */
  Optional<String> fault();

  /**
   * Transfers leadership to another replica. This can be called on any replica. Requests wait
   * during the transfer, and are not rejected. The old leader keeps leading unless the target wins
   * the election. The future never fails: it reports problems as a {@link TransferOutcome}.
   *
   * @param limit the maximum time that requests may have to wait. A transfer that takes longer is
   *     aborted
   */
  CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit);

  /**
   * Tries to replace a leader without its help, although it may still be running. This replica
   * becomes the leader, unless another follower has a newer log and must take its place. It is as
   * safe as any election, and needs a majority besides the old leader. The listeners of {@link
   * #onLeadership} learn the result.
   *
   * @param from the leadership to end. Nothing happens if it is not the current one
   */
  void takeOver(Leadership from);

  /**
   * Sets which replicas should take over if the leader's process ends, best first. If all replicas
   * have the same list, they elect the first one that is able to lead. This is a hint and may be
   * ignored.
   *
   * @param replicas the preferred replicas. Replicas that are not listed come last
   */
  void preferSuccessors(List<ReplicaId> replicas);

  /** Returns the preferred successors of the leader, best first, or an empty list. */
  List<ReplicaId> preferredSuccessors();
}
