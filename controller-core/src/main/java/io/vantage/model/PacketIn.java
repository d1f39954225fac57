package io.vantage.model;

/**
 * A packet that a switch sent to the controller.
 *
 * @param bufferId the buffer in which the switch keeps the whole packet, or {@link #NO_BUFFER}
 * @param reason {@link #NO_MATCH} or {@link #ACTION} (OpenFlow 1.3, section A.4.1)
 * @param cookie the cookie that the owner chose for the rule that sent the packet. It is -1 if
 *     unknown, as always in OpenFlow 1.0.
 * @param data the frame, starting with its Ethernet header. It must not be modified.
 */
// The array is not copied, for speed.
public record PacketIn(
    DatapathId dpid, int inPort, int bufferId, int reason, int table, long cookie, byte[] data) {
  public static final int NO_BUFFER = -1;
  public static final int NO_MATCH = 0;
  public static final int ACTION = 1;

  /** Returns this packet without its buffer ID, for use on another connection. */
  public PacketIn withoutBuffer() {
    return new PacketIn(dpid, inPort, NO_BUFFER, reason, table, cookie, data);
  }

  /** Returns a packet-in with another frame, as if it had arrived at the same port. */
  public PacketIn withData(byte[] frame) {
    return new PacketIn(dpid, inPort, NO_BUFFER, reason, table, cookie, frame);
  }

  public ConnectPoint receivedAt() {
    return new ConnectPoint(dpid, inPort);
  }
}
