package io.vantage.cluster.fake;

import static io.vantage.cluster.fake.FakeConsensus.after;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.cluster.Committed;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.TransferOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** One partition, as one replica of a {@link FakeCluster} sees it. */
final class FakeLog implements PartitionLog {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(3);

  private record Proposal(byte[] update, CompletableFuture<Committed> response) {}

  final FakeState state;
  volatile Optional<String> fault = Optional.empty();
  volatile Duration age = Duration.ZERO;
  volatile boolean lags;
  volatile Runnable beforeProposal = () -> {};

  private final FakeConsensus consensus;
  private final FakePartition partition;
  private final FakeCluster replica;
  private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();
  private final Queue<Proposal> uncommitted = new ArrayDeque<>();
  private volatile Leadership leadership;
  private volatile List<ReplicaId> successors = List.of();
  private volatile boolean isCutOff;

  FakeLog(FakeConsensus consensus, FakePartition partition, FakeCluster replica, FakeState state) {
    this.consensus = consensus;
    this.partition = partition;
    this.replica = replica;
    this.state = state;
    this.leadership = partition.leadership;
    partition.logs.add(this);
  }

  @Override
  public CompletableFuture<Committed> propose(byte[] update, boolean mayLinger) {
    beforeProposal.run();
    if (replica.hasCrashed()) {
      return new CompletableFuture<>();
    }
    consensus.urgentUpdates.addAndGet(mayLinger ? 0 : 1);
    Proposal proposal = new Proposal(update.clone(), new CompletableFuture<>());
    after(consensus.commitDelay, partition.thread, () -> submit(proposal));
    return unlessCrashed(proposal.response);
  }

  private void submit(Proposal proposal) {
    uncommitted.add(proposal);
    if (consensus.batching.isPresent()) {
      Random random = consensus.batching.get();
      after(Duration.ofMillis(1 + random.nextInt(20)), partition.thread, () -> commitBatch(random));
      return;
    }
    commitAll();
    if (!uncommitted.isEmpty()) {
      consensus.withTimeout(proposal.response, COMMIT_TIMEOUT);
    }
  }

  private void commitBatch(Random random) {
    List<Proposal> batch = List.copyOf(uncommitted);
    uncommitted.clear();
    int first = partition.entries.size() + 1;
    for (Proposal each : batch) {
      partition.entries.add(
          new FakePartition.Entry(leadership.term(), consensus.clock.millis(), each.update));
    }
    List<byte[]> results = state.applyAsOne(partition.entries, random.nextInt(3) == 0);
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).response.complete(new Committed(id(), first + i, results.get(i)));
    }
  }

  private void commitAll() {
    while (!uncommitted.isEmpty() && !isCutOff && partition.leadership.leader().isPresent()) {
      Proposal proposal = uncommitted.remove();
      try {
        if (!proposal.response.isDone() || consensus.lag.isPresent()) {
          commit(proposal);
        }
      } catch (RuntimeException | AssertionError e) {
        proposal.response.completeExceptionally(e);
      }
    }
  }

  private void commit(Proposal proposal) {
    long term = partition.leadership.term();
    partition.entries.add(new FakePartition.Entry(term, consensus.clock.millis(), proposal.update));
    int index = partition.entries.size();
    FakeLog first = partition.logs.stream().filter(FakeLog::isLeader).findFirst().orElse(this);
    Committed committed = new Committed(id(), index, first.state.apply(partition.entries, index));
    partition.logs.forEach(FakeLog::follow);
    Runnable respond = () -> proposal.response.complete(committed);
    consensus.lag.ifPresentOrElse(
        random -> after(Duration.ofNanos(random.nextInt(4_000_000)), partition.thread, respond),
        respond);
  }

  private boolean isLeader() {
    return !isCutOff && partition.leadership.isLedBy(replica.local());
  }

  /** Learns of the partition's new entries and leader, unless this replica is cut off. */
  void follow() {
    if (isCutOff) {
      return;
    }
    int index = partition.entries.size();
    if (consensus.lag.isPresent() && !isLeader()) {
      Random random = consensus.lag.get();
      Duration lag = Duration.ofMillis(random.nextInt(random.nextInt(8) == 0 ? 200 : 15));
      after(lag, partition.thread, () -> catchUp(index, random.nextInt(12) == 0));
    } else {
      catchUp(index, index - state.applied() > 1);
    }
    if (!leadership.equals(partition.leadership) && !replica.hasCrashed()) {
      leadership = partition.leadership;
      listeners.forEach(listener -> listener.accept(leadership));
    }
  }

  private void catchUp(int index, boolean bySnapshot) {
    if (bySnapshot && state.applied() < index) {
      partition.newestState().ifPresent(state::restore);
    }
    state.apply(partition.entries, index);
  }

  /** Tries again to commit the proposals that are waiting. */
  void retry() {
    if (!uncommitted.isEmpty()) {
      after(consensus.commitDelay, partition.thread, this::commitAll);
    }
  }

  void cutOff() {
    isCutOff = true;
  }

  void heal() {
    isCutOff = false;
    consensus.runAndWait(partition.thread, this::follow);
    consensus.runAndWait(partition.thread, this::retry);
  }

  private <T> CompletableFuture<T> unlessCrashed(CompletableFuture<T> response) {
    return response
        .handle((value, failure) -> replica.hasCrashed() ? new CompletableFuture<T>() : response)
        .thenCompose(outcome -> outcome);
  }

  @Override
  public CompletableFuture<Void> awaitApplied(long index, Duration timeout) {
    return unlessCrashed(consensus.withTimeout(state.awaitApplied(index).copy(), timeout));
  }

  @Override
  public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
    if (leadership.isLedBy(target)) {
      return completedFuture(new TransferOutcome.AlreadyThere(id(), target, leadership.term()));
    } else if (consensus.replica(target).isEmpty()) {
      return aborted(TransferOutcome.Reason.UNKNOWN_TARGET, "no replica " + target);
    } else if (consensus.refusingTransfers.contains(target)) {
      return aborted(TransferOutcome.Reason.TARGET_REFUSED, target.name());
    }
    return CompletableFuture.supplyAsync(
        () -> {
          partition.lead(Optional.of(target));
          return new TransferOutcome.Moved(id(), replica.local(), target, leadership.term(), 0);
        },
        partition.thread);
  }

  private CompletableFuture<TransferOutcome> aborted(TransferOutcome.Reason reason, String detail) {
    return completedFuture(new TransferOutcome.Aborted(id(), reason, detail));
  }

  @Override
  public void onLeadership(Consumer<Leadership> listener) {
    listeners.add(listener);
    partition.thread.execute(() -> listener.accept(leadership));
  }

  @Override
  public PartitionId id() {
    return leadership.partition();
  }

  @Override
  public Leadership leadership() {
    return leadership;
  }

  @Override
  public boolean isUpToDateLeader() {
    return !replica.hasCrashed() && fault.isEmpty() && leadership.isLedBy(replica.local());
  }

  @Override
  public long appliedIndex() {
    return state.applied();
  }

  @Override
  public boolean lags() {
    return lags;
  }

  @Override
  public Duration age() {
    return age;
  }

  @Override
  public Optional<String> fault() {
    return fault;
  }

  @Override
  public void preferSuccessors(List<ReplicaId> replicas) {
    successors = replicas;
  }

  @Override
  public List<ReplicaId> preferredSuccessors() {
    return successors;
  }

  @Override
  public FeatureLevel level() {
    return FeatureLevel.SUPPORTED;
  }

  @Override
  public CompletableFuture<StateHashes> compareStates() {
    return completedFuture(new StateHashes(appliedIndex(), Map.of()));
  }

  @Override
  public List<PartitionAlarm> alarms() {
    return List.of();
  }

  @Override
  public void takeOver(Leadership from) {
    throw new UnsupportedOperationException("the test appoints the leaders");
  }
}
