package io.vantage.seer.elector;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.seer.elector.TransferRequest.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Carries out the elector's requests for the partitions that this replica leads. Refuses requests
 * with an older term than this replica knows of, so that an elector that does not know yet that it
 * has been replaced moves nothing. Thread-safe and non-blocking.
 */
final class TransferRequestHandler {
  static final String SUBJECT = "seer/transfer";
  private static final long LONGEST_MILLIS = 60_000;

  private final Cluster cluster;
  private final Failures failures;
  private final AtomicLong newestTerm = new AtomicLong();
  private final LongAdder refused = new LongAdder();

  TransferRequestHandler(Cluster cluster, Failures failures) {
    this.cluster = cluster;
    this.failures = failures;
  }

  /** Sends a request to a replica, this one or another. */
  CompletableFuture<Result> send(ReplicaId to, TransferRequest request) {
    if (to.equals(cluster.local())) {
      return take(cluster.local(), request);
    }
    Duration deadline = Duration.ofMillis(2 * request.limitMillis() + 1_000);
    return cluster
        .messaging()
        .request(to, SUBJECT, Wire.CODEC.encode(request), deadline)
        .thenApply(answer -> Wire.CODEC.decode(answer, Result.class));
  }

  /** Takes a request of another replica. */
  CompletableFuture<byte[]> received(ReplicaId from, byte[] message) {
    try {
      return take(from, Wire.CODEC.decode(message, TransferRequest.class))
          .thenApply(Wire.CODEC::encode);
    } catch (RuntimeException e) {
      failures.caught("a request of " + from, e);
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Result> take(ReplicaId from, TransferRequest request) {
    Leadership system = cluster.partition(PartitionId.SYSTEM).leadership();
    long newest =
        newestTerm.accumulateAndGet(Math.max(system.term(), request.electorTerm()), Math::max);
    if (request.electorTerm() < newest) {
      return refuse(
          "term " + request.electorTerm() + " of the elector is over, " + newest + " runs");
    }
    boolean usurped = system.term() == newest && !system.leader().map(from::equals).orElse(true);
    if (usurped) {
      return refuse(from + " is not the elector of term " + newest);
    }
    PartitionLog log = cluster.partitions().get(request.partition());
    if (log == null || request.partition().isSystem()) {
      return refuse("partition " + request.partition() + " is not SEER's to move");
    }
    if (!log.leadership().isLedBy(cluster.local())) {
      return refuse(cluster.local() + " does not lead " + request.partition());
    }
    long limit = Math.max(1, Math.min(LONGEST_MILLIS, request.limitMillis()));
    return log.transfer(request.to(), Duration.ofMillis(limit))
        .thenApply(TransferRequestHandler::result);
  }

  private CompletableFuture<Result> refuse(String why) {
    refused.increment();
    return CompletableFuture.completedFuture(new Result(Result.Kind.REFUSED, Double.NaN, why));
  }

  private static Result result(TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.Moved moved) {
      return new Result(Result.Kind.MOVED, moved.pauseNanos() / 1e6, "");
    } else if (outcome instanceof TransferOutcome.Aborted aborted) {
      String why = aborted.reason() + ": " + aborted.detail();
      return new Result(Result.Kind.ABORTED, Double.NaN, why);
    }
    return new Result(Result.Kind.ALREADY_THERE, Double.NaN, "");
  }

  long refused() {
    return refused.sum();
  }
}
