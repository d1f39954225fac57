package io.vantage.cluster.fake;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the replicas of a {@link FakeCluster} have in common: the logs, the time and the options.
 */
final class FakeConsensus {
  /** The receiver of a message. */
  record Address(ReplicaId replica, String subject) {}

  final Optional<VirtualTime> time;
  final Clock clock;
  final ScheduledExecutorService networkThread;
  final SortedMap<PartitionId, FakePartition> partitions = new TreeMap<>();
  final List<FakeCluster> replicas = new CopyOnWriteArrayList<>();
  final Map<Address, ClusterMessaging.Handler> handlers = new ConcurrentHashMap<>();
  final Set<ReplicaId> refusingTransfers = ConcurrentHashMap.newKeySet();
  final AtomicInteger urgentUpdates = new AtomicInteger();
  volatile Duration commitDelay = Duration.ZERO;
  volatile Duration messageDelay = Duration.ZERO;

  /** The source of the followers' lags, if they have any. */
  volatile Optional<Random> lag = Optional.empty();

  volatile Optional<Random> batching = Optional.empty();

  FakeConsensus(ReplicaId leader, List<PartitionId> ids, Optional<VirtualTime> time) {
    this.time = time;
    this.clock = time.map(VirtualTime::clock).orElseGet(Clock::systemUTC);
    this.networkThread = thread("network");
    ids.forEach(id -> partitions.put(id, new FakePartition(id, leader, thread("partition-" + id))));
  }

  private ScheduledExecutorService thread(String name) {
    return time.<ScheduledExecutorService>map(VirtualTime::another)
        .orElseGet(() -> Async.thread(name));
  }

  Optional<FakeCluster> replica(ReplicaId id) {
    return replicas.stream().filter(replica -> replica.local().equals(id)).findFirst();
  }

  /** Runs a task on a thread. In virtual time, the caller is that thread already. */
  void runAndWait(Executor thread, Runnable task) {
    CompletableFuture.runAsync(task, time.isPresent() ? Runnable::run : thread).join();
  }

  /** Lets a future fail unless it is done in time. */
  <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
    if (!future.isDone()) {
      Future<?> timer =
          after(timeout, networkThread, () -> future.completeExceptionally(new TimeoutException()));
      future.whenComplete((value, failure) -> timer.cancel(false));
    }
    return future;
  }

  static Future<?> after(Duration delay, ScheduledExecutorService thread, Runnable task) {
    return thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  void close() {
    networkThread.shutdownNow();
    partitions.values().forEach(partition -> partition.thread.shutdownNow());
  }
}
