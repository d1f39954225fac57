package io.vantage.cluster.transport;

import com.google.common.net.InetAddresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.PeerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@link Transport} over TCP. Each replica opens two connections to every other replica
 * for its own requests, one for Raft and one for everything else. Each kind has its own thread too,
 * so that forwarded packets or a slow handler cannot delay a heartbeat and cause an election. The
 * first frame names both ends, and {@link PeerTls} verifies these names. The client's address is
 * never looked up in DNS, because that would block the event loop.
 */
public final class TcpTransport implements Transport {

  private static final long CLOSE_SECONDS = 2;

  /** Listening takes milliseconds, but an overloaded machine may hold it up for many seconds. */
  private static final long LISTEN_SECONDS = 60;

  private final PeerTls tls;

  public TcpTransport(PeerTls tls) {
    this.tls = tls;
  }

  /** Creates a transport without TLS, for tests and benchmarks. */
  public TcpTransport() {
    this(PeerTls.plaintext());
  }

  @Override
  public Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver) {
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            2, new DefaultThreadFactory("replica-net-" + local, true), NioIoHandler.newFactory());
    TcpEndpoint endpoint = new TcpEndpoint(local, members, receiver, loops);
    try {
      endpoint.listen(
          members.stream().filter(member -> member.id().equals(local)).findFirst().orElseThrow());
      return endpoint;
    } catch (RuntimeException e) {
      endpoint.close();
      throw e;
    }
  }

  /**
   * Returns the address to listen on, given the replica's own address. On Debian, a machine's host
   * name resolves to a loopback address, which other machines cannot reach. In that case this
   * returns the wildcard address.
   */
  public static InetSocketAddress reachable(InetSocketAddress own) {
    String host = own.getHostString();
    boolean isLocal = host.toLowerCase(Locale.ROOT).contains("localhost");
    return !isLocal && !InetAddresses.isInetAddress(host) && own.getAddress().isLoopbackAddress()
        ? new InetSocketAddress(own.getPort())
        : own;
  }

  /** The outgoing connections to one replica. */
  private record Connections(TcpPeer raft, TcpPeer user) {
    void close() {
      raft.close();
      user.close();
    }
  }

  private final class TcpEndpoint implements Endpoint, Receiver {
    private final ReplicaId local;
    private final Receiver receiver;
    private final EventLoopGroup loops;

    /**
     * Runs Raft's requests in both directions. It also reads the other incoming requests, but does
     * not handle them.
     */
    private final EventLoop raftLoop;

    private final EventLoop userLoop;
    private final Map<ReplicaId, Connections> peers = new ConcurrentHashMap<>();
    private final ChannelGroup openChannels =
        new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    TcpEndpoint(ReplicaId local, List<Replica> members, Receiver receiver, EventLoopGroup loops) {
      this.local = local;
      this.receiver = receiver;
      this.loops = loops;
      this.raftLoop = loops.next();
      this.userLoop = loops.next();
      update(members);
    }

    @Override
    public synchronized void update(List<Replica> members) {
      if (loops.isShuttingDown()) {
        return;
      }
      for (Connections peer : peers.values()) {
        if (!members.contains(peer.raft.remote)) {
          peers.remove(peer.raft.remote.id()).close();
        }
      }
      members.forEach(member ->
          peers.computeIfAbsent(
              member.id(),
              id ->
                  new Connections(
                      peer(member, raftLoop, () -> receiver.processEnded(id)),
                      peer(member, userLoop, () -> {}))));
    }

    private TcpPeer peer(Replica member, EventLoop loop, Runnable onProcessEnded) {
      return new TcpPeer(
          local,
          member,
          replica -> new InetSocketAddress(replica.host(), replica.port()),
          tls,
          loop,
          onProcessEnded);
    }

    private void onInboundClosed(ReplicaId caller) {
      Optional.ofNullable(peers.get(caller)).ifPresent(peer -> peer.raft.onInboundClosed());
    }

    /**
     * Handles a request on the loop for its kind. {@link PeerServer} limits the number of
     * unanswered ones.
     */
    @Override
    public CompletableFuture<byte[]> receive(ReplicaId from, String subject, byte[] payload) {
      return subject.startsWith(USER_PREFIX)
          ? CompletableFuture.completedFuture(payload)
              .thenComposeAsync(same -> receiver.receive(from, subject, same), userLoop)
          : receiver.receive(from, subject, payload);
    }

    @Override
    public void incompatible(ReplicaId replica, String problem) {
      receiver.incompatible(replica, problem);
    }

    void listen(Replica self) {
      PeerServer port = new PeerServer(local, tls, this, this::onInboundClosed);
      ServerBootstrap server =
          new ServerBootstrap()
              .group(raftLoop)
              .channel(NioServerSocketChannel.class)
              .option(ChannelOption.SO_REUSEADDR, true)
              .childOption(ChannelOption.TCP_NODELAY, true)
              // Without this, connections from machines that lost power stay open forever.
              .childOption(ChannelOption.SO_KEEPALIVE, true)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      openChannels.add(channel);
                      channel.pipeline().addLast(port);
                    }
                  });
      InetSocketAddress own = new InetSocketAddress(self.host(), self.port());
      if (own.isUnresolved()) {
        throw new UncheckedIOException(
            new UnknownHostException(
                "replica %s cannot listen: unknown host %s".formatted(local, self.host())));
      }
      var bound = server.bind(reachable(own));
      if (!bound.awaitUninterruptibly(LISTEN_SECONDS, TimeUnit.SECONDS) || !bound.isSuccess()) {
        String reason =
            bound.cause() == null ? "no answer from the system" : bound.cause().getMessage();
        throw new UncheckedIOException(
            new IOException(
                "replica %s cannot listen on %s:%d: %s"
                    .formatted(local, self.host(), self.port(), reason),
                bound.cause()));
      }
      openChannels.add(bound.channel());
    }

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration timeout) {
      Connections peer = peers.get(to);
      if (peer == null) {
        return CompletableFuture.failedFuture(
            new IllegalArgumentException(to + " is not in the cluster"));
      }
      return (subject.startsWith(USER_PREFIX) ? peer.user : peer.raft)
          .request(subject, payload, timeout);
    }

    @Override
    public void send(ReplicaId to, String subject, byte[] payload) {
      Optional.ofNullable(peers.get(to)).ifPresent(peer -> peer.raft.send(subject, payload));
    }

    @Override
    public ScheduledExecutorService thread() {
      return raftLoop;
    }

    @Override
    public void close() {
      peers.values().forEach(Connections::close);
      openChannels.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
      loops
          .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
          .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
