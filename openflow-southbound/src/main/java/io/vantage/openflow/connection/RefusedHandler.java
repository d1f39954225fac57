package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.vantage.openflow.protocol.MessageType;

/**
 * Handles the connection of a refused switch. It answers only echo requests, so that the switch
 * stays connected and does not retry at once.
 */
final class RefusedHandler extends SimpleChannelInboundHandler<ByteBuf> {
  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
    if (MessageType.of(message) == MessageType.ECHO_REQUEST && context.channel().isWritable()) {
      context.writeAndFlush(
          message.copy().setByte(MessageType.TYPE_INDEX, MessageType.ECHO_REPLY),
          context.voidPromise());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
