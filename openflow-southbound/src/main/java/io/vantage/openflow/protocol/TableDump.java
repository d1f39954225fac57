package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Reads all meters, groups and rules of a switch, and turns them into the messages that would add
 * them again. It copies matches and actions as bytes, so it also covers extensions that Vantage
 * does not know. The layouts are those of OpenFlow 1.3, sections A.3.4 and A.3.5, and of 1.0,
 * sections 5.3.3 and 5.3.5.
 */
public final class TableDump {
  private static final int GROUP_DESCRIPTIONS = 7;
  private static final int METER_CONFIGURATIONS = 10;
  private static final int ALL_METERS = -1;
  private static final int ADD = 0;
  private static final int DELETE = 3;
  private static final int DELETE_STRICT = 4;
  private static final int CHECK_OVERLAP = 2;

  private TableDump() {}

  /**
   * Returns the requests, in the order in which their items must be added. The last one is for the
   * rules.
   */
  public static List<byte[]> requests(OpenFlowVersion version) {
    ByteBuf out = Unpooled.buffer();
    if (version != OpenFlowVersion.OF_1_0) {
      int start = MessageType.begin(version, MessageType.MULTIPART_REQUEST, 0, out);
      MessageType.finish(
          start,
          out.writeShort(METER_CONFIGURATIONS).writeZero(6).writeInt(ALL_METERS).writeInt(0));
      start = MessageType.begin(version, MessageType.MULTIPART_REQUEST, 0, out);
      MessageType.finish(start, out.writeShort(GROUP_DESCRIPTIONS).writeZero(6));
    }
    MultipartType.FLOWS.writeRequest(version, 0, out);
    return MessageType.split(ByteBufUtil.getBytes(out));
  }

  /** Returns whether a message is a reply with flow statistics. */
  public static boolean listsRules(ByteBuf message) {
    return MessageType.of(message) == MessageType.MULTIPART_REPLY
        && MultipartType.of(message) == MultipartType.FLOWS.number();
  }

  /** Returns the messages that add the items of a reply. An error has no items. */
  public static List<byte[]> additions(ByteBuf reply) {
    return items(reply).stream()
        .map(item -> listsRules(reply) ? flowMod(reply, item, ADD) : groupOrMeterMod(reply, item))
        .toList();
  }

  /** Returns the messages that delete the rules of a reply. */
  public static List<byte[]> deletions(ByteBuf reply) {
    return listsRules(reply)
        ? items(reply).stream().map(item -> flowMod(reply, item, DELETE_STRICT)).toList()
        : List.of();
  }

  /**
   * Returns flow statistics with only the rules whose cookie passes a test. It returns any other
   * message as it is.
   */
  public static ByteBuf filter(ByteBuf reply, LongPredicate keepsCookie) {
    if (!listsRules(reply)) {
      return reply;
    }
    ByteBuf out =
        Unpooled.buffer(reply.readableBytes())
            .writeBytes(reply, reply.readerIndex(), headerBytes(reply));
    items(reply).stream()
        .filter(item -> keepsCookie.test(cookie(reply, item)))
        .forEach(out::writeBytes);
    MessageType.finish(0, out);
    return out;
  }

  /** Returns whether a message is a flow-mod that may delete many rules. */
  public static boolean isWildcardDeletion(ByteBuf message) {
    int commandAt = MessageType.isVersion10(message) ? 57 : 25;
    return MessageType.of(message) == MessageType.FLOW_MOD
        && message.readableBytes() > commandAt
        && message.getByte(message.readerIndex() + commandAt) == DELETE;
  }

  private static int headerBytes(ByteBuf reply) {
    return MessageType.isVersion10(reply) ? 12 : 16;
  }

  private static long cookie(ByteBuf reply, ByteBuf item) {
    return item.getLong(MessageType.isVersion10(reply) ? 64 : 24);
  }

  private static List<ByteBuf> items(ByteBuf reply) {
    List<ByteBuf> items = new ArrayList<>();
    if (MessageType.of(reply) == MessageType.MULTIPART_REPLY) {
      for (ByteBuf in = reply.slice().skipBytes(headerBytes(reply)); in.isReadable(); ) {
        int length = in.getUnsignedShort(in.readerIndex());
        if (length < Long.BYTES) {
          throw new MalformedMessageException("an item of " + length + " bytes");
        }
        items.add(in.readSlice(length));
      }
    }
    return items;
  }

  /** The message has the layout of the item, with the command in place of the length. */
  private static byte[] groupOrMeterMod(ByteBuf reply, ByteBuf item) {
    ByteBuf out = Unpooled.buffer();
    int type =
        MultipartType.of(reply) == GROUP_DESCRIPTIONS
            ? MessageType.GROUP_MOD
            : MessageType.METER_MOD;
    MessageType.begin(MessageType.negotiatedVersion(reply), type, 0, out);
    MessageType.finish(0, out.writeShort(ADD).writeBytes(item.skipBytes(Short.BYTES)));
    return ByteBufUtil.getBytes(out);
  }

  private static byte[] flowMod(ByteBuf reply, ByteBuf item, int command) {
    ByteBuf out = Unpooled.buffer();
    MessageType.begin(MessageType.negotiatedVersion(reply), MessageType.FLOW_MOD, 0, out);
    long cookie = cookie(reply, item);
    int table = item.skipBytes(Short.BYTES).readUnsignedByte();
    item.skipBytes(1);
    if (MessageType.isVersion10(reply)) {
      out.writeBytes(item, Match10.BYTES).writeLong(cookie).writeShort(command);
      copyPriorityAndTimeouts(item, out);
      out.writeShort(PortNumbers10.toWire(PortNumbers.ANY)).writeShort(0);
      item.skipBytes(30); // padding, cookie and counters
    } else {
      out.writeLong(cookie).writeLong(0).writeByte(table).writeByte(command);
      copyPriorityAndTimeouts(item, out);
      out.writeInt(PortNumbers.ANY)
          .writeInt(PortNumbers.ANY)
          .writeShort(item.readShort() & ~CHECK_OVERLAP);
      out.writeShort(item.readShort()); // the importance in OpenFlow 1.4
      item.skipBytes(26); // padding, cookie and counters
    }
    MessageType.finish(0, out.writeBytes(item));
    return ByteBufUtil.getBytes(out);
  }

  private static void copyPriorityAndTimeouts(ByteBuf item, ByteBuf out) {
    int priority = item.skipBytes(Long.BYTES).readShort(); // follows the duration
    out.writeInt(item.readInt()).writeShort(priority).writeInt(PacketIn.NO_BUFFER);
  }
}
