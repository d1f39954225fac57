package io.vantage.openflow.capture;

import com.google.common.collect.EvictingQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Continuations;
import io.vantage.openflow.protocol.Events;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import io.vantage.southbound.SwitchMessage;
import java.util.Queue;

/**
 * Recognises what Vantage exchanges with a switch even in an idle network: echoes, probes for links
 * and hosts, and readings of tables and counters. It must see the messages of one connection in
 * order. Not thread-safe.
 */
final class RoutineMessages {
  private static final DatapathId ANY_SWITCH = new DatapathId(0);
  private static final int MAX_OPEN_REQUESTS = 64;

  /** The transaction IDs of routine requests whose replies look like any other. */
  private final Queue<Integer> requests = EvictingQueue.create(MAX_OPEN_REQUESTS);

  private boolean hasUnconfirmedCommand;

  boolean isRoutine(byte[] bytes) {
    ByteBuf message = Unpooled.wrappedBuffer(bytes);
    int type = Continuations.isPacketIn(message) ? MessageType.PACKET_IN : MessageType.of(message);
    boolean isRoutine = classify(type, message);
    if (type == MessageType.BARRIER_REQUEST) {
      hasUnconfirmedCommand = false;
    } else if (!isRoutine && isCommand(type)) {
      hasUnconfirmedCommand = true;
    }
    if (isRoutine && (type == MessageType.BARRIER_REQUEST || type == MessageType.ROLE_REQUEST)) {
      requests.add(MessageType.xid(message));
    }
    return isRoutine;
  }

  private static boolean isCommand(int type) {
    return (type >= MessageType.PACKET_OUT && type < MessageType.MULTIPART_REQUEST)
        || type == MessageType.METER_MOD
        || type == MessageType.EXPERIMENTER;
  }

  private boolean classify(int type, ByteBuf message) {
    try {
      return switch (type) {
        case MessageType.ECHO_REQUEST, MessageType.ECHO_REPLY -> true;
        case MessageType.PACKET_IN -> isProbe(Events.packetIn(message, ANY_SWITCH).data());
        case MessageType.PACKET_OUT ->
            isProbe(((SwitchMessage.PacketOut) Commands.read(message, ANY_SWITCH)).data());
        case MessageType.MULTIPART_REQUEST, MessageType.MULTIPART_REPLY ->
            MultipartType.of(message) != MultipartType.DESCRIPTION.number()
                && MultipartType.of(message) != MultipartType.PORTS.number();
        case MessageType.BARRIER_REQUEST -> !hasUnconfirmedCommand;
        case MessageType.ROLE_REQUEST ->
            Setup.role(message).role().ordinal() == 0; // OFPCR_ROLE_NOCHANGE
        case MessageType.BARRIER_REPLY, MessageType.ROLE_REPLY ->
            requests.remove(MessageType.xid(message));
        default -> false;
      };
    } catch (RuntimeException unreadable) {
      return false;
    }
  }

  private static boolean isProbe(byte[] frame) {
    long prober = Frames.CONTROLLER.value();
    return SwitchDiscovery.isProbe(frame)
        || EthernetHeader.src(frame) == prober
        || EthernetHeader.dst(frame) == prober;
  }
}
