package io.vantage.cluster.raft;

import io.atomix.utils.concurrent.Scheduled;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.raft.atomix.RaftReplica;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the callers that wait for the local state to reach a log index. Thread-safe. */
final class AppliedWaiters {
  private record Waiter(long index, long number, CompletableFuture<Void> future) {}

  private final RaftReplica replica;
  private final ThreadContext thread;
  private final AtomicLong nextNumber = new AtomicLong();
  private final Set<Waiter> waiting =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Waiter::index).thenComparingLong(Waiter::number));

  /**
   * Creates an empty set of waiters.
   *
   * @param thread the thread that completes the futures
   */
  AppliedWaiters(RaftReplica replica, ThreadContext thread) {
    this.replica = replica;
    this.thread = thread;
  }

  /** Returns a future that completes once the index is reached, or fails at the timeout. */
  CompletableFuture<Void> await(long index, Duration timeout) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    Waiter waiter = new Waiter(index, nextNumber.incrementAndGet(), future);
    waiting.add(waiter);
    Scheduled timer =
        thread.schedule(timeout, () -> future.completeExceptionally(timedOut(index, timeout)));
    future.whenComplete((reached, error) -> {
      timer.cancel();
      waiting.remove(waiter);
    });
    onEntryApplied(); // the index may have been reached in the meantime
    return future;
  }

  private TimeoutException timedOut(long index, Duration timeout) {
    return new TimeoutException(
        "%s: index %d not applied within %d ms"
            .formatted(replica.partition, index, timeout.toMillis()));
  }

  /** Completes the waiters whose index has been reached. Called after each applied entry. */
  void onEntryApplied() {
    if (waiting.isEmpty()) {
      return;
    }
    long visibleIndex = replica.visibleIndex();
    for (Waiter waiter : waiting) {
      if (waiter.index > visibleIndex) {
        return;
      } else if (waiting.remove(waiter)) {
        thread.execute(() -> waiter.future.complete(null));
      }
    }
  }

  /** Fails all callers whose index has not been reached, because nothing more will be applied. */
  void fail(RuntimeException cause) {
    waiting.forEach(waiter -> waiter.future.completeExceptionally(cause));
  }
}
