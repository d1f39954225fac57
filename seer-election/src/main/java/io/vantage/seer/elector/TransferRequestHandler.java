package io.vantage.seer.elector;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.TransferOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Transfers the leadership of a partition that this replica leads, when the elector requests it.
 * The elector is the leader of the system partition, and chooses the leaders of all other
 * partitions. Requests from an older term are refused, so that a former elector cannot transfer
 * leaders. Thread-safe, and never blocks.
 */
final class TransferRequestHandler {
  static final Rpc<TransferRequest, TransferOutcome> TRANSFER =
      Rpc.of("seer/transfer", TransferRequest.class, TransferOutcome.class);
  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  private final Cluster cluster;
  private final AtomicLong newestTerm = new AtomicLong();
  private final LongAdder refused = new LongAdder();

  TransferRequestHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Sends a request to a replica, this one or another. */
  CompletableFuture<TransferOutcome> send(ReplicaId to, TransferRequest request) {

    Duration timeout = Duration.ofMillis(2 * request.limitMillis() + 1_000);
    return TRANSFER.call(cluster.messaging(), to, request, timeout);
  }

  /** Handles a request from the elector. */
  CompletableFuture<TransferOutcome> handle(ReplicaId from, TransferRequest request) {
    Leadership system = cluster.partition(PartitionId.SYSTEM).leadership();
    long newest =
        newestTerm.accumulateAndGet(Math.max(system.term(), request.electorTerm()), Math::max);
    if (request.electorTerm() < newest) {
      return refuse(
          request,
          "the request is from elector term "
              + request.electorTerm()
              + ", but the current term is "
              + newest);
    }
    boolean wrongSender =
        system.term() == newest && !system.leader().map(from::equals).orElse(true);
    if (wrongSender) {
      return refuse(request, from + " is not the elector of term " + newest);
    }
    PartitionLog log = cluster.partitions().get(request.partition());
    if (log == null || request.partition().isSystem()) {
      return refuse(request, "partition " + request.partition() + " cannot be moved by SEER");
    }
    if (!log.leadership().isLedBy(cluster.local())) {
      return refuse(request, cluster.local() + " does not lead " + request.partition());
    }
    long limit = Math.max(1, Math.min(MAX_TIMEOUT_MILLIS, request.limitMillis()));
    return log.transfer(request.to(), Duration.ofMillis(limit));
  }

  private CompletableFuture<TransferOutcome> refuse(TransferRequest request, String why) {
    refused.increment();
    return CompletableFuture.completedFuture(
        new TransferOutcome.Aborted(
            request.partition(), TransferOutcome.Reason.REQUEST_REFUSED, why));
  }

  long refused() {
    return refused.sum();
  }
}
