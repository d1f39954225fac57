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
 * A bounded queue for requests that need a settled leader. While there is none, the engine would
 * reject them; here they wait until {@link #release()}, for a limited time. Thread-safe.
 */
public final class LeaderWaitQueue {
  private static final int CAPACITY = 1024;
  private static final Duration TICK = Duration.ofMillis(5);

  private final RaftReplica replica;
  private final long limitNanos;
  private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>(CAPACITY);
  private final AtomicBoolean ticking = new AtomicBoolean();

  /** Requests that failed with "no leader" despite retries. */
  public final LongAdder rejected = new LongAdder();

  private volatile boolean held;
  private volatile AtomicInteger inside = new AtomicInteger();

  LeaderWaitQueue(RaftReplica replica) {
    this.replica = replica;
    this.limitNanos = replica.settings.timing().election().multipliedBy(3).toNanos();
  }

  /** Runs the action once the queue is open; retries it within the limit if it finds no leader. */
  <R extends RaftResponse> CompletableFuture<R> pass(Supplier<CompletableFuture<R>> action) {
    return new Request<>(action, true).attempt();
  }

  /** Runs the action once the queue is open, without retries: its response may have been lost. */
  <R extends RaftResponse> CompletableFuture<R> passOnce(Supplier<CompletableFuture<R>> action) {
    return new Request<>(action, false).attempt();
  }

  private final class Request<R extends RaftResponse> {
    private final Supplier<CompletableFuture<R>> action;
    private final boolean repeat;
    private final CompletableFuture<R> answer = new CompletableFuture<>();
    private final long deadline = System.nanoTime() + limitNanos;

    Request(Supplier<CompletableFuture<R>> action, boolean repeat) {
      this.action = action;
      this.repeat = repeat;
    }

    CompletableFuture<R> attempt() {
      // Count first, then check, so that whoever closes the queue sees every request that slipped
      // through.
      AtomicInteger counted = inside;
      counted.incrementAndGet();
      if (holds() && park()) {
        counted.decrementAndGet();
        return answer;
      }
      action
          .get()
          .whenComplete(
              (response, error) -> {
                counted.decrementAndGet();
                if (error != null) {
                  answer.completeExceptionally(error);
                } else if (!repeat || !foundNoLeader(response)) {
                  answer.complete(response);
                } else if (!park()) {
                  rejected.increment();
                  answer.complete(response);
                }
              });
      return answer;
    }

    /** Lets the request wait, if it still may and there is room. */
    private boolean park() {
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

  /** Returns whether requests must wait for a settled leader. */
  public boolean holds() {
    return held || replica.getLeader() == null || (replica.isLeader() && !replica.isSettled());
  }

  /** Holds all requests during a leadership transfer, or no longer. */
  public void hold(boolean on) {
    held = on;
    if (!on) {
      release();
    }
  }

  public boolean isHeld() {
    return held;
  }

  /** Retries all waiting requests now. */
  public void release() {
    List<Runnable> taken = new ArrayList<>();
    waiting.drainTo(taken);
    taken.forEach(Runnable::run);
  }

  /** Restarts the count: the engine never answers some requests when its role changes. */
  void forgetInside() {
    inside = new AtomicInteger();
  }

  /** Returns the number of requests that left the queue in this role and have no response yet. */
  public int inside() {
    return inside.get();
  }
}
