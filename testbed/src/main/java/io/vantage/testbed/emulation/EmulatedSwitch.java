package io.vantage.testbed.emulation;

import com.google.common.collect.Lists;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.vantage.concurrent.Backoff;
import io.vantage.datapath.ControllerRoles;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Continuations;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.Events;
import io.vantage.openflow.protocol.MalformedMessageException;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.openflow.protocol.UnsupportedFeatureException;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Emulates an OpenFlow 1.3 switch, which connects to its controllers over TCP. All state is
 * confined to one event loop.
 */
final class EmulatedSwitch implements Datapath.Outlet {
  private static final Logger LOG = LoggerFactory.getLogger(EmulatedSwitch.class);
  private static final OpenFlowVersion VERSION = OpenFlowVersion.OF_1_3;
  private static final long EXPIRY_PERIOD_MILLIS = 250;

  final EventLoop loop;
  final Datapath datapath;
  private final DatapathId dpid;
  private final Duration idleTimeout;

  /** The controllers that have sent a hello on their current connection. */
  private final ControllerRoles<ControllerSession> controllers = new ControllerRoles<>();

  private final BiConsumer<Integer, Frame> wires;
  private final SwitchDescription description;

  /**
   * Creates a switch that is not connected yet.
   *
   * @param idleTimeout the idle time after which it sends an echo request, and later reconnects
   * @param loop the event loop that owns the switch and all its connections
   * @param wires receives the frames that leave a port, on the event loop
   */
  public EmulatedSwitch(
      DatapathId dpid,
      String name,
      Duration idleTimeout,
      List<Port> ports,
      EventLoop loop,
      BiConsumer<Integer, Frame> wires) {
    this.dpid = dpid;
    this.idleTimeout = idleTimeout;
    this.loop = loop;
    this.wires = wires;
    this.datapath = new Datapath(dpid, ports, System::nanoTime, this);
    this.description =
        new SwitchDescription(
            "Vantage", "Emulated switch", "testbed", Long.toString(dpid.value()), name);
    loop.scheduleWithFixedDelay(
        datapath::expire, EXPIRY_PERIOD_MILLIS, EXPIRY_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  // ---- output of the datapath, on the event loop

  @Override
  public void transmit(int port, Frame frame) {
    wires.accept(port, frame);
  }

  @Override
  public void packetIn(PacketIn packet) {
    controllers.listening().stream()
        .filter(ControllerSession::isWritable)
        .forEach(session -> session.send(out -> Events.write(VERSION, packet, out)));
  }

  @Override
  public void flowRemoved(FlowRemoved removed) {
    controllers
        .listening()
        .forEach(session -> session.send(out -> Events.write(VERSION, removed, out)));
  }

  // ---- thread-safe methods

  /** Connects to the controllers, and reconnects whenever necessary until the loop shuts down. */
  public void connect(List<InetSocketAddress> addresses) {
    loop.execute(() -> addresses.forEach(address -> new ControllerSession(address).open()));
  }

  /** Brings a port up or down, and notifies the controllers. */
  void setPortState(int port, boolean up) {
    loop.execute(() -> {
      Port changedPort = datapath.setPortState(port, up);
      controllers
          .listening()
          .forEach(session -> session.send(out -> Setup.writeChanged(VERSION, changedPort, out)));
    });
  }

  private static List<EntryCounters> withoutCounters(Map<Integer, ?> byId) {
    return byId.keySet().stream().map(EntryCounters::unsupported).toList();
  }

  /** Returns the parts of the reply to a multipart request. It runs on the event loop. */
  private List<ByteBuf> answer(ByteBuf request, ByteBufAllocator alloc) {
    return switch (MultipartType.of(request)) {
      case 0 -> MultipartType.DESCRIPTION.reply(request, List.of(description), alloc);
      case 1 ->
          MultipartType.FLOWS.reply(
              request,
              datapath.flowStatistics().stream()
                  .filter(flow -> MultipartType.asksFor(request, flow.rule()))
                  .toList(),
              alloc);
      case 3 -> MultipartType.TABLES.reply(request, datapath.tableStatistics(), alloc);
      case 4 -> MultipartType.PORT_COUNTERS.reply(request, datapath.portStatistics(), alloc);
      case 6 -> MultipartType.GROUPS.reply(request, withoutCounters(datapath.groups()), alloc);
      case 9 -> MultipartType.METERS.reply(request, withoutCounters(datapath.meters()), alloc);
      case 13 ->
          MultipartType.PORTS.reply(
              request, Lists.transform(datapath.ports(), Setup.PortStatus::new), alloc);
      default -> throw new SwitchRefusedException(Errors.named("OFPBRC_BAD_TYPE"));
    };
  }

  /**
   * Connects the switch to one controller, and reconnects with exponential back-off. It answers
   * requests in order, and sends echo requests when the connection is idle. It runs on the event
   * loop.
   */
  @ChannelHandler.Sharable // reused for each new connection
  private final class ControllerSession extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final Duration FIRST_WAIT = Duration.ofMillis(100);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);
    private static final WriteBufferWaterMark WATER_MARK =
        new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final Bootstrap connector;
    private final Backoff backoff = new Backoff(FIRST_WAIT, LONGEST_WAIT);
    private Channel channel;

    ControllerSession(InetSocketAddress controller) {
      this.connector =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
              .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
              .remoteAddress(controller)
              .handler(new Pipeline());
    }

    private final class Pipeline extends ChannelInitializer<Channel> {
      @Override
      protected void initChannel(Channel open) {
        long idleMillis = idleTimeout.toMillis();
        open.pipeline()
            .addLast(new FlushConsolidationHandler())
            .addLast(new IdleStateHandler(idleMillis, 0, 0, TimeUnit.MILLISECONDS))
            // The length is in bytes 2 and 3, and covers the whole message.
            .addLast(new LengthFieldBasedFrameDecoder(0xffff, 2, 2, -4, 0))
            .addLast(ControllerSession.this);
      }
    }

    // ---- the connection

    void open() {
      // A loop that is shutting down would not close a channel that is opened now.
      if (!loop.isShuttingDown()) {
        channel = connector.connect().channel();
        // Netty also closes a channel that could not connect.
        channel.closeFuture().addListener(lost -> retry());
      }
    }

    private void retry() {
      // Jitter prevents many switches from reconnecting at the same time.
      long half = backoff.next().toMillis() / 2;
      long wait = half + ThreadLocalRandom.current().nextLong(half + 1);
      loop.schedule(this::open, wait, TimeUnit.MILLISECONDS);
    }

    /** Returns whether the controller reads fast enough for the channel to accept more data. */
    boolean isWritable() {
      return channel.isWritable();
    }

    void send(Consumer<ByteBuf> message) {
      ByteBuf out = channel.alloc().buffer();
      message.accept(out);
      send(out);
    }

    private void send(ByteBuf message) {
      channel.writeAndFlush(message, channel.voidPromise());
    }

    private void sendHeader(int type) {
      send(out -> MessageType.write(VERSION, type, 0, out));
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
      sendHeader(MessageType.HELLO);
    }

    @Override
    public void channelInactive(ChannelHandlerContext inactive) {
      controllers.remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
      LOG.debug("Switch {}: a connection failed", dpid, cause);
      failed.close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext idle, Object event) {
      if (event == IdleStateEvent.FIRST_READER_IDLE_STATE_EVENT) {
        sendHeader(MessageType.ECHO_REQUEST);
      } else {
        idle.close();
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext changed) {
      // Stop reading requests from a controller that does not read the replies.
      changed.channel().config().setAutoRead(isWritable());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext read, ByteBuf message) {
      try {
        handle(message);
      } catch (SwitchRefusedException refused) {
        refuse(refused.error(), message);
      } catch (UnsupportedFeatureException e) {
        refuse(Errors.named("OFPBRC_BAD_TYPE"), message);
      } catch (MalformedMessageException | IndexOutOfBoundsException | IllegalArgumentException e) {
        refuse(Errors.named("OFPBRC_BAD_LEN"), message);
      }
    }

    private void refuse(SwitchError error, ByteBuf message) {
      LOG.debug("Switch {} refuses message {}: {}", dpid, MessageType.of(message), error);
      send(out -> Errors.write(error, message, out));
    }

    private void handle(ByteBuf message) {
      int xid = MessageType.xid(message);
      switch (MessageType.of(message)) {
        case MessageType.HELLO -> {
          backoff.reset();
          controllers.add(this);
        }
        case MessageType.ECHO_REQUEST, MessageType.BARRIER_REQUEST ->
            // The reply is a copy of the request, with the next message type.
            send(
                message
                    .copy()
                    .setByte(MessageType.TYPE_INDEX, message.getByte(MessageType.TYPE_INDEX) + 1));
        case MessageType.FEATURES_REQUEST -> {
          Setup.Features features = new Setup.Features(dpid, Datapath.TABLES, 0, List.of());
          send(out -> Setup.write(VERSION, features, xid, out));
        }
        case MessageType.MULTIPART_REQUEST -> answer(message, channel.alloc()).forEach(this::send);
        case MessageType.ROLE_REQUEST -> {
          RoleReply reply = controllers.change(this, Setup.role(message));
          send(out -> Setup.write(VERSION, MessageType.ROLE_REPLY, reply, xid, out));
        }
        case MessageType.ERROR,
            MessageType.ECHO_REPLY,
            MessageType.SET_CONFIG,
            MessageType.SET_ASYNC -> {
          // The switch always sends whole packets, and for all reasons.
        }
        default -> {
          // Like Open vSwitch, the switch lets a former master resume a packet.
          if (controllers.isSlave(this) && !Continuations.isResume(message)) {
            throw new SwitchRefusedException(Errors.named("OFPBRC_IS_SLAVE"));
          }
          SwitchMessage command = Commands.read(message, dpid);
          if (command instanceof SwitchMessage.PortMod mod) {
            setPortState(mod.port(), mod.enabled());
          } else {
            datapath.execute(command);
          }
        }
      }
    }
  }
}
