package io.vantage.dispatch;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PacketIn;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A packet on its way to the replica that leads its switch, and its wire format. */
sealed interface ForwardedPacket {
  byte ARRIVAL = 1;
  byte DEPARTURE = 2;
  byte BROADCAST = 3;

  /** Returns the port on which the packet arrived, or by which it is to leave. */
  ConnectPoint place();

  default DatapathId device() {
    return place().device();
  }

  byte[] encode();

  /** A packet from a switch to the apps. */
  record Arrival(PacketIn packet) implements ForwardedPacket {
    @Override
    public ConnectPoint place() {
      return packet.receivedAt();
    }

    /** Omits the buffer ID: a buffer can be used only on the connection of its packet. */
    @Override
    public byte[] encode() {
      byte[] data = packet.data();
      return begin(ARRIVAL, place(), 1 + 1 + 8 + data.length)
          .put((byte) packet.reason())
          .put((byte) packet.table())
          .putLong(packet.cookie())
          .put(data)
          .array();
    }
  }

  /** A frame from an app to a port. */
  record Departure(ConnectPoint place, byte[] frame) implements ForwardedPacket {
    @Override
    public byte[] encode() {
      return begin(DEPARTURE, place, frame.length).put(frame).array();
    }
  }

  /** A frame for all edge ports except this one. */
  record Broadcast(ConnectPoint place, byte[] frame) implements ForwardedPacket {
    @Override
    public byte[] encode() {
      return begin(BROADCAST, place, frame.length).put(frame).array();
    }
  }

  /** Returns a message with its first fields, and room for others of this many bytes. */
  private static ByteBuffer begin(byte kind, ConnectPoint place, int others) {
    return ByteBuffer.allocate(1 + 8 + 4 + others)
        .put(kind)
        .putLong(place.device().value())
        .putInt(place.port());
  }

  /** Decodes what {@link #encode} wrote; returns empty for anything else. */
  static Optional<ForwardedPacket> decode(byte[] bytes) {
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      byte kind = in.get();
      ConnectPoint place = new ConnectPoint(new DatapathId(in.getLong()), in.getInt());
      return switch (kind) {
        case ARRIVAL -> Optional.of(new Arrival(packetIn(place, in)));
        case DEPARTURE -> Optional.of(new Departure(place, rest(in)));
        case BROADCAST -> Optional.of(new Broadcast(place, rest(in)));
        default -> Optional.empty();
      };
    } catch (BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  private static PacketIn packetIn(ConnectPoint from, ByteBuffer in) {
    int reason = in.get();
    int table = in.get() & 0xff;
    long cookie = in.getLong();
    byte[] frame = rest(in);
    return new PacketIn(
        from.device(), from.port(), PacketIn.NO_BUFFER, reason, table, cookie, frame);
  }

  /** Returns what has not been read yet. */
  static byte[] rest(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return rest;
  }
}
