package io.vantage.network;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells all partitions of a new epoch. Without that, a partition would accept outdated decisions
 * until the first newer one happens to reach it. Thread-safe, and never blocks.
 */
public final class Fences {
  /** How often to call {@link #raiseTerms}, in case a commit has failed or a partition is new. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Network network;
  private final Map<Target, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

  private record Target(PartitionId partition, Fence fence) {}

  public Fences(Network network) {
    this.network = network;
  }

  private Stream<PartitionId> partitions() {
    return Stream.concat(Stream.of(PartitionId.SYSTEM), network.view().dataPartitions().stream());
  }

  /**
   * Begins an epoch in the system partition, where decisions look it up, and then in all others.
   */
  public CompletableFuture<?> begin(Fence fence) {
    return raise(new Target(PartitionId.SYSTEM, fence)).thenCompose(_ -> raise(fence));
  }

  /** Ends the decisions of the earlier leaders of the partitions that this replica leads. */
  public void raiseTerms(Cluster cluster) {
    for (PartitionLog log : cluster.partitions().values()) {
      var _ = raise(Fence.ofLeader(log));
    }
  }

  /**
   * Makes every partition refuse the decisions of earlier epochs. It commits nothing where this
   * replica's view shows that already, so call it again and again.
   *
   * @return a future that completes when the view shows it. The view then also shows every earlier
   *     decision that was not refused
   */
  public CompletableFuture<?> raise(Fence fence) {
    return Async.allOf(
        partitions()
            .filter(partition -> !isOwnTerm(partition, fence))
            .filter(partition -> network.view().epoch(partition, fence.subject()) < fence.epoch())
            .map(partition -> raise(new Target(partition, fence)))
            .toList());
  }

  private static boolean isOwnTerm(PartitionId partition, Fence fence) {
    return fence.equals(Fence.ofTerm(partition, fence.epoch()));
  }

  private CompletableFuture<?> raise(Target target) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<?> earlier = inFlight.putIfAbsent(target, done);
    if (earlier != null) {
      return earlier;
    }
    NetworkCommand barrier =
        target.partition.isSystem()
            ? new NetworkCommand.LogBarrier()
            : new NetworkCommand.PartitionBarrier(target.partition);
    var _ =
        network
            .change(() -> barrier.fencedBy(List.of(target.fence)))
            .whenComplete((receipt, error) -> {
              inFlight.remove(target);
              if (error == null || Async.unwrap(error) instanceof OutdatedDecisionException) {
                done.complete(null);
              } else {
                done.completeExceptionally(error);
              }
            });
    return done;
  }
}
