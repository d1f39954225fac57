package io.vantage.testbed.wan;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays TCP connections with the delays of a {@link Wan}. The relay accepts connections for a
 * target only while that target is listening itself, so that connections to a stopped replica are
 * refused, as on a real network.
 */
public final class TcpRelay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TcpRelay.class);
  private static final int THREADS = 2;
  private static final int CONNECT_MILLIS = 2000;
  private static final long PROBE_MILLIS = 100;
  private static final long RETRY_MILLIS = 1000;
  private static final int BACKLOG = 128;

  private final Wan wan;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          THREADS, new DefaultThreadFactory("wan", true), EpollIoHandler.newFactory());
  private final Set<DelayLine> lines = ConcurrentHashMap.newKeySet();
  private final Map<InetSocketAddress, Target> targets = new LinkedHashMap<>();

  /**
   * A route through the network.
   *
   * @param from the endpoint that connects
   * @param to the endpoint that accepts the connection
   */
  public record Route(int from, int to, InetSocketAddress listen, InetSocketAddress target) {}

  /**
   * Opens the routes.
   *
   * @throws UncheckedIOException if it cannot listen on an address
   */
  public TcpRelay(Wan wan, List<Route> routes) {
    this.wan = wan;
    for (Route route : routes) {
      targets
          .computeIfAbsent(route.target, address -> new Target(address, loops.next()))
          .routes
          .add(route);
    }
    try {
      for (Target target : targets.values()) {
        target.routes.forEach(TcpRelay::requireFree);
        target.loop.execute(target::probe);
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    wan.listen(() -> lines.forEach(DelayLine::wake));
  }

  /**
   * Fails at once if an address is in use. Later, such an error could only be logged, because the
   * relay binds its addresses in the background.
   */
  private static void requireFree(Route route) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(route.listen);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the WAN emulator cannot listen on %s:%d: %s"
              .formatted(route.listen.getHostString(), route.listen.getPort(), e.getMessage()),
          e);
    }
  }

  private ChannelFuture bind(Route route) {
    return new ServerBootstrap()
        .group(loops)
        .channel(EpollServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.AUTO_READ, false)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel client) {
                accept(route, client);
              }
            })
        .bind(route.listen);
  }

  /**
   * Returns a bootstrap for connections that do not read until their {@link DelayLine} is opened.
   */
  private static Bootstrap connector(EventLoop loop) {
    return new Bootstrap()
        .group(loop)
        .channel(EpollSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(new ChannelInboundHandlerAdapter());
  }

  /** Connects an accepted channel to its target, on the same event loop. */
  private void accept(Route route, Channel client) {
    connector(client.eventLoop())
        .connect(route.target)
        .addListener((ChannelFuture done) -> {
          if (done.isSuccess()) {
            join(route, client, done.channel());
          } else {
            client.config().setOption(ChannelOption.SO_LINGER, 0);
            client.close();
            targets.get(route.target).check();
          }
        });
  }

  private void join(Route route, Channel client, Channel server) {
    DelayLine forward = new DelayLine(client, server, () -> wan.conditions(route.from, route.to));
    DelayLine backward = new DelayLine(server, client, () -> wan.conditions(route.to, route.from));
    forward.opposite = backward;
    backward.opposite = forward;
    for (DelayLine line : List.of(forward, backward)) {
      lines.add(line);
      line.from.pipeline().addLast(line);
    }
    // Keep both delay lines until both channels are closed, because either may still hold data.
    client
        .closeFuture()
        .addListener(first ->
            server.closeFuture().addListener(last -> lines.removeAll(List.of(forward, backward))));
    server.closeFuture().addListener(closed -> targets.get(route.target).check());
    forward.open();
    backward.open();
  }

  /** The target address of one or more routes. Its state is confined to its event loop. */
  private final class Target {
    private final InetSocketAddress address;
    private final EventLoop loop;
    private final List<Route> routes = new ArrayList<>();
    private final List<Channel> listening = new ArrayList<>();
    private boolean probing;
    private boolean isTargetListening;

    Target(InetSocketAddress address, EventLoop loop) {
      this.address = address;
      this.loop = loop;
    }

    /**
     * Checks whether the target still listens, after a connection was closed or refused. Any thread
     * may call this.
     */
    void check() {
      if (!loop.isShuttingDown()) {
        loop.execute(this::probe);
      }
    }

    void probe() {
      if (probing) {
        return;
      }
      probing = true;
      connector(loop).connect(address).addListener((ChannelFuture done) -> probed(done));
    }

    private void probed(ChannelFuture done) {
      probing = false;
      done.channel().close();
      if (loop.isShuttingDown()) {
        return;
      }
      if (done.isSuccess() && !isTargetListening) {
        isTargetListening = true;
        routes.forEach(this::open);
      } else if (!done.isSuccess()) {
        isTargetListening = false;
        listening.forEach(Channel::close);
        listening.clear();
        loop.schedule(this::probe, PROBE_MILLIS, TimeUnit.MILLISECONDS);
      }
    }

    private void open(Route route) {
      if (isTargetListening) {
        bind(route).addListener((ChannelFuture bound) -> loop.execute(() -> opened(route, bound)));
      }
    }

    private void opened(Route route, ChannelFuture bound) {
      if (bound.isSuccess() && isTargetListening) {
        listening.add(bound.channel());
      } else if (bound.isSuccess()) {
        bound.channel().close();
      } else {
        LOG.warn("cannot listen on {}: {}", route.listen, bound.cause().getMessage());
        loop.schedule(() -> open(route), RETRY_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }
}
