package io.vantage.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * This replica's part in one partition: a Raft group whose log feeds a {@link StateMachine}.
 * Thread-safe; no method blocks.
 */
public interface PartitionLog {
  /** Number of committed entries that a replica may lack before it {@link #lags}. */
  int MAX_LAG = 1_000;

  PartitionId id();

  /** Returns the latest leadership known to this replica. */
  Leadership leadership();

  /**
   * Returns whether this replica leads and has applied the first entry of its term, so that its
   * state contains all updates acknowledged before. Use it to decide which replica acts on
   * switches.
   */
  boolean isSettledLeader();

  /**
   * Returns whether this replica is the {@linkplain #isSettledLeader settled leader} in exactly
   * this term. Ask it before acting on an earlier decision: the replica may have been deposed and
   * elected again since.
   */
  default boolean leadsIn(long term) {
    return isSettledLeader() && leadership().term() == term; // in this order: terms only grow
  }

  /**
   * Registers a leadership listener. It is called with the current leadership first, then after
   * every change and once a new leader has settled, always with the latest value. Calls are made in
   * order on the partition's thread; the listener must not block.
   */
  void onLeadership(Consumer<Leadership> listener);

  /**
   * Commits an update exactly once, from any replica, even across leader changes and lost sessions.
   * While no leader is known, the update waits.
   *
   * <p>The future completes once the replica that serves the request has applied the update,
   * perhaps on the apply thread: what depends on it must not block. It fails with {@link
   * java.util.concurrent.TimeoutException} at the proposal deadline; the update may still be
   * committed, but is not resent for much longer, so that it cannot undo later updates. It fails
   * with {@link OverloadedException} immediately if the bounded queue of waiting updates is full,
   * and with {@link IllegalArgumentException} if it is too large or fails {@link
   * StateMachine#check}; the update was then not accepted.
   */
  CompletableFuture<Committed> propose(byte[] update);

  /** Completes once the local state machine has applied {@code index}; fails by the deadline. */
  CompletableFuture<Void> awaitApplied(long index, Duration deadline);

  /** Returns the level that the local state machine has reached. */
  Level level();

  /**
   * Has all replicas hash their states at the same index, as they also do from time to time. One
   * that differs from the majority replaces its state. Fails after a minute without a result.
   */
  CompletableFuture<StateHashes> compareStates();

  /** Returns the latest alarm of each kind, for a day. */
  List<PartitionAlarm> alarms();

  /** Returns the index of the last log entry that the local state machine has applied. */
  long appliedIndex();

  /**
   * Returns whether the local state is far behind the leader's, as after a disconnection: by more
   * than {@link #MAX_LAG} entries, or by a snapshot that it is being sent.
   */
  boolean lags();

  /**
   * Returns why the local state does not follow the log, if that is so. The state is then stale and
   * this replica does not lead; it recovers by itself where possible.
   */
  Optional<String> fault();

  /**
   * Transfers leadership to another replica; can be called on any replica. Requests are held
   * meanwhile, not rejected. The old leader keeps leading unless the target wins the election.
   * Never completes exceptionally; see {@link TransferOutcome}.
   *
   * @param limit longest time to hold requests; a transfer that takes longer is aborted
   */
  CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit);

  /**
   * Sets the preferred successors of a leader whose process ends, best first. Replicas with the
   * same list elect the first one that can lead. This is a hint and may be ignored.
   *
   * @param replicas those not listed come last
   */
  void preferSuccessors(List<ReplicaId> replicas);

  /** Returns the preferred successors of the leader, best first; empty if there are none. */
  List<ReplicaId> preferredSuccessors();
}
