package io.vantage.openflow.gateway;

import io.netty.buffer.ByteBuf;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import java.util.Map;
import java.util.Set;

/**
 * Hides Vantage's tables, groups and meters in the replies that a switch sends to an external
 * controller.
 */
final class ReplyFilter {
  /** The position of the number of tables in a features reply. */
  private static final int TABLE_COUNT_AT = 20;

  private static final int MULTIPART_HEADER_BYTES = 16;
  private static final int TABLE_STATISTICS_BYTES = 24;

  /**
   * The multipart types whose items belong to a table, group or meter (OpenFlow 1.3, section
   * A.3.5).
   */
  private static final Map<Integer, ItemLayout> LAYOUTS =
      Map.of(
          3,
          new ItemLayout(Subject.TABLE, 0, -1),
          6,
          new ItemLayout(Subject.GROUP, 4, 0),
          7,
          new ItemLayout(Subject.GROUP, 4, 0),
          9,
          new ItemLayout(Subject.METER, 0, 4),
          10,
          new ItemLayout(Subject.METER, 4, 0),
          12,
          new ItemLayout(Subject.TABLE, 2, 0));

  /**
   * The multipart types that need no filter: those about the switch, its ports and queues, and the
   * features of groups and meters.
   */
  private static final Set<Integer> UNFILTERED = Set.of(0, 4, 5, 8, 11, 13, 15);

  private enum Subject {
    TABLE,
    GROUP,
    METER
  }

  /** The positions of an item's ID and its length. The statistics of a table have no length. */
  private record ItemLayout(Subject subject, int idAt, int lengthAt) {}

  private ReplyFilter() {}

  /**
   * Returns whether a multipart request can go to the switch as it is. A request that would change
   * the features of tables cannot.
   */
  static boolean canForward(ByteBuf request) {
    int type = MultipartType.of(request);
    return UNFILTERED.contains(type)
        || (LAYOUTS.containsKey(type)
            && (LAYOUTS.get(type).subject != Subject.TABLE
                || request.readableBytes() <= MULTIPART_HEADER_BYTES));
  }

  /** Appends the part of a reply that the controller may see. */
  static void write(ByteBuf reply, OwnEntries own, ByteBuf out) {
    int start = out.writerIndex();
    int type = MessageType.of(reply);
    if (type != MessageType.MULTIPART_REPLY
        || own.sw().version() == OpenFlowVersion.OF_1_0
        || !LAYOUTS.containsKey(MultipartType.of(reply))) {
      out.writeBytes(reply);
      if (type == MessageType.FEATURES_REPLY) {
        out.setByte(start + TABLE_COUNT_AT, own.tables().count());
      }
      return;
    }
    ItemLayout layout = LAYOUTS.get(MultipartType.of(reply));
    Set<Integer> ids = (layout.subject == Subject.GROUP ? own.groups() : own.meters()).keySet();
    out.writeBytes(reply, MULTIPART_HEADER_BYTES);
    while (reply.isReadable()) {
      ByteBuf item =
          reply.readSlice(
              layout.lengthAt < 0
                  ? TABLE_STATISTICS_BYTES
                  : reply.getUnsignedShort(reply.readerIndex() + layout.lengthAt));
      int id =
          layout.subject == Subject.TABLE
              ? item.getUnsignedByte(layout.idAt)
              : item.getInt(layout.idAt);
      if (layout.subject == Subject.TABLE && own.tables().contains(id)) {
        out.writeBytes(item.setByte(layout.idAt, id - own.tables().first()));
      } else if (layout.subject != Subject.TABLE && ids.contains(id)) {
        out.writeBytes(item);
      }
    }
    out.setShort(start + 2, out.writerIndex() - start);
  }
}
