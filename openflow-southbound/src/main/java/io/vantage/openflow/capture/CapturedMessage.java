package io.vantage.openflow.capture;

import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.openflow.protocol.MessageText;
import io.vantage.openflow.protocol.MessageType;
import java.util.Optional;

/**
 * One OpenFlow message, as it has crossed a TCP connection, but without TLS.
 *
 * @param epochMicros when the replica has read or written it
 * @param dpid empty if the connection has ended before the switch has sent its datapath ID
 * @param switchEndpoint the switch's IP address and TCP port, such as {@code 127.0.0.1:40312}
 * @param replicaAddress the replica's IP address
 */
@SuppressWarnings("ArrayRecordComponent")
public record CapturedMessage(
    long epochMicros,
    Optional<DatapathId> dpid,
    String switchEndpoint,
    String replicaAddress,
    boolean fromSwitch,
    byte[] bytes) {
  CapturedMessage withDpid(Optional<DatapathId> known) {
    return new CapturedMessage(
        epochMicros, known, switchEndpoint, replicaAddress, fromSwitch, bytes);
  }

  /** Returns the name of the type, such as {@code PACKET_IN}. */
  public String type() {
    return MessageText.type(Unpooled.wrappedBuffer(bytes));
  }

  /** Returns the transaction ID, without a sign. */
  public long xid() {
    return Integer.toUnsignedLong(MessageType.xid(Unpooled.wrappedBuffer(bytes)));
  }

  /** Returns the most important contents, for people. */
  public String details() {
    return MessageText.details(Unpooled.wrappedBuffer(bytes), dpid.orElse(new DatapathId(0)));
  }
}
