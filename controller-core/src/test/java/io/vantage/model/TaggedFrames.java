package io.vantage.model;

import java.nio.ByteBuffer;

/** Builds frames with VLAN tags. */
public final class TaggedFrames {
  private TaggedFrames() {}

  /** Returns the frame with a further tag, whose VLAN ID and priority are 0. */
  public static byte[] withPriorityTag(byte[] frame) {
    ByteBuffer tagged = ByteBuffer.allocate(frame.length + 4).put(frame, 0, 12);
    return tagged.putInt(0x8100_0000).put(frame, 12, frame.length - 12).array();
  }
}
