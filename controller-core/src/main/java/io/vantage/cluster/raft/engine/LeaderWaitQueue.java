package io.vantage.cluster.raft.engine;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Holds requests while there is no {@linkplain RaftReplica#isUpToDateLeader up-to-date} leader,
 * because the engine would reject them. They wait until {@link #release()}. Both the waiting time
 * and the number of requests are limited. Thread-safe.
 */
public final class LeaderWaitQueue {
  private static final int CAPACITY = 1024;
  private static final Duration TICK = Duration.ofMillis(5);

  private final RaftReplica replica;
  private final long limitNanos;
  private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>(CAPACITY);
  private final AtomicBoolean ticking = new AtomicBoolean();

  /** The number of requests that failed with "no leader" despite retries. */
  public final LongAdder rejected = new LongAdder();

  private volatile boolean heldForTransfer;
  private volatile AtomicInteger inFlight = new AtomicInteger();

  LeaderWaitQueue(RaftReplica replica) {
    this.replica = replica;
    this.limitNanos = replica.settings.timing().election().multipliedBy(3).toNanos();
  }

  /**
   * Runs the action once there is an up-to-date leader. If the action finds no leader, it is
   * retried until the time limit.
   */
  <R extends RaftResponse> CompletableFuture<R> pass(Supplier<CompletableFuture<R>> action) {
    return new Request<>(action, true).attempt();
  }

  /**
   * Runs the action once there is an up-to-date leader. The action is never retried, because a
   * failure may only mean that the response was lost.
   */
  <R extends RaftResponse> CompletableFuture<R> passOnce(Supplier<CompletableFuture<R>> action) {
    return new Request<>(action, false).attempt();
  }

  private final class Request<R extends RaftResponse> {
    private final Supplier<CompletableFuture<R>> action;
    private final boolean retry;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final long deadline = System.nanoTime() + limitNanos;

    Request(Supplier<CompletableFuture<R>> action, boolean retry) {
      this.action = action;
      this.retry = retry;
    }

    CompletableFuture<R> attempt() {
      // Count the request before checking whether it must wait. A leader transfer that starts in
      // between then knows that this request is in flight.
      AtomicInteger inFlightCounter = inFlight;
      inFlightCounter.incrementAndGet();
      if (mustWait() && tryEnqueue()) {
        inFlightCounter.decrementAndGet();
        return result;
      }
      action
          .get()
          .whenComplete(
              (response, error) -> {
                inFlightCounter.decrementAndGet();
                if (error != null) {
                  result.completeExceptionally(error);
                } else if (!retry || !foundNoLeader(response)) {
                  result.complete(response);
                } else if (!tryEnqueue()) {
                  rejected.increment();
                  result.complete(response);
                }
              });
      return result;
    }

    /** Queues the request, unless its deadline has passed or the queue is full. */
    private boolean tryEnqueue() {
      boolean waits = System.nanoTime() - deadline < 0 && waiting.offer(this::attempt);
      if (waits) {
        tick();
      }
      return waits;
    }
  }

  private static boolean foundNoLeader(RaftResponse response) {
    if (response.status() != RaftResponse.Status.ERROR || response.error() == null) {
      return false;
    }
    RaftError.Type type = response.error().type();
    return type == RaftError.Type.NO_LEADER || type == RaftError.Type.ILLEGAL_MEMBER_STATE;
  }

  private void tick() {
    if (!waiting.isEmpty() && ticking.compareAndSet(false, true)) {
      replica
          .getThreadContext()
          .schedule(
              TICK,
              () -> {
                ticking.set(false);
                release();
                tick();
              });
    }
  }

  /** Returns whether requests must wait for an up-to-date leader. */
  public boolean mustWait() {
    return heldForTransfer
        || replica.getLeader() == null
        || (replica.isLeader() && !replica.isUpToDateLeader());
  }

  /** Starts or stops holding all requests, for a leadership transfer. */
  public void hold(boolean holdRequests) {
    heldForTransfer = holdRequests;
    if (!holdRequests) {
      release();
    }
  }

  /** Returns whether a leadership transfer is holding all requests. */
  public boolean isHeldForTransfer() {
    return heldForTransfer;
  }

  /** Retries all waiting requests now. */
  public void release() {
    List<Runnable> taken = new ArrayList<>();
    waiting.drainTo(taken);
    taken.forEach(Runnable::run);
  }

  /**
   * Resets the count of requests in flight, because the engine never answers some of them when its
   * role changes.
   */
  void resetInFlight() {
    inFlight = new AtomicInteger();
  }

  /**
   * Returns the number of unanswered requests that passed the queue since the last change of role.
   */
  public int inFlight() {
    return inFlight.get();
  }
}
