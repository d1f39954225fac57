package io.vantage.openflow.connection;

import com.google.common.collect.ObjectArrays;
import com.google.common.net.InetAddresses;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.Tls;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.openflow.reachability.DuplicateDpids;
import io.vantage.openflow.reachability.SwitchFingerprint;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One OpenFlow connection to this replica. When the {@link Handshake} is complete, the connection
 * serves as the {@link SwitchChannel} of its switch. Sending is thread-safe, and everything else
 * runs on the event loop.
 *
 * <p>As the last handler of the Netty pipeline, it handles failures and disconnection, and leaves
 * the rest to {@link IncomingMessages}.
 */
final class Connection extends ChannelInboundHandlerAdapter implements SwitchChannel {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  final OpenFlowServer server;
  final Channel channel;
  final OutboundQueue queue;
  final Transactions transactions;
  final long openedNanos = System.nanoTime();
  final Liveness liveness;
  final IncomingMessages incoming = new IncomingMessages(this);
  private final CompletableFuture<String> endReason = new CompletableFuture<>();

  /** Completes when the listener has received the last event of this connection. */
  final CompletableFuture<Void> gone = new CompletableFuture<>();

  /** Completes when the listener has set the switch up (see {@link Admission}). */
  final CompletableFuture<Void> setUp = new CompletableFuture<>();

  /** The negotiated version. The initial value is never used. */
  private OpenFlowVersion version = OpenFlowVersion.OF_1_3;

  /** The switch's datapath ID, once the handshake has found it. */
  private Optional<DatapathId> dpid = Optional.empty();

  /** The fingerprint from the handshake, without the parts that have changed since. */
  volatile SwitchFingerprint fingerprint =
      SwitchFingerprint.of(SwitchDescription.UNKNOWN, List.of());

  /** The back-off for other switches with the same datapath ID. Synchronize on it. */
  final Backoff duplicateBackoff = DuplicateDpids.backoff();

  private boolean listenerNotified;
  private boolean askedForBundles;
  private boolean hasBundles;

  Connection(OpenFlowServer server, Channel channel) {
    this.server = server;
    this.channel = channel;
    this.queue =
        new OutboundQueue(channel, server.settings.queueBytes(), newAllocation("does not read"));
    this.transactions =
        new Transactions(channel, queue, server.settings.timeouts().request(), server.memory);
    this.liveness = new Liveness(this, server.settings.timeouts());
  }

  /**
   * Returns a new allocation within the memory limit. If the allocation is evicted, the connection
   * is closed.
   *
   * @param fault what the switch did wrong, for the warning, such as "does not read"
   */
  MemoryLimit.Allocation newAllocation(String fault) {
    return server.memory.newAllocation(() -> reject(fault + ", and memory is low"));
  }

  void negotiated(OpenFlowVersion negotiatedVersion) {
    version = negotiatedVersion;
    channel.pipeline().get(FrameDecoder.class).expect(negotiatedVersion);
  }

  void setIdentity(DatapathId owner, SwitchFingerprint reported) {
    fingerprint = reported;
    dpid = Optional.of(owner);
  }

  void announce(SwitchDescription description, int tables, List<Port> ports) {
    listenerNotified = true;
    LOG.info("{} connected, OpenFlow {}, {} ports", this, version, ports.size());
    notifyListener(listener -> listener.connected(this, description, tables, ports));
    notifyListener(listener -> listener.whenSetUp(this).thenRun(() -> setUp.complete(null)));
  }

  /** Calls the listener. An exception from the listener does not affect the connection. */
  void notifyListener(Consumer<SwitchListener> call) {
    try {
      call.accept(server.listener);
    } catch (RuntimeException e) {
      LOG.error("listener failed on an event of {}", this, e);
    }
  }

  /**
   * Logs a warning about the peer, at a limited rate.
   *
   * @param format a log format whose first placeholder is for the peer
   */
  void warn(String format, Object... arguments) {
    server.warnings.warn(format, ObjectArrays.concat(this, arguments));
  }

  void warnMalformed(ByteBuf malformed, RuntimeException e) {
    warn("{} sent a malformed message of type {}: {}", MessageType.of(malformed), e.toString());
  }

  /**
   * Closes the connection of a misbehaving peer, with a warning.
   *
   * @param reason the rest of a sentence that starts with "the switch"
   */
  void reject(String reason) {
    warn("closing {}: it {}", reason);
    close("the switch " + reason);
  }

  /** Closes the channel, unless it is now relayed to another replica. */
  @Override
  public void close(String reason) {
    if (endReason.complete(reason)) {
      channel.close();
    }
  }

  @Override
  public CompletableFuture<?> refuse(String reason, Duration hold) {
    if (channel.isActive() && channel.pipeline().context(this) != null) {
      channel.pipeline().replace(this, "refused", new RefusedHandler());
      ended(reason);
      channel.config().setAutoRead(true);
      channel.eventLoop().schedule(() -> channel.close(), hold.toMillis(), TimeUnit.MILLISECONDS);
    }
    return closed();
  }

  CompletableFuture<?> closed() {
    CompletableFuture<?> closed = new CompletableFuture<>();
    channel.closeFuture().addListener(done -> closed.complete(null));
    return closed;
  }

  /** Ends this connection object, because the channel is now relayed to another replica. */
  void relayedTo(ReplicaId replica) {
    ended(replica + " controls it, and this replica relays the messages");
  }

  private void ended(String defaultReason) {
    endReason.complete(defaultReason);
    String reason = endReason.join();
    liveness.end();
    queue.close();
    transactions.close(reason);
    if (listenerNotified) {
      LOG.info("{} disconnected: {}", this, reason);
      notifyListener(listener -> listener.disconnected(this, reason));
    }
    dpid.ifPresent(id -> server.switches.release(id, this));
    gone.complete(null);
  }

  // ---- messages from the switch

  @Override
  public void channelActive(ChannelHandlerContext context) {
    liveness.start();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    incoming.read((ByteBuf) message);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    queue.writabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    ended(
        isRelayed()
            ? "no other replica relays its messages any more"
            : "the switch closed the connection");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      return; // channelInactive follows, and reports a better reason.
    }
    if (cause instanceof IOException) {
      close("connection failed: " + cause.getMessage());
    } else if (cause instanceof CorruptedFrameException) {
      reject("sends " + cause.getMessage());
    } else if (cause.getCause() instanceof SSLException) {
      reject("fails at TLS: " + Tls.reason(cause));
    } else {
      reject("caused " + cause);
    }
  }

  // ---- messages to the switch

  @Override
  public DatapathId dpid() {
    return dpid.orElseThrow();
  }

  @Override
  public String address() {
    return address(channel);
  }

  static String address(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress peer
        ? InetAddresses.toUriString(peer.getAddress()) + ":" + peer.getPort()
        : String.valueOf(channel.remoteAddress());
  }

  @Override
  public Optional<InetAddress> origin() {
    return channel.remoteAddress() instanceof InetSocketAddress from
        ? Optional.of(from.getAddress())
        : Optional.empty();
  }

  @Override
  public boolean isRelayed() {
    return channel instanceof RelayedChannel;
  }

  @Override
  public OpenFlowVersion version() {
    return version;
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return channel.eventLoop();
  }

  @Override
  public boolean isCongested() {
    return queue.isCongested();
  }

  /**
   * {@inheritDoc}
   *
   * @throws UnsupportedOperationException if the switch's OpenFlow version cannot express the
   *     message
   */
  @Override
  public boolean send(SwitchMessage message) {
    return !queue.isFullOrClosed()
        && transactions.send((xid, out) -> Commands.write(version, message, xid, out));
  }

  @Override
  public boolean send(SwitchMessage message, Consumer<SwitchError> onError) {
    try {
      return !queue.isFullOrClosed()
          && transactions.send((xid, out) -> Commands.write(version, message, xid, out), onError);
    } catch (UnsupportedOperationException e) {
      onError.accept(Errors.notExpressible(e));
      return true;
    }
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages) {
    return transactions.confirm(version, messages);
  }

  @Override
  public void copyEventsTo(Consumer<byte[]> receiver) {
    incoming.eventReceiver = Optional.of(receiver);
    incoming.setContinuations(false);
  }

  @Override
  public void requestContinuations() {
    Async.tryExecute(eventLoop(), () -> incoming.setContinuations(true));
  }

  @Override
  public CompletableFuture<List<Answer>> exchange(List<byte[]> messages) {
    return transactions.exchange(version, messages);
  }

  @Override
  public boolean hasBundles() {
    if (!askedForBundles && version == OpenFlowVersion.OF_1_3) {
      askedForBundles = true;
      var _ = transactions.tryBundle().thenRun(() -> hasBundles = true);
    }
    return hasBundles;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendBundle(List<SwitchMessage> messages) {
    return transactions.confirmBundle(messages);
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role role, long generation) {
    if (version == OpenFlowVersion.OF_1_0) {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("OpenFlow 1.0 has no roles"));
    }
    RoleReply request = new RoleReply(role, generation);
    return transactions.request(
        MessageType.ROLE_REPLY,
        (xid, out) -> Setup.write(version, MessageType.ROLE_REQUEST, request, xid, out),
        Setup::role);
  }

  /**
   * Requests all items of a multipart type. The list is empty if the switch's OpenFlow version does
   * not have that type.
   */
  <T> CompletableFuture<List<T>> statistics(MultipartType<T> type, DatapathId switchId) {
    return version == OpenFlowVersion.OF_1_0 && !type.existsInOpenFlow10()
        ? CompletableFuture.completedFuture(List.of())
        : transactions.multipart(version, type, switchId);
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return statistics(MultipartType.FLOWS, dpid());
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics(int table) {
    return statistics(MultipartType.flowsOf(table), dpid());
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return statistics(MultipartType.PORT_COUNTERS, dpid())
        .thenApply(
            all -> all.stream().filter(each -> PortNumbers.isOrdinary(each.port())).toList());
  }

  @Override
  public CompletableFuture<List<TableCounters>> tableStatistics() {
    return statistics(MultipartType.TABLES, dpid());
  }

  @Override
  public CompletableFuture<List<EntryCounters>> groupStatistics() {
    return statistics(MultipartType.GROUPS, dpid());
  }

  @Override
  public CompletableFuture<List<EntryCounters>> meterStatistics() {
    return statistics(MultipartType.METERS, dpid());
  }

  @Override
  public CompletableFuture<Duration> echo() {
    long start = System.nanoTime();
    return transactions.request(
        MessageType.ECHO_REPLY,
        header(MessageType.ECHO_REQUEST),
        reply -> Duration.ofNanos(System.nanoTime() - start));
  }

  @Override
  public void expectAnswer() {
    liveness.sendEcho();
  }

  @Override
  public void distrustBarriers() {
    warn("{} is late with a barrier reply, so changes are also confirmed by get-config requests");
    transactions.distrustBarriers();
  }

  /** Returns the writer of a message without a body. */
  Transactions.Writer header(int type) {
    return (xid, out) -> MessageType.write(version, type, xid, out);
  }

  @Override
  public String toString() {
    return dpid.map(id -> "switch " + id + " at ").orElse("peer ") + channel.remoteAddress();
  }
}
