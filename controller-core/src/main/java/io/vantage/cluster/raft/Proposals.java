package io.vantage.cluster.raft;

import com.google.common.collect.Iterables;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.raft.atomix.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds the updates of a {@link ProposalQueue} until they are put into a batch, and fails those
 * that are not answered in time. Deadlines are checked on the partition thread, because the Raft
 * thread may be stuck in a flush. Thread-safe.
 */
final class Proposals {
  private static final int MAX_BATCH_UPDATES = 512;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /**
   * An update and its caller.
   *
   * @param dueNanos from when on the update is worth a batch of its own
   */
  record Proposal(
      byte[] update, long dueNanos, long deadlineNanos, CompletableFuture<Committed> future) {
    boolean isExpired(long now) {
      return now - deadlineNanos >= 0;
    }
  }

  private final PartitionId partition;
  private final ClusterSettings settings;
  private final ThreadContext partitionThread;
  private final Runnable onDue;

  /** The updates that are not in a batch yet. */
  private final Queue<Proposal> waiting = new ConcurrentLinkedQueue<>();

  /** All updates whose deadlines must still be checked, the oldest first. */
  private final Queue<Proposal> byDeadline = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean willCheck = new AtomicBoolean();

  /**
   * Creates an empty queue.
   *
   * @param onDue called on any thread when a batch should be sent
   */
  Proposals(
      PartitionId partition,
      ClusterSettings settings,
      ThreadContext partitionThread,
      Runnable onDue) {
    this.partition = partition;
    this.settings = settings;
    this.partitionThread = partitionThread;
    this.onDue = onDue;
  }

  /** Queues an update. If it may linger, it waits 100 to 200 ms for the batch of another one. */
  void add(byte[] update, boolean mayLinger, CompletableFuture<Committed> future) {
    long now = System.nanoTime();
    long dueNanos = mayLinger ? now + CHECK_INTERVAL.toNanos() : now;
    Proposal proposal =
        new Proposal(update, dueNanos, now + settings.timing().proposal().toNanos(), future);
    waiting.add(proposal);
    byDeadline.add(proposal);
    if (!mayLinger) {
      onDue.run();
    }
    checkSoon();
  }

  /** Returns whether a batch should be sent. */
  boolean isAnyDue() {
    return Iterables.any(waiting, proposal -> System.nanoTime() - proposal.dueNanos >= 0);
  }

  /**
   * Removes and returns as many waiting updates as fit into an entry. Only one thread may call it.
   */
  List<Proposal> takeBatch() {
    List<Proposal> taken = new ArrayList<>();
    long now = System.nanoTime();
    int freeBytes = settings.limits().updateBytes();
    for (Iterator<Proposal> all = waiting.iterator(); all.hasNext(); all.remove()) {
      Proposal next = all.next();
      freeBytes -= next.update.length + Batch.UPDATE_OVERHEAD;
      if (freeBytes < 0 || taken.size() == MAX_BATCH_UPDATES) {
        break;
      } else if (!next.isExpired(now)) {
        taken.add(next);
      }
    }
    return taken;
  }

  private void checkSoon() {
    if (!byDeadline.isEmpty() && willCheck.compareAndSet(false, true)) {
      partitionThread.schedule(CHECK_INTERVAL, this::check);
    }
  }

  private void check() {
    willCheck.set(false);
    long now = System.nanoTime();
    waiting.removeIf(proposal -> proposal.isExpired(now));
    for (Proposal proposal : byDeadline) {
      if (proposal.isExpired(now)) {
        proposal.future.completeExceptionally(
            new TimeoutException(
                "%s: no answer within %d ms"
                    .formatted(partition, settings.timing().proposal().toMillis())));
      }
    }
    byDeadline.removeIf(proposal -> proposal.future.isDone());
    if (isAnyDue()) {
      onDue.run();
    }
    checkSoon();
  }

  /** Fails all unanswered updates. */
  void fail(RuntimeException cause) {
    waiting.clear();
    byDeadline.forEach(proposal -> proposal.future.completeExceptionally(cause));
  }
}
