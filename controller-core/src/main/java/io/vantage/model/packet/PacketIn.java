package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Match;
import java.util.Optional;

/**
 * A packet that a switch sent to the controller.
 *
 * @param bufferId the buffer in which the switch keeps the whole packet, or {@link #NO_BUFFER}
 * @param reason {@link #NO_MATCH}, {@link #ACTION} or {@link #INVALID_TTL} (OpenFlow 1.3, section
 *     A.4.1)
 * @param cookie the cookie that the owner chose for the rule that sent the packet. It is {@link
 *     #NO_COOKIE} if unknown, as always in OpenFlow 1.0.
 * @param context the fields that are not in the frame, such as the metadata and the tunnel ID.
 *     Those that are 0 are missing.
 * @param data the frame, starting with its Ethernet header. It must not be modified.
 * @param continuation is present if the switch has paused the packet. Apps never get one, because
 *     Vantage resumes their packets
 */
// The array is not copied, for speed.
@PublicApi
public record PacketIn(
    DatapathId dpid,
    int inPort,
    int bufferId,
    int reason,
    int table,
    long cookie,
    Match context,
    byte[] data,
    Optional<Continuation> continuation) {
  public static final int NO_BUFFER = -1;
  public static final long NO_COOKIE = -1;
  public static final int NO_MATCH = 0;
  public static final int ACTION = 1;

  /** The packet's time to live has expired at an action that decrements it. */
  public static final int INVALID_TTL = 2;

  /** Creates a packet-in that the switch has not paused. */
  public PacketIn(
      DatapathId dpid,
      int inPort,
      int bufferId,
      int reason,
      int table,
      long cookie,
      Match context,
      byte[] data) {
    this(dpid, inPort, bufferId, reason, table, cookie, context, data, Optional.empty());
  }

  /** Creates a packet-in without a context. */
  public PacketIn(
      DatapathId dpid, int inPort, int bufferId, int reason, int table, long cookie, byte[] data) {
    this(dpid, inPort, bufferId, reason, table, cookie, Match.ANY, data);
  }

  /** Returns this packet without its buffer ID, for use on another connection. */
  public PacketIn withoutBuffer() {
    return new PacketIn(
        dpid, inPort, NO_BUFFER, reason, table, cookie, context, data, continuation);
  }

  /** Returns a packet-in with another frame, as if it had arrived at the same port. */
  public PacketIn withData(byte[] frame) {
    return new PacketIn(
        dpid, inPort, NO_BUFFER, reason, table, cookie, context, frame, continuation);
  }

  public PacketIn withCookie(long value) {
    return new PacketIn(dpid, inPort, bufferId, reason, table, value, context, data, continuation);
  }

  public ConnectPoint receivedAt() {
    return new ConnectPoint(dpid, inPort);
  }
}
