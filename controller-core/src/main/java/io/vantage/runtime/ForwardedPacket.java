package io.vantage.runtime;

import io.vantage.cluster.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PacketIn;
import java.util.Optional;

/**
 * A packet that is forwarded to the replica that leads its switch. This type also defines its wire
 * format.
 */
sealed interface ForwardedPacket {
  RecordCodec CODEC = RecordCodec.forMessages(ForwardedPacket.class);

  /** Returns the port on which the packet arrived, or by which it is to leave. */
  ConnectPoint port();

  default DatapathId dpid() {
    return port().dpid();
  }

  default byte[] encode() {
    return CODEC.encode(this);
  }

  /** A packet from a switch to the apps. */
  record Arrival(PacketIn packet) implements ForwardedPacket {
    @Override
    public ConnectPoint port() {
      return packet.receivedAt();
    }

    @Override
    public byte[] encode() {
      return CODEC.encode(new Arrival(packet.withoutBuffer()));
    }
  }

  /** A frame from an app to a port. */
  record Departure(ConnectPoint port, byte[] frame) implements ForwardedPacket {}

  /** A frame for all edge ports except the given one. */
  record Broadcast(ConnectPoint port, byte[] frame) implements ForwardedPacket {}

  /** Decodes the result of {@link #encode}. Returns empty for anything else. */
  static Optional<ForwardedPacket> decode(byte[] bytes) {
    try {
      return Optional.of(CODEC.decode(bytes, ForwardedPacket.class));
    } catch (IncompatibleUpdateException e) {
      return Optional.empty();
    }
  }
}
