package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.vantage.openflow.protocol.MessageType;

/** The end of the pipeline of a refused switch: answers echoes, so that it waits, and no more. */
final class RefusedHandler extends SimpleChannelInboundHandler<ByteBuf> {
  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
    if (MessageType.of(frame) == MessageType.ECHO_REQUEST && context.channel().isWritable()) {
      context.writeAndFlush(frame.copy().setByte(1, MessageType.ECHO_REPLY), context.voidPromise());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
