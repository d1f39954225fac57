package io.vantage.cluster.transport;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.PeerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpPeerTest {

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final EventLoop loop = loops.next();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  @AfterEach
  void endLoop() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void shouldNoticeTheEndOfAProcessThatHadItsCallStillInTheQueue() throws IOException {
    try (Selector calls = Selector.open();
        ServerSocketChannel other = ServerSocketChannel.open()) {
      other.bind(new InetSocketAddress("127.0.0.72", 0));
      Replica there = new Replica(new ReplicaId("r2"), "127.0.0.72", other.socket().getLocalPort());
      TcpPeer peer = peer(there, () -> ended.complete(null));
      peer.request("echo", new byte[1], TIMEOUT);
      try (SocketChannel connection = other.accept()) {
        connection.read(ByteBuffer.allocate(1));
        other.configureBlocking(false);
        other.register(calls, SelectionKey.OP_ACCEPT);
        loop.execute(() -> endWhenCalled(other, calls));
      }
      assertThat(ended).succeedsWithin(TIMEOUT);
      peer.close();
    }
  }

  @Test
  void shouldFindAnotherReplicaAgainWhileTheNameServerIsAway() throws IOException {
    try (ServerSocketChannel other = ServerSocketChannel.open()) {
      other.bind(new InetSocketAddress("127.0.0.72", 0));
      InetSocketAddress address = (InetSocketAddress) other.getLocalAddress();
      Iterator<InetSocketAddress> answers = List.of(address).iterator();
      Replica there = new Replica(new ReplicaId("r2"), "c2.example.org", address.getPort());
      TcpPeer peer =
          new TcpPeer(
              new ReplicaId("r1"),
              there,
              replica -> answers.next(),
              PeerTls.plaintext(),
              loop,
              () -> {});
      for (int i = 0; i < 2; i++) {
        Awaitility.await()
            .until(() -> {
              peer.request("echo", new byte[1], TIMEOUT);
              other.configureBlocking(false);
              try (SocketChannel connection = other.accept()) {
                return connection != null;
              }
            });
      }
      peer.close();
    }
  }

  @Test
  void shouldNoticeTheEndOfAProcessThatItHasNeverCalled() {
    Replica here = new Replica(new ReplicaId("r1"), "127.0.0.73", 25_873);
    Replica there = new Replica(new ReplicaId("r2"), "127.0.0.74", 25_873);
    Transport tcp = new TcpTransport();
    try (Transport.Endpoint _ = tcp.open(here.id(), List.of(here, there), new InvariantChecker())) {
      try (Transport.Endpoint caller =
          tcp.open(there.id(), List.of(here, there), new InvariantChecker())) {
        assertThat(caller.request(here.id(), "echo", new byte[1], TIMEOUT)).succeedsWithin(TIMEOUT);
      }
      assertThat(ended).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void shouldNotTakeAProcessForEndedWhoseNameCannotBeResolvedNow() {
    Replica there = new Replica(new ReplicaId("r2"), "r2.invalid", 5679);
    TcpPeer peer = peer(there, () -> ended.complete(null));
    peer.onInboundClosed();
    assertThat(peer.request("echo", new byte[1], Duration.ofHours(1))).failsWithin(TIMEOUT);
    peer.close();
    assertThat(loop.submit(ended::isDone)).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  /** As a proxy does before a process that is gone, and a replica that is not the one called. */
  @Test
  void shouldCallMoreAndMoreSeldomWhereItIsHungUpOn() throws IOException, InterruptedException {
    try (ServerSocketChannel other = ServerSocketChannel.open()) {
      other.bind(new InetSocketAddress("127.0.0.75", 0));
      Replica there = new Replica(new ReplicaId("r2"), "127.0.0.75", other.socket().getLocalPort());
      TcpPeer peer = peer(there, () -> {});
      peer.request("echo", new byte[1], TIMEOUT);
      other.accept().close();
      other.configureBlocking(false);
      int calls = 0;
      for (long begin = System.nanoTime(); System.nanoTime() - begin < 500_000_000; ) {
        SocketChannel call = other.accept();
        if (call != null) {
          call.close();
          calls++;
        }
        Thread.sleep(1);
      }
      peer.close();
      assertThat(calls).isBetween(1, 10);
    }
  }

  private TcpPeer peer(Replica remote, Runnable whenEnded) {
    return new TcpPeer(
        new ReplicaId("r1"),
        remote,
        replica -> new InetSocketAddress(replica.host(), replica.port()),
        PeerTls.plaintext(),
        loop,
        whenEnded);
  }

  private final class InvariantChecker implements Transport.Receiver {
    @Override
    public CompletableFuture<byte[]> receive(ReplicaId from, String subject, byte[] payload) {
      return CompletableFuture.completedFuture(payload);
    }

    @Override
    public void processEnded(ReplicaId replica) {
      ended.complete(null);
    }
  }

  /** On the caller's own event loop, so that it learns of its connection only after the end. */
  private void endWhenCalled(ServerSocketChannel other, Selector calls) {
    try {
      if (calls.selectNow() == 0) {
        loop.execute(() -> endWhenCalled(other, calls));
        return;
      }
      other.close();
      calls.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
