package io.vantage.cluster.contract;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.cluster.transport.TcpTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica starts and stops cleanly, and leaves nothing behind. */
public abstract class LifecycleContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);

  @TempDir protected Path directory;

  protected LifecycleContract(Engine engine) {
    super(engine);
  }

  protected TestCluster cluster() {
    return engine.newCluster(
        3, directory, new TcpTransport(), settings -> settings.withDataPartitions(2));
  }

  @Test
  void shouldHangUpOnStrangers() throws IOException {
    try (TestCluster cluster = cluster().start();
        Socket stranger = new Socket()) {
      Replica r1 = cluster.at(1).members().get(0);
      stranger.connect(new InetSocketAddress(r1.host(), r1.port()), 1000);
      stranger.setSoTimeout(TIMEOUT_MILLIS);
      stranger
          .getOutputStream()
          .write("GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
      stranger.getOutputStream().flush();
      assertThat(stranger.getInputStream().read()).isEqualTo(-1);
      cluster.log(TestCluster.id(1), P1).propose(RecordingMachine.update("a")).join();
    }
  }

  @Test
  void shouldFailAllThatWaitsOrComesLaterWhenAReplicaIsClosed() throws InterruptedException {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId away = cluster.follower(P1);
      PartitionLog log = cluster.log(away, P1);
      network.isolate(away, cluster.ids());
      Queue<CompletableFuture<?>> futures = new ConcurrentLinkedQueue<>();
      AtomicBoolean closed = new AtomicBoolean();
      Thread caller =
          new Thread(() -> {
            for (int after = 0; after < 100; after += closed.get() ? 1 : 0) {
              List<CompletableFuture<?>> both =
                  List.of(
                      log.propose(RecordingMachine.update("w")),
                      log.awaitApplied(1_000_000, Duration.ofMinutes(5)));
              // While it closes, millions may fail at once: too many to keep.
              both.stream()
                  .filter(future -> closed.get() || !future.isCompletedExceptionally())
                  .forEach(futures::add);
              Thread.onSpinWait();
            }
          });
      caller.start();
      Awaitility.await().until(() -> futures.size() > 1000);
      cluster.stop(away);
      closed.set(true);
      caller.join(10_000);
      assertThat(caller.isAlive()).isFalse();
      for (CompletableFuture<?> future : futures) {
        assertThatThrownBy(() -> future.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join())
            .satisfiesAnyOf(
                error -> assertThat(error).hasMessageContaining("p1 is closed"),
                error -> assertThat(error).hasCauseInstanceOf(OverloadedException.class));
      }
    }
  }
}
