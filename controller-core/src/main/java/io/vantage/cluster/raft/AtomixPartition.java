package io.vantage.cluster.raft;

import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.FailoverElection;
import io.vantage.cluster.raft.atomix.LeadershipTransfer;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.Reconfiguration;
import io.vantage.cluster.raft.atomix.ReplicaResources;
import io.vantage.cluster.raft.atomix.ReplicatedService;
import io.vantage.cluster.raft.atomix.Takeover;
import io.vantage.cluster.raft.atomix.storage.EngineThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link PartitionLog} with the Raft engine. Its mutable state is confined to the
 * partition thread.
 */
final class AtomixPartition implements PartitionLog, RaftReplica.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(AtomixPartition.class);
  private static final String DIVERGED =
      "it has confirmed changes that the leader lacks, probably because other replicas run with old"
          + " copies of their disks. Save its data directory if you need those changes, and start"
          + " it with an empty one";
  private static final String HUNG = "its log has not responded for seconds. The disk may hang";

  /** The last values that listeners received. */
  private record Notification(Leadership leadership, boolean isUpToDateLeader) {}

  private final PartitionId id;
  final ThreadContext thread;
  final RaftReplica replica;
  private final LeadershipTransfer transfers;
  private final FailoverElection failover;
  private final Takeover takeover;
  final Reconfiguration reconfiguration;
  final ProposalQueue proposals;
  private final AppliedWaiters waiters;
  private final AtomicInteger queuedUpdates = new AtomicInteger();
  private final AtomicBoolean notifying = new AtomicBoolean();
  private final List<Consumer<Leadership>> listeners = new ArrayList<>();
  private Notification lastNotified =
      new Notification(new Leadership(PartitionId.SYSTEM, 0, Optional.empty()), false);
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile RuntimeException stopped;
  private volatile Runnable levelListener = () -> {};

  /** Confined to the apply thread. */
  private FeatureLevel notifiedLevel;

  /**
   * Opens the partition's files.
   *
   * @param incarnation a number that is larger than at any earlier start of this replica
   */
  AtomixPartition(
      PartitionId id,
      ReplicaResources shared,
      AtomixCluster.ServiceFactory services,
      long incarnation) {
    this.id = id;
    thread = new EngineThread("partition-" + shared.settings().local() + "-" + id, shared.disk());
    replica = new RaftReplica(id, shared, services.make(id, this::stop), this);
    transfers = new LeadershipTransfer(replica);
    Duration maxPause = shared.settings().timing().election();
    reconfiguration = new Reconfiguration(replica, target -> transfer(target, maxPause));
    failover = new FailoverElection(replica);
    takeover = new Takeover(replica);
    proposals = new ProposalQueue(replica, thread, incarnation);
    waiters = new AppliedWaiters(replica, thread);
  }

  /** Starts to join the partition. {@link #ready()} reports when that is done. */
  void start() {
    replica.start();
  }

  /**
   * Returns a future that completes once this replica knows a leader, has applied everything
   * committed before it joined, and may vote. It fails if the partition is closed first.
   */
  CompletableFuture<Void> ready() {
    onLeadership(leadership -> {
      if (leadership.leader().isPresent()) {
        completeIfReady();
      }
    });
    replica.rejoin.done.thenRun(() -> thread.execute(this::completeIfReady));
    failIfStopped(ready);
    return ready;
  }

  private void completeIfReady() {
    if (replica.leadership().leader().isPresent()
        && replica.isCaughtUp()
        && replica.rejoin.done.isDone()) {
      ready.complete(null);
    }
  }

  // ---- PartitionLog

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public Leadership leadership() {
    return replica.leadership();
  }

  @Override
  public boolean isUpToDateLeader() {
    return stopped == null && replica.isUpToDateLeader();
  }

  @Override
  public void onLeadership(Consumer<Leadership> listener) {
    thread.execute(() -> {
      listeners.add(listener);
      notifyListener(listener, replica.leadership());
    });
  }

  @Override
  public CompletableFuture<Committed> propose(byte[] update, boolean mayLinger) {
    ClusterSettings.Limits limits = replica.settings.limits();
    int limit = limits.updateBytes() - Batch.UPDATE_OVERHEAD;
    if (update.length > limit) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "an update of %d bytes exceeds the limit of %d, which follows from Limits.entryBytes"
                  .formatted(update.length, limit)));
    }
    Optional<String> violation = replica.service.validate(update);
    if (violation.isPresent()) {
      return CompletableFuture.failedFuture(new IllegalArgumentException(violation.get()));
    }
    RuntimeException failure = stopped;
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    if (queuedUpdates.incrementAndGet() > limits.queuedUpdates()) {
      queuedUpdates.decrementAndGet();
      return CompletableFuture.failedFuture(
          new OverloadedException(
              id + ": " + limits.queuedUpdates() + " updates are already waiting"));
    }
    CompletableFuture<Committed> future = new CompletableFuture<>();
    future.whenComplete((committed, error) -> queuedUpdates.decrementAndGet());
    proposals.offer(update, mayLinger, future);
    failIfStopped(future);
    return future;
  }

  /** Raises the partition's feature level, unless the partition has already reached that level. */
  CompletableFuture<Void> raiseLevel(FeatureLevel level) {
    return level().isBelow(level)
        ? propose(ReplicatedService.raise(level)).thenRun(() -> {})
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public FeatureLevel level() {
    return replica.service.level;
  }

  /** Sets the listener for changes of the level, which runs on the partition thread. */
  void onLevel(Runnable listener) {
    levelListener = listener;
  }

  @Override
  public CompletableFuture<Void> awaitApplied(long index, Duration timeout) {
    if (replica.visibleIndex() >= index) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> future = waiters.await(index, timeout);
    failIfStopped(future);
    return future;
  }

  /**
   * Fails the future if the partition has stopped. This covers a future that was queued after
   * {@link #stop} or {@link #close} had failed all others.
   */
  private void failIfStopped(CompletableFuture<?> future) {
    RuntimeException failure = stopped;
    if (failure != null) {
      future.completeExceptionally(failure);
    }
  }

  @Override
  public Optional<String> fault() {
    return stopped()
        .map(cause -> "it has stopped here: " + cause.getMessage())
        .or(() -> replica.hasDiverged() ? Optional.of(DIVERGED) : Optional.empty())
        .or(replica.rejoin::fault)
        .or(replica.recovery::fault)
        .or(() -> replica.heartbeats.hangs() ? Optional.of(HUNG) : Optional.empty());
  }

  @Override
  public Duration age() {
    return replica.heartbeats.age();
  }

  @Override
  public boolean lags() {
    return replica.lags();
  }

  @Override
  public CompletableFuture<StateHashes> compareStates() {
    return replica.comparison.request();
  }

  @Override
  public List<PartitionAlarm> alarms() {
    return Stream.of(replica.comparison.alarm, replica.service.skipped)
        .filter(alarm -> alarm != null && alarm.isActive())
        .toList();
  }

  @Override
  public long appliedIndex() {
    return replica.visibleIndex();
  }

  @Override
  public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
    return transfers.transfer(target, limit);
  }

  @Override
  public void takeOver(Leadership from) {
    takeover.start(from);
  }

  @Override
  public void preferSuccessors(List<ReplicaId> replicas) {
    failover.prefer(replicas);
  }

  @Override
  public List<ReplicaId> preferredSuccessors() {
    return failover.preferred;
  }

  // ---- RaftReplica.Observer, on the Raft or apply thread

  @Override
  public void leadershipChanged() {
    proposals.leadershipChanged();
    if (notifying.compareAndSet(false, true)) {
      thread.execute(this::publishLeadership);
    }
  }

  private void publishLeadership() {
    notifying.set(false);
    Notification current = new Notification(replica.leadership(), replica.isUpToDateLeader());
    if (!current.equals(lastNotified)) {
      lastNotified = current;
      listeners.forEach(listener -> notifyListener(listener, current.leadership));
    }
  }

  private void notifyListener(Consumer<Leadership> listener, Leadership leadership) {
    try {
      listener.accept(leadership);
    } catch (RuntimeException e) {
      LOG.error("{}: a leadership listener failed", id, e);
    }
  }

  @Override
  public void applied(long index) {
    if (!ready.isDone() && replica.isCaughtUp()) {
      thread.execute(this::completeIfReady);
    }
    if (!level().equals(notifiedLevel)) {
      notifiedLevel = level();
      thread.execute(levelListener);
    }
    waiters.onEntryApplied();
  }

  /**
   * Starts to recover the state if possible. Otherwise stops the partition on this replica. Runs on
   * the apply thread.
   */
  void stop(Throwable cause) {
    if (replica.recovery.isPossible() && !(cause instanceof IncompatibleUpdateException)) {
      replica.recovery.begin(cause);
      return;
    }
    LOG.error(
        "{}: stopped on {}, because its state machine cannot apply the log: {}",
        id,
        replica.settings.local(),
        cause.getMessage(),
        cause);
    stopped = new IllegalStateException(id + " has stopped on " + replica.settings.local(), cause);
    replica.retire();
    thread.execute(this::failAll);
  }

  private void failAll() {
    proposals.fail(stopped);
    waiters.fail(stopped);
  }

  /** Returns why this partition has stopped on this replica, if it has. */
  Optional<Throwable> stopped() {
    return Optional.ofNullable(stopped).map(Throwable::getCause);
  }

  /** Leaves the partition, and fails all pending calls. */
  CompletableFuture<Void> close() {
    stopped = new IllegalStateException(id + " is closed");
    thread.execute(() -> {
      failAll();
      ready.completeExceptionally(stopped);
      thread.close();
    });
    return replica.shutdown();
  }
}
