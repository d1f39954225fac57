package io.vantage.cluster.fake;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The messages of one replica of a {@link FakeCluster}. */
final class FakeMessaging implements ClusterMessaging {
  volatile boolean isCutOff;

  private final FakeConsensus consensus;
  private final FakeCluster replica;

  FakeMessaging(FakeConsensus consensus, FakeCluster replica) {
    this.consensus = consensus;
    this.replica = replica;
  }

  @Override
  public CompletableFuture<byte[]> request(
      ReplicaId to, String subject, byte[] payload, Duration timeout) {
    if (replica.hasCrashed()) {
      return new CompletableFuture<>();
    } else if (!replica.reaches(to)) {
      return consensus.withTimeout(new CompletableFuture<>(), timeout);
    }
    return consensus.withTimeout(
        travel(payload.clone())
            .thenCompose(request -> handlerAt(to, subject).apply(replica.local(), request))
            .thenCompose(this::travel),
        timeout);
  }

  private Handler handlerAt(ReplicaId to, String subject) {
    return consensus.handlers.getOrDefault(
        new FakeConsensus.Address(to, subject), (from, request) -> refuse(to, subject));
  }

  private static CompletableFuture<byte[]> refuse(ReplicaId to, String subject) {
    return CompletableFuture.failedFuture(
        new ConnectException("nobody answers " + subject + " at " + to));
  }

  private CompletableFuture<byte[]> travel(byte[] message) {
    if (consensus.messageDelay.isZero()) {
      return CompletableFuture.completedFuture(message);
    }
    CompletableFuture<byte[]> arrival = new CompletableFuture<>();
    FakeConsensus.after(
        consensus.messageDelay, consensus.networkThread, () -> arrival.complete(message));
    return arrival;
  }

  @Override
  public void handle(String subject, Handler handler) {
    replica.answer(
        replica.local(),
        subject,
        (from, request) ->
            replica.hasCrashed() ? refuse(replica.local(), subject) : handler.apply(from, request));
  }
}
