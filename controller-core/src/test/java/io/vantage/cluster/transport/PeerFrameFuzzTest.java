package io.vantage.cluster.transport;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.vantage.fuzz.FuzzTarget;

/** A frame between replicas, without its length. */
class PeerFrameFuzzTest extends FuzzTarget {
  @Override
  protected boolean accepts(byte[] input) {
    try {
      PeerFrame.decode(Unpooled.wrappedBuffer(input));
      return true;
    } catch (CorruptedFrameException e) {
      return false;
    }
  }
}
