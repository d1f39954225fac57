package io.vantage.devtools.load;

import com.google.common.collect.Lists;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A minimal switch that sends packet-ins. It consists of a socket, two buffers and the send times
 * of the unanswered packet-ins.
 */
final class LoadSwitch {
  private static final int BUFFER_BYTES = 1 << 18;
  private static final int RESERVED_REPLY_BYTES = 8_192;
  private static final int PORTS = 2;
  private static final int GET_CONFIG_REQUEST = 7;
  private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  private final LoadOptions options;
  private final OpenFlowVersion version;
  final DatapathId dpid;
  private final AddressPairs pairs;
  private final LoadReport report;
  final SocketChannel channel;
  private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final int[] order;

  /** For each address pair, when its unanswered packet-in was sent, or 0 if there is none. */
  private final long[] sentNanos;

  int announced;
  private int next;
  private int outstanding;
  private int xid;
  private boolean stalled;

  /** Whether the controller has sent its features request, and therefore knows this switch. */
  boolean ready;

  /**
   * Creates a switch and queues its hello.
   *
   * @param channel a connection to the controller
   * @param order the address pairs in the order in which they are used
   */
  LoadSwitch(LoadOptions options, int index, SocketChannel channel, int[] order, LoadReport report)
      throws IOException {
    this.options = options;
    this.version = options.version();
    this.dpid = new DatapathId(options.firstDatapathId + index);
    this.pairs = new AddressPairs(version, index);
    this.order = order;
    this.report = report;
    this.sentNanos = new long[order.length];
    this.channel = channel;
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.configureBlocking(false);
    ByteBuf hello = Unpooled.buffer();
    MessageType.write(version, MessageType.HELLO, 0, hello);
    out.put(hello.nioBuffer());
  }

  /**
   * Returns whether each destination address has sent a packet, so that the controller knows it.
   */
  boolean hasAnnouncedAll() {
    return announced == order.length;
  }

  /**
   * Stops reading from the controller. The switch keeps writing as fast as the controller reads.
   */
  void stopReading(Selector selector) {
    stalled = true;
    channel.keyFor(selector).interestOps(0);
  }

  /** Puts as many packet-ins into the buffer as the window and the buffer allow. */
  void fill(long nowNanos) {
    if (!ready) {
      return;
    }
    while (!hasAnnouncedAll() && hasRoomForPacketIn()) {
      AddressPairs.write(pairs.announcement, out, order[announced++], xid++);
    }
    int window = options.floods() || stalled ? Integer.MAX_VALUE : options.window;
    while (hasAnnouncedAll() && outstanding < window && hasRoomForPacketIn()) {
      request(nowNanos);
    }
  }

  private boolean hasRoomForPacketIn() {
    return out.remaining() >= pairs.request.length + RESERVED_REPLY_BYTES;
  }

  private void request(long nowNanos) {
    int pair = order[next];
    next = next + 1 == order.length ? 0 : next + 1;
    if (sentNanos[pair] != 0) {
      giveUp(pair);
    }
    AddressPairs.write(pairs.request, out, pair, xid++);
    sentNanos[pair] = nowNanos;
    outstanding++;
    report.packetIns++;
  }

  void write() throws IOException {
    out.flip();
    channel.write(out);
    out.compact();
  }

  /**
   * Reads the available messages.
   *
   * @throws IOException if the controller has closed the connection
   */
  void read(long nowNanos) throws IOException {
    int count = channel.read(in);
    in.flip();
    while (in.remaining() >= 8) {
      int at = in.position();
      int length = in.getShort(at + 2) & 0xffff;
      if (length < 8) {
        throw new IOException("the controller sent a message of length " + length);
      }
      if (in.remaining() < length) {
        break;
      }
      handle(at, length, nowNanos);
      in.position(at + length);
    }
    in.compact();
    if (count < 0) {
      throw new IOException("closed by the controller");
    }
  }

  private void handle(int at, int length, long nowNanos) {
    switch (in.get(at + 1)) {
      case MessageType.FLOW_MOD -> {
        report.flowMods++;
        answered(pairs.pairInFlowMod(in, at, length), nowNanos);
      }
      case MessageType.PACKET_OUT -> {
        report.packetOuts++;
        answered(pairs.pairInPacketOut(in, at, length), nowNanos);
      }
      case MessageType.ERROR -> report.errors++;
      default -> out.put(reply(Unpooled.wrappedBuffer(in.slice(at, length))).nioBuffer());
    }
  }

  private void answered(int pair, long nowNanos) {
    if (pair >= 0 && pair < sentNanos.length && sentNanos[pair] != 0) {
      report.response(nowNanos - sentNanos[pair]);
      sentNanos[pair] = 0;
      outstanding--;
    }
  }

  /**
   * Gives up on packet-ins that are older than the limit, so that lost ones do not use up the
   * window (the limit on unanswered packet-ins).
   */
  void expire(long nowNanos, long limitNanos) {
    for (int pair = 0; pair < sentNanos.length; pair++) {
      if (sentNanos[pair] != 0 && nowNanos - sentNanos[pair] > limitNanos) {
        giveUp(pair);
      }
    }
  }

  private void giveUp(int pair) {
    sentNanos[pair] = 0;
    outstanding--;
    if (!stalled && !options.floods()) {
      report.lost++;
    }
  }

  // ---- other requests, which get the shortest valid reply

  /** Returns the reply to a request, or an empty buffer if it needs none. */
  private ByteBuf reply(ByteBuf request) {
    int xid = MessageType.xid(request);
    ByteBuf reply = Unpooled.buffer();
    switch (MessageType.of(request)) {
      case MessageType.ECHO_REQUEST, MessageType.BARRIER_REQUEST ->
          // The reply is a copy of the request, with the next message type.
          reply.writeBytes(request.slice()).setByte(1, request.getByte(1) + 1);
      case MessageType.FEATURES_REQUEST -> {
        List<Port> ports = version == OpenFlowVersion.OF_1_0 ? ports() : List.of();
        Setup.write(version, new Setup.Features(dpid, 1, 0, ports), xid, reply);
        ready = true;
      }
      case GET_CONFIG_REQUEST -> {
        MessageType.write(version, GET_CONFIG_REQUEST + 1, xid, reply);
        reply.writeInt(0xffff).setShort(2, reply.writerIndex());
      }
      case MessageType.MULTIPART_REQUEST -> reply.writeBytes(multipart(request));
      case MessageType.ROLE_REQUEST -> {
        RoleReply requested = Setup.role(request);
        boolean query = requested.role() == Role.NO_CHANGE;
        RoleReply granted = query ? new RoleReply(Role.EQUAL, -1) : requested;
        Setup.write(OpenFlowVersion.OF_1_3, MessageType.ROLE_REPLY, granted, xid, reply);
      }
      default -> {}
    }
    return reply;
  }

  private ByteBuf multipart(ByteBuf request) {
    int kind = MultipartType.of(request);
    List<ByteBuf> parts =
        switch (kind) {
          case 0 -> MultipartType.DESCRIPTION.reply(request, List.of(description()), HEAP);
          case 13 ->
              MultipartType.PORTS.reply(
                  request, Lists.transform(ports(), Setup.PortStatus::new), HEAP);
          default -> MultipartType.PORTS.reply(request, List.of(), HEAP);
        };
    // Empty replies differ only in their type.
    return parts.get(0).setShort(MessageType.HEADER_BYTES, kind);
  }

  private SwitchDescription description() {
    return new SwitchDescription(
        "Vantage", "Load generator", "testbed", Long.toString(dpid.value()), "load switch");
  }

  private List<Port> ports() {
    long firstMac = 0x0a00_0000_0000L | (dpid.value() & 0xffff) << 16;
    return IntStream.rangeClosed(1, PORTS)
        .mapToObj(
            port -> new Port(dpid, port, "eth" + port, new MacAddress(firstMac | port), true, 0))
        .toList();
  }
}
