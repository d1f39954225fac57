package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.openflow.protocol.Continuations;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.Events;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.openflow.protocol.UnsupportedFeatureException;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes each message of a switch to its request, or to the listener of the server. It tests for
 * packet-ins first, because they are the most frequent. An unreadable message is logged at a
 * limited rate, and does not close the connection. Confined to the event loop.
 */
final class IncomingMessages {
  private final Connection connection;

  /** Also gets the bytes of each asynchronous message, for an external controller. */
  Optional<Consumer<byte[]>> eventReceiver = Optional.empty();

  /**
   * Whether the switch is an Open vSwitch that reports which ports are live. Other switches may not
   * keep that flag up to date.
   */
  boolean reportsLiveness;

  /** Whether the switch is an Open vSwitch, which sends continuations only on request. */
  boolean hasPacketInFormats;

  private boolean getsContinuations;

  IncomingMessages(Connection connection) {
    this.connection = connection;
  }

  /** Chooses the format of packet-ins. An external controller always gets the standard one. */
  void setContinuations(boolean areWanted) {
    boolean next = areWanted && hasPacketInFormats && eventReceiver.isEmpty();
    if (next != getsContinuations) {
      getsContinuations = next;
      connection.transactions.send(
          (xid, out) -> Continuations.writeSetFormat(connection.version(), next, xid, out));
    }
  }

  /** Handles a message and releases it. */
  void read(ByteBuf message) {
    try {
      int type =
          Continuations.isPacketIn(message) ? MessageType.PACKET_IN : MessageType.of(message);
      if (MessageType.isAnswer(type) && connection.transactions.isProgress(message)) {
        connection.liveness.answered();
      }
      if (eventReceiver.isPresent() && MessageType.isEvent(message)) {
        eventReceiver.get().accept(ByteBufUtil.getBytes(message));
      }
      if (type == MessageType.PACKET_IN) {
        packetIn(Events.packetIn(message, connection.dpid()));
      } else if (type == MessageType.ECHO_REQUEST) {
        connection.queue.send(
            message.copy().setByte(MessageType.TYPE_INDEX, MessageType.ECHO_REPLY));
      } else if (MessageType.isAnswer(type) && connection.transactions.collect(message)) {
        return;
      } else if (type == MessageType.ERROR) {
        error(message);
      } else if (type == MessageType.FLOW_REMOVED) {
        flowRemoved(message);
      } else if (type == MessageType.PORT_STATUS) {
        portStatus(Setup.portStatus(message, connection.dpid()));
      } else {
        connection.transactions.reply(message);
      }
    } catch (RuntimeException e) {
      connection.warnMalformed(message, e);
    } finally {
      message.release();
    }
  }

  private void packetIn(PacketIn packet) {
    try {
      connection.server.listener.packetIn(connection, packet);
    } catch (RuntimeException e) {
      connection.warn("listener failed on a packet-in of {}: {}", e.toString());
    }
  }

  private void error(ByteBuf message) {
    SwitchError error = Errors.read(message, connection.version());
    if (connection.transactions.error(MessageType.xid(message), error)) {
      return;
    }
    Optional<Consumer<SwitchError>> handler =
        connection.transactions.errorHandlers.take(MessageType.xid(message));
    if (handler.isPresent() && error.kind() != SwitchError.Kind.IS_SLAVE) {
      handler.get().accept(error);
      return;
    }
    Optional<PacketOut> refused =
        error.kind() == SwitchError.Kind.IS_SLAVE
            ? Errors.quotedPacketOut(message, connection.dpid())
            : Optional.empty();
    if (refused.isPresent()) {
      connection.notifyListener(listener -> listener.packetOutRefused(connection, refused.get()));
    } else {
      connection.warn("{} refused message {}: {}", MessageType.xid(message), error.text());
    }
  }

  private void flowRemoved(ByteBuf message) {
    FlowRemoved removed;
    try {
      removed = Events.flowRemoved(message, connection.dpid());
    } catch (UnsupportedFeatureException | IllegalArgumentException e) {
      // The rule belongs to another controller.
      return;
    }
    connection.notifyListener(listener -> listener.flowRemoved(connection, removed));
  }

  /**
   * Returns whether a port should be reported. The LOCAL port is reported only while it is up,
   * because most switches never use it.
   */
  static boolean isInUse(Port port) {
    return PortNumbers.isOrdinary(port.number())
        || (port.number() == PortNumbers.LOCAL && port.up());
  }

  /**
   * Returns the port of a message. It counts as down if the switch has found it dead, for example
   * by BFD.
   */
  Port portOf(Setup.PortStatus status) {
    Port port = status.port();
    return status.isLive() || !PortNumbers.isOrdinary(port.number()) || !reportsLiveness
        ? port
        : port.withUp(false);
  }

  private void portStatus(Setup.PortStatus status) {
    int number = status.port().number();
    if (PortNumbers.isOrdinary(number)) {
      connection.fingerprint = connection.fingerprint.after(status.port());
    }
    if (PortNumbers.mayHaveHost(number)) {
      connection.notifyListener(
          status.removed() || !isInUse(status.port())
              ? listener -> listener.portRemoved(connection, number)
              : listener -> listener.portChanged(connection, portOf(status)));
    }
  }
}
