package io.vantage.openflow.connection;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.Hello;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.openflow.reachability.SwitchFingerprint;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/**
 * Performs the OpenFlow handshake, from HELLO until the switch and its ports are known.
 *
 * <pre>{@code
 * switch                           replica
 *   |<------------ HELLO ------------>|  version
 *   |<-- FEATURES_REQUEST, _REPLY --->|  datapath ID, tables; ports in OpenFlow 1.0
 *   |<--------- SET_CONFIG -----------|  whole packets to the controller
 *   |<---------- SET_ASYNC -----------|  expired TTLs to the controller
 *   |<------ MULTIPART, DESC -------->|  description
 *   |<---- MULTIPART, PORT_DESC ----->|  ports in OpenFlow 1.3
 * }</pre>
 *
 * <p>Until the handshake is complete, the {@link Connection} receives only echo requests, and the
 * replies to this replica's requests. Packet-ins and port changes that arrive earlier are buffered.
 *
 * <p>A peer is disconnected if it does not send its datapath ID in time, or if it does not list its
 * ports after two requests. The description is optional.
 */
final class Handshake extends SimpleChannelInboundHandler<ByteBuf> {
  private static final int MAX_EARLY_PACKETS = 1024;
  private static final int MAX_EARLY_BYTES = 256 * 1024;

  /** The estimated memory that one port takes. */
  private static final int PORT_BYTES = 256;

  /** The timeout for the port list, as a multiple of the handshake timeout. */
  private static final double PORTS_TIMEOUT_FACTOR = 4;

  /**
   * The timeout for the description, as a multiple of the handshake timeout. It is short, because a
   * switch that sends no description has to wait this long.
   */
  private static final double DESCRIPTION_TIMEOUT_FACTOR = 0.4;

  /**
   * How long this replica holds back its own hello. It waits for the switch's hello, because it
   * offers OpenFlow 1.4 only to a switch that lacks 1.3.
   */
  private static final Duration HELLO_DELAY = Duration.ofMillis(500);

  private final Connection connection;

  /** Whether the switch has just connected. It is false when a relay starts or ends. */
  private final boolean isNew;

  private final MemoryLimit.Allocation memoryUse;
  private final Map<Integer, Port> ports = new LinkedHashMap<>();

  /** The latest port-status message for each port that arrived during the handshake. */
  private final Map<Integer, Setup.PortStatus> portChanges = new LinkedHashMap<>();

  private final Queue<ByteBuf> earlyPackets = new ArrayDeque<>();
  private int earlyBytes;
  private boolean hasSentHello;
  private Optional<OpenFlowVersion> version;
  private Optional<DatapathId> dpid = Optional.empty();

  /**
   * Creates the handshake of a connection.
   *
   * @param negotiatedVersion the version, if it has already been negotiated
   */
  Handshake(Connection connection, Optional<OpenFlowVersion> negotiatedVersion) {
    this.connection = connection;
    this.version = negotiatedVersion;
    this.isNew = negotiatedVersion.isEmpty();
    this.memoryUse = connection.newAllocation("has not completed its handshake");
  }

  @Override
  public void channelActive(ChannelHandlerContext context) throws Exception {
    if (version.isPresent()) {
      negotiated(version.get());
    } else {
      // With TLS, the switch cannot send its hello before that handshake is over.
      SslHandler tls = context.pipeline().get(SslHandler.class);
      Future<?> isOpen = tls == null ? context.newSucceededFuture() : tls.handshakeFuture();
      isOpen.addListener(open -> {
        var _ =
            new Deadline(context.executor(), HELLO_DELAY, () -> sendHello(OpenFlowVersion.OF_1_3));
      });
    }
    super.channelActive(context);
  }

  private void sendHello(OpenFlowVersion chosen) {
    if (!hasSentHello) {
      hasSentHello = true;
      connection.transactions.send((xid, out) -> Hello.write(chosen, 0, out));
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connection.server.handshakes.addAndGet(isNew ? 1 : 0);
    Duration timeout = connection.server.settings.timeouts().handshake();
    var _ = new Deadline(context.executor(), timeout, () -> checkTimeout(timeout.toMillis()));
  }

  private void checkTimeout(long timeoutMillis) {
    if (dpid.isEmpty() && connection.channel.isActive()) {
      connection.reject("did not complete the handshake within " + timeoutMillis + " ms");
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
    int type = MessageType.of(message);
    if (version.isEmpty() && type != MessageType.HELLO) {
      sendHello(OpenFlowVersion.OF_1_3);
    }
    if (type == MessageType.ECHO_REQUEST || (version.isPresent() && MessageType.isAnswer(type))) {
      context.fireChannelRead(message.retain());
      return;
    }
    try {
      read(message, type);
    } catch (RuntimeException e) {
      connection.warnMalformed(message, e);
    }
  }

  private void read(ByteBuf message, int type) {
    if (version.isEmpty()) {
      negotiate(message, type);
    } else if (type == MessageType.PORT_STATUS) {
      if (dpid.isPresent()) {
        Setup.PortStatus status = Setup.portStatus(message, dpid.get());
        int number = status.port().number();
        if (portChanges.size() < SwitchChannel.MAX_PORTS || portChanges.containsKey(number)) {
          portChanges.put(number, status);
        }
      }
    } else if (type == MessageType.PACKET_IN
        && earlyPackets.size() < MAX_EARLY_PACKETS
        && earlyBytes < MAX_EARLY_BYTES) {
      // Copy the message, because it would keep the whole read buffer in memory.
      earlyPackets.add(message.copy());
      earlyBytes += message.readableBytes();
    }
    updateMemoryUse();
  }

  private void updateMemoryUse() {
    memoryUse.setBytes(earlyBytes + (long) PORT_BYTES * (ports.size() + portChanges.size()));
  }

  private void negotiate(ByteBuf message, int type) {
    if (type == MessageType.ERROR) {
      SwitchError error = Errors.read(message, OpenFlowVersion.OF_1_3);
      if (error.kind() == SwitchError.Kind.HELLO_FAILED) {
        connection.reject("refused the handshake: " + error.text());
      } else {
        connection.warn("{} sent an error before its hello: {}", error.text());
      }
    } else if (type == MessageType.HELLO) {
      OpenFlowVersion preferred = connection.server.listener.preferredVersion();
      version =
          !hasSentHello && Hello.offers(message, preferred)
              ? Optional.of(preferred)
              : Hello.negotiate(message);
      if (hasSentHello && version.equals(Optional.of(OpenFlowVersion.OF_1_4))) {
        connection.reject("sent its hello too late for OpenFlow 1.4");
        return;
      }
      sendHello(version.orElse(OpenFlowVersion.OF_1_3));
      version.ifPresentOrElse(this::negotiated, () -> refuse(message));
    }
  }

  private void refuse(ByteBuf hello) {
    connection.transactions.send(
        (xid, out) -> Errors.write(Errors.named("OFPHFC_INCOMPATIBLE"), hello, out));
    String problem =
        "speaks only OpenFlow "
            + Hello.offered(hello)
            + ", but Vantage needs 1.0, 1.3 or 1.4. For Open vSwitch, run: ovs-vsctl set bridge BRIDGE protocols=OpenFlow13";
    connection.warn("closing {}: it {}", problem);
    connection.server.versionAlarms.put(
        "a switch at "
            + connection.origin().map(InetAddress::getHostAddress).orElse("an unknown address")
            + " "
            + problem,
        true);
    connection
        .channel
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(ChannelFutureListener.CLOSE);
  }

  private void negotiated(OpenFlowVersion negotiatedVersion) {
    connection.negotiated(negotiatedVersion);
    connection
        .transactions
        .request(
            MessageType.FEATURES_REPLY,
            connection.header(MessageType.FEATURES_REQUEST),
            Setup::features)
        .thenCompose(this::describe)
        .whenComplete((done, failure) -> {
          if (failure != null && !(failure.getCause() instanceof SwitchGoneException)) {
            connection.reject("failed the handshake: " + failure.getMessage());
          }
        });
  }

  private CompletableFuture<Void> describe(Setup.Features features) {
    dpid = Optional.of(features.dpid());
    connection.channel.attr(Captures.DPID).set(features.dpid());
    if (features.auxiliary() != 0) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("auxiliary connections are not supported"));
    }
    connection.transactions.send(
        (xid, out) -> Setup.writeSetConfig(connection.version(), xid, out));
    if (connection.version() != OpenFlowVersion.OF_1_0) {
      connection.transactions.send(
          (xid, out) -> Setup.writeSetAsync(connection.version(), xid, out));
    }
    CompletableFuture<List<SwitchDescription>> descriptions =
        requestWithRetry(MultipartType.DESCRIPTION, DESCRIPTION_TIMEOUT_FACTOR)
            .exceptionally(this::withoutDescription);
    return descriptions
        .thenCompose(known -> requestWithRetry(MultipartType.PORTS, PORTS_TIMEOUT_FACTOR))
        .thenAccept(found -> {
          features.ports().forEach(this::addPort); // in OpenFlow 1.0
          SwitchDescription description =
              Iterables.getFirst(descriptions.join(), SwitchDescription.UNKNOWN);
          connection.incoming.reportsLiveness = reportsLiveness(description);
          connection.incoming.hasPacketInFormats = description.namesOpenVSwitch();
          found.forEach(this::apply);
          complete(
              features,
              withBridgeName(
                  description,
                  Iterables.concat(
                      features.ports(), Lists.transform(found, Setup.PortStatus::port))));
        });
  }

  /** Open vSwitch has set the flag OFPPS_LIVE since version 2.8. */
  private static boolean reportsLiveness(SwitchDescription description) {
    return description.namesOpenVSwitch()
        && description.software().matches("(2\\.([89]|\\d\\d)|[3-9])\\..*");
  }

  /**
   * By default, Open vSwitch describes a datapath as "None", but names its local port after the
   * bridge.
   */
  private static SwitchDescription withBridgeName(SwitchDescription given, Iterable<Port> ports) {
    for (Port port : ports) {
      if (port.number() == PortNumbers.LOCAL && given.datapath().equals("None")) {
        return new SwitchDescription(
            given.manufacturer(),
            given.hardware(),
            given.software(),
            given.serialNumber(),
            port.name());
      }
    }
    return given;
  }

  private List<SwitchDescription> withoutDescription(Throwable failure) {
    if (!(Throwables.getRootCause(failure) instanceof TimeoutException)) {
      throw new CompletionException(Throwables.getRootCause(failure));
    }
    connection.warn("{} did not send its description");
    return List.of();
  }

  /**
   * Sends a multipart request, and repeats it once if the reply is late. The first reply is used.
   *
   * @param timeoutFactor the timeout of each request, as a multiple of the handshake timeout
   * @return an empty list if the switch refuses the request or its reply is unreadable. The future
   *     fails with a {@link TimeoutException} if there is no reply.
   */
  private <T> CompletableFuture<List<T>> requestWithRetry(
      MultipartType<T> type, double timeoutFactor) {
    CompletableFuture<List<T>> result = new CompletableFuture<>();
    long millis =
        (long) (timeoutFactor * connection.server.settings.timeouts().handshake().toMillis());
    Runnable giveUp =
        () ->
            result.completeExceptionally(
                new TimeoutException("no reply to multipart request " + type.number()));
    List<Deadline> timers =
        List.of(
            new Deadline(
                connection.eventLoop(), Duration.ofMillis(millis), () -> sendRequest(type, result)),
            new Deadline(connection.eventLoop(), Duration.ofMillis(2 * millis), giveUp));
    sendRequest(type, result);
    return result.whenComplete((items, failure) -> timers.forEach(Deadline::cancel));
  }

  private <T> void sendRequest(MultipartType<T> type, CompletableFuture<List<T>> result) {
    connection
        .statistics(type, dpid.orElseThrow())
        .whenComplete((items, failure) -> {
          Throwable cause = failure == null ? null : Throwables.getRootCause(failure);
          if (cause == null) {
            result.complete(items);
          } else if (cause instanceof SwitchGoneException) {
            result.completeExceptionally(cause);
          } else if (!(cause instanceof TimeoutException)) {
            connection.warn(
                "{} sent no valid multipart reply of type {}: {}", type.number(), cause.toString());
            result.complete(List.of());
          }
        });
  }

  private void apply(Setup.PortStatus status) {
    int number = status.port().number();
    if (status.removed() || !IncomingMessages.isInUse(status.port())) {
      ports.remove(number);
    } else {
      addPort(connection.incoming.portOf(status));
    }
  }

  private void addPort(Port port) {
    boolean hasRoom = ports.size() < SwitchChannel.MAX_PORTS || ports.containsKey(port.number());
    if (hasRoom && IncomingMessages.isInUse(port)) {
      ports.put(port.number(), port);
    }
  }

  private void complete(Setup.Features features, SwitchDescription description) {
    updateMemoryUse();
    connection.setIdentity(features.dpid(), SwitchFingerprint.of(description, ports.values()));
    connection.server.switches.claim(connection, () -> activate(features.tables(), description));
  }

  private void activate(int tables, SwitchDescription description) {
    connection.channel.pipeline().remove(this);
    portChanges.values().forEach(this::apply);
    connection.announce(description, tables, List.copyOf(ports.values()));
    for (ByteBuf message = earlyPackets.poll(); message != null; message = earlyPackets.poll()) {
      connection.incoming.read(message);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    connection.server.handshakes.addAndGet(isNew ? -1 : 0);
    memoryUse.setBytes(0);
    if (!context.channel().isActive()) {
      earlyPackets.forEach(ByteBuf::release);
      earlyPackets.clear();
    }
  }
}
