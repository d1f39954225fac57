package io.vantage.runtime.delivery;

import io.vantage.cluster.Rpc;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.PacketIn;

/** A packet that is forwarded to the replica that leads its switch. */
public sealed interface ForwardedPacket {
  /** The response says whether the receiver has accepted the packet. */
  Rpc<ForwardedPacket, Boolean> DELIVER = Rpc.of("dispatch", ForwardedPacket.class, Boolean.class);

  /** Returns the port on which the packet arrived, or by which it is to leave. */
  ConnectPoint port();

  default DatapathId dpid() {
    return port().dpid();
  }

  /**
   * Returns this packet without a reference to a buffer of the switch, which only one connection
   * can use.
   */
  default ForwardedPacket withoutBuffer() {
    return this;
  }

  /** A packet from a switch to the apps. */
  record Arrival(PacketIn packet) implements ForwardedPacket {
    @Override
    public ConnectPoint port() {
      return packet.receivedAt();
    }

    @Override
    public ForwardedPacket withoutBuffer() {
      return new Arrival(packet.withoutBuffer());
    }
  }

  /** A frame from an app to a port. */
  record Departure(ConnectPoint port, byte[] frame) implements ForwardedPacket {}

  /** A frame for all edge ports except the given one. */
  record Broadcast(ConnectPoint port, byte[] frame) implements ForwardedPacket {}
}
