package io.vantage.openflow.capture;

import com.google.common.net.InetAddresses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.vantage.model.DatapathId;
import io.vantage.openflow.protocol.MessageType;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Copies the messages of one connection to the {@link Captures}. Confined to the event loop. */
final class Tap extends ChannelDuplexHandler {
  private static final int MAX_HELD = 8;

  private final Captures captures;
  private final Channel channel;
  private final String switchEndpoint;
  private final String replicaAddress;
  private final RoutineMessages routine = new RoutineMessages();

  /** The first messages wait here until the switch has sent its datapath ID. */
  private final List<CapturedMessage> held = new ArrayList<>();

  Tap(Captures captures, Channel channel) {
    this.captures = captures;
    this.channel = channel;
    InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
    this.switchEndpoint = InetAddresses.toUriString(peer.getAddress()) + ":" + peer.getPort();
    this.replicaAddress =
        InetAddresses.toAddrString(((InetSocketAddress) channel.localAddress()).getAddress());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    copy((ByteBuf) message, /* fromSwitch= */ true);
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object messages, ChannelPromise promise) {
    copy((ByteBuf) messages, /* fromSwitch= */ false);
    context.write(messages, promise);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    passOn();
  }

  private void copy(ByteBuf messages, boolean fromSwitch) {
    for (byte[] bytes : MessageType.split(ByteBufUtil.getBytes(messages))) {
      held.add(
          new CapturedMessage(
              captures.epochMicros(),
              Optional.empty(),
              switchEndpoint,
              replicaAddress,
              fromSwitch,
              bytes));
    }
    if (dpid().isPresent() || held.size() > MAX_HELD) {
      passOn();
    }
  }

  private void passOn() {
    held.forEach(
        message -> captures.add(message.withDpid(dpid()), routine.isRoutine(message.bytes())));
    held.clear();
  }

  private Optional<DatapathId> dpid() {
    return Optional.ofNullable(channel.attr(Captures.DPID).get());
  }
}
