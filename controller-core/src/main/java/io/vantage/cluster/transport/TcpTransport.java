package io.vantage.cluster.transport;

import com.google.common.net.InetAddresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport over TCP. Each replica opens one connection to every other replica for its requests.
 * The first frame names both ends and identifies the peer; its address is never looked up in DNS,
 * which would block the event loop.
 */
public final class TcpTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
  private static final int THREADS = 2;
  private static final long HELLO_SECONDS = 5;
  private static final long CLOSE_SECONDS = 2;

  @Override
  public Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver) {
    EventLoopGroup loops =
        new NioEventLoopGroup(THREADS, new DefaultThreadFactory("replica-net-" + local, true));
    Node node = new Node(local, members, receiver, loops);
    try {
      node.listen(
          members.stream().filter(member -> member.id().equals(local)).findFirst().orElseThrow());
      return node;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /**
   * Returns where to listen for a replica of this address. On Debian, a machine's own name stands
   * for a loopback address, where other machines cannot connect; then, all addresses are used.
   */
  public static InetSocketAddress reachable(InetSocketAddress own) {
    String host = own.getHostString();
    boolean isLocal = host.toLowerCase(Locale.ROOT).contains("localhost");
    return !isLocal && !InetAddresses.isInetAddress(host) && own.getAddress().isLoopbackAddress()
        ? new InetSocketAddress(own.getPort())
        : own;
  }

  private static final class Node implements Endpoint {
    private final ReplicaId local;
    private final Receiver receiver;
    private final EventLoopGroup loops;
    private final Map<ReplicaId, TcpPeer> peers = new ConcurrentHashMap<>();
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    Node(ReplicaId local, List<Replica> members, Receiver receiver, EventLoopGroup loops) {
      this.local = local;
      this.receiver = receiver;
      this.loops = loops;
      update(members);
    }

    @Override
    public synchronized void update(List<Replica> members) {
      if (loops.isShuttingDown()) {
        return;
      }
      for (TcpPeer peer : peers.values()) {
        if (!members.contains(peer.remote)) {
          peers.remove(peer.remote.id()).close();
        }
      }
      members.forEach(member -> peers.computeIfAbsent(member.id(), id -> peer(member)));
    }

    private TcpPeer peer(Replica member) {
      return new TcpPeer(
          local,
          member,
          replica -> new InetSocketAddress(replica.host(), replica.port()),
          loops.next(),
          () -> receiver.ended(member.id()));
    }

    void listen(Replica self) {
      ServerBootstrap server =
          new ServerBootstrap()
              .group(loops)
              .channel(NioServerSocketChannel.class)
              .option(ChannelOption.SO_REUSEADDR, true)
              .childOption(ChannelOption.TCP_NODELAY, true)
              // Else connections of machines that lost their power stay open forever.
              .childOption(ChannelOption.SO_KEEPALIVE, true)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      open.add(channel);
                      channel.pipeline().addLast(PeerFrame.splitter(), new Inbound());
                    }
                  });
      InetSocketAddress own = new InetSocketAddress(self.host(), self.port());
      if (own.isUnresolved()) {
        throw new UncheckedIOException(
            new UnknownHostException(
                "replica %s cannot listen: unknown host %s".formatted(local, self.host())));
      }
      var bound = server.bind(reachable(own));
      if (!bound.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS) || !bound.isSuccess()) {
        String reason =
            bound.cause() == null ? "no answer from the system" : bound.cause().getMessage();
        throw new UncheckedIOException(
            new IOException(
                "replica %s cannot listen on %s:%d: %s"
                    .formatted(local, self.host(), self.port(), reason),
                bound.cause()));
      }
      open.add(bound.channel());
    }

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration deadline) {
      TcpPeer peer = peers.get(to);
      if (peer == null) {
        return CompletableFuture.failedFuture(
            new IllegalArgumentException(to + " is not a member"));
      }
      return peer.request(subject, payload, deadline);
    }

    @Override
    public void close() {
      peers.values().forEach(TcpPeer::close);
      open.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
      loops
          .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
          .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    /** A connection that another replica has opened. */
    private final class Inbound extends SimpleChannelInboundHandler<ByteBuf> {
      private ReplicaId from;

      @Override
      public void channelActive(ChannelHandlerContext context) {
        context
            .executor()
            .schedule(
                () -> {
                  if (from == null) {
                    context.close();
                  }
                },
                HELLO_SECONDS,
                TimeUnit.SECONDS);
      }

      @Override
      protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        PeerFrame frame = PeerFrame.decode(bytes);
        if (from == null) {
          from = identify(frame);
        } else if (frame instanceof PeerFrame.Request request) {
          receiver
              .receive(from, request.subject(), request.payload())
              .whenComplete((answer, error) -> answer(context, request.id(), answer, error));
        } else {
          throw new IllegalStateException("unexpected " + frame.getClass().getSimpleName());
        }
      }

      @Override
      public void channelInactive(ChannelHandlerContext context) {
        TcpPeer peer = from == null ? null : peers.get(from);
        if (peer != null) {
          peer.callerLeft();
        }
      }

      private ReplicaId identify(PeerFrame frame) {
        if (!(frame instanceof PeerFrame.Hello hello)) {
          throw new IllegalStateException("first frame is no greeting");
        }
        ReplicaId caller = new ReplicaId(hello.from());
        if (!hello.to().equals(local.name())) {
          throw new IllegalStateException(
              hello.from() + " calls " + hello.to() + ", this is " + local);
        }
        return caller;
      }

      private void answer(ChannelHandlerContext context, long id, byte[] answer, Throwable error) {
        PeerFrame frame =
            error == null
                ? new PeerFrame.Answer(id, answer)
                : new PeerFrame.Failure(id, String.valueOf(error.getMessage()));
        context.writeAndFlush(PeerFrame.encode(frame, context.alloc()), context.voidPromise());
      }

      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
          LOG.debug("{}: connection of {} ended: {}", local, from, cause.getMessage());
        } else {
          LOG.warn(
              "{}: refusing a connection from {}: {}",
              local,
              context.channel().remoteAddress(),
              cause.getMessage());
        }
        context.close();
      }
    }
  }
}
