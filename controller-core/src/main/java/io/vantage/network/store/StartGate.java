package io.vantage.network.store;

import io.vantage.cluster.Committed;
import io.vantage.cluster.OverloadedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds commands in order until a replica with an empty disk has learned the cluster's partitions.
 * The partitions in its settings may be wrong, and app state that is written to the wrong partition
 * would never be found again. Thread-safe.
 */
final class StartGate {
  private static final int MAX_WAITING = 10_000;

  private final Duration waitTimeout;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private volatile boolean open;

  private record Waiting(
      Supplier<CompletableFuture<Committed>> proposal, CompletableFuture<Committed> result) {
    void send() {
      if (!result.isDone()) {
        CompletableFuture.completedFuture(proposal)
            .thenCompose(Supplier::get)
            .whenComplete((committed, error) -> {
              if (error == null) {
                result.complete(committed);
              } else {
                result.completeExceptionally(error);
              }
            });
      }
    }
  }

  StartGate(Duration waitTimeout) {
    this.waitTimeout = waitTimeout;
  }

  /**
   * Runs a proposal as soon as the partitions are known. The future fails if that takes too long.
   */
  CompletableFuture<Committed> pass(Supplier<CompletableFuture<Committed>> proposal) {
    if (!open) {
      synchronized (this) {
        if (!open) {
          return hold(proposal);
        }
      }
    }
    return proposal.get();
  }

  private CompletableFuture<Committed> hold(Supplier<CompletableFuture<Committed>> proposal) {
    while (!waiting.isEmpty() && waiting.element().result.isDone()) {
      waiting.remove();
    }
    if (waiting.size() >= MAX_WAITING) {
      throw new OverloadedException(MAX_WAITING + " commands wait until this replica has joined");
    }
    CompletableFuture<Committed> result = new CompletableFuture<>();
    waiting.add(new Waiting(proposal, result));
    return result.orTimeout(waitTimeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  synchronized void open() {
    while (!waiting.isEmpty()) {
      waiting.remove().send();
    }
    open = true;
  }
}
