package io.vantage.model;

/**
 * A packet that a switch sent to the controller.
 *
 * @param bufferId buffer in which the switch keeps the whole packet, or {@link #NO_BUFFER}
 * @param reason {@link #NO_MATCH} or {@link #ACTION} (OpenFlow 1.3, section A.4.1)
 * @param cookie of the rule that sent it, as its owner chose it; -1 if unknown (always in OpenFlow
 *     1.0)
 * @param data the frame, starting with its Ethernet header; owned by the receiver, must not be
 *     modified
 */
// One per packet: no copy on the hot path.
public record PacketIn(
    DatapathId dpid, int inPort, int bufferId, int reason, int table, long cookie, byte[] data) {
  public static final int NO_BUFFER = -1;
  public static final int NO_MATCH = 0;
  public static final int ACTION = 1;

  /** Returns this packet for use on another connection, where its buffer is unknown. */
  public PacketIn withoutBuffer() {
    return new PacketIn(dpid, inPort, NO_BUFFER, reason, table, cookie, data);
  }

  /** Returns another frame, as if it had arrived at the same port. */
  public PacketIn withData(byte[] frame) {
    return new PacketIn(dpid, inPort, NO_BUFFER, reason, table, cookie, frame);
  }

  public ConnectPoint receivedAt() {
    return new ConnectPoint(dpid, inPort);
  }
}
