package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Reads an Ethernet header in place, without allocating. It is meant for handlers that see every
 * packet.
 */
@PublicApi
public final class EthernetHeader {
  /** The length of an untagged header. Most methods need a frame of at least this length. */
  public static final int LENGTH = 14;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private EthernetHeader() {}

  public static boolean isComplete(byte[] frame) {
    return frame.length >= LENGTH;
  }

  /** Returns the destination address in the low 48 bits. */
  public static long dst(byte[] frame) {
    return (long) LONG.get(frame, 0) >>> 16;
  }

  /** Returns the source address in the low 48 bits. */
  public static long src(byte[] frame) {
    return (long) LONG.get(frame, 6) >>> 16;
  }

  /** Returns the Ethernet type after the addresses. In a tagged frame, this is the tag's type. */
  public static int type(byte[] frame) {
    return ((frame[12] & 0xff) << 8) | (frame[13] & 0xff);
  }

  /** Returns the ID of the outer VLAN tag, or 0 if there is none. */
  public static int vlan(byte[] frame) {
    int type = type(frame);
    boolean tagged = isTag(type) && frame.length >= LENGTH + 2;
    return tagged ? (frame[14] & 0x0f) << 8 | (frame[15] & 0xff) : 0;
  }

  /** Returns whether the frame has a priority tag, which is a tag with VLAN ID 0. */
  public static boolean hasPriorityTag(byte[] frame) {
    return isTag(type(frame)) && vlan(frame) == 0;
  }

  /** Returns whether this is the type of a VLAN tag. */
  static boolean isTag(int type) {
    return type == 0x8100 || type == 0x88a8;
  }

  /** Returns whether this is a multicast or broadcast address. */
  public static boolean isMulticast(long address) {
    return (address >>> 40 & 1) == 1;
  }

  /**
   * Returns whether the address is one of {@code 01:80:c2:00:00:01} to {@code 0f}, which no bridge
   * forwards (IEEE 802.1Q, table 8-1). BPDUs, whose address ends in {@code 00}, are forwarded, so
   * that other switches can find the loops that lead through ours.
   */
  public static boolean isLinkLocal(long address) {
    return address >>> 4 == 0x0180_c200_000L && (address & 0xf) != 0;
  }

  /** Returns whether a frame of any length belongs to link discovery: LLDP or BDDP. */
  public static boolean isDiscovery(byte[] frame) {
    return isComplete(frame) && (type(frame) == 0x88cc || type(frame) == 0x8942);
  }
}
