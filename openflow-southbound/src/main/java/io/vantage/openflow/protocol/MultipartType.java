package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.EntryCounters.Count;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.MultipartReplyMessage;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.multipart.reply.MultipartReplyBody;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.multipart.reply.multipart.reply.body.MultipartReplyDescCase;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.multipart.reply.multipart.reply.body.MultipartReplyPortDescCase;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.multipart.reply.multipart.reply.body.multipart.reply.desc._case.MultipartReplyDesc;

/**
 * A type of multipart message, with its encoding (OpenFlow 1.3, section A.3.5, and 1.0, section
 * 5.3.5). Requests ask for all items, or for the rules of one table. Fields that Vantage does not
 * read are written as 0.
 *
 * @param number the type number in both versions. OpenFlow 1.0 lacks groups, meters and port
 *     descriptions.
 * @param all the table, or the wildcard for all ports, groups or meters in a request. It is 0 if
 *     the request has neither
 * @param <T> an item of the reply
 */
public record MultipartType<T>(int number, int all, Reader<T> reader, Writer<T> writer) {
  private static final int ALL_TABLES = 0xff;

  public static final MultipartType<SwitchDescription> DESCRIPTION =
      new MultipartType<>(0, 0, MultipartType::descriptions, MultipartType::write);
  public static final MultipartType<FlowCounters> FLOWS = flowsOf(ALL_TABLES);

  public static final MultipartType<TableCounters> TABLES =
      new MultipartType<>(3, 0, itemByItem(MultipartType::table), MultipartType::write);
  public static final MultipartType<PortCounters> PORT_COUNTERS =
      new MultipartType<>(
          4, PortNumbers.ANY, itemByItem(MultipartType::counters), MultipartType::write);
  public static final MultipartType<EntryCounters> GROUPS =
      new MultipartType<>(
          6, 0xfffffffc, itemByItem(MultipartType::group), MultipartType::writeGroup);
  public static final MultipartType<EntryCounters> METERS =
      new MultipartType<>(
          9, 0xffffffff, itemByItem(MultipartType::meter), MultipartType::writeMeter);
  public static final MultipartType<Setup.PortStatus> PORTS =
      new MultipartType<>(
          13,
          0,
          MultipartType::ports,
          (status, version, out) -> Setup.write(status.port(), version, out));

  /** No more items are added to a part of a reply once the part has this length. */
  private static final int FULL_PART_BYTES = 60_000;

  /** The flag that says that more parts of the reply follow. */
  private static final int MORE = 1;

  private static final int HEADER_BYTES = 16;
  private static final int PORT_BYTES = 64;
  private static final int COUNT_BYTES = 16;

  /** The size of the smallest item. If fewer bytes remain, they are padding. */
  private static final int MIN_ITEM_BYTES = 24;

  /** The maximum number of unsupported fields or actions that are listed for a rule. */
  private static final int MAX_UNKNOWN = 4;

  /** Returns the type that lists the rules of a table. */
  public static MultipartType<FlowCounters> flowsOf(int table) {
    return new MultipartType<>(1, table, itemByItem(MultipartType::flow), MultipartType::write);
  }

  /** Returns whether a request for {@link #FLOWS} in OpenFlow 1.3 covers the table of a rule. */
  public static boolean asksFor(ByteBuf request, FlowRule rule) {
    int table = request.getUnsignedByte(request.readerIndex() + HEADER_BYTES);
    return table == ALL_TABLES || table == rule.table();
  }

  /** Reads all items of a reply. */
  interface Reader<T> {
    List<T> read(ByteBuf message, DatapathId dpid);
  }

  /** Reads an item. */
  private interface ItemReader<T> {
    T read(ByteBuf in, OpenFlowVersion version, DatapathId dpid);
  }

  /** Appends an item. */
  interface Writer<T> {
    void write(T item, OpenFlowVersion version, ByteBuf out);
  }

  public void writeRequest(OpenFlowVersion version, int xid, ByteBuf out) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    int start = begin(version, MessageType.MULTIPART_REQUEST, xid, out);
    if (number == FLOWS.number && v10) {
      Match10.write(Match.ANY, out);
      out.writeByte(all).writeByte(0).writeShort(PortNumbers10.toWire(PortNumbers.ANY));
    } else if (number == FLOWS.number) {
      out.writeInt(all << 24).writeInt(PortNumbers.ANY).writeInt(PortNumbers.ANY);
      Oxm.write(Match.ANY, out.writeZero(20));
    } else if (all != 0 && v10) {
      out.writeShort(all).writeZero(6);
    } else if (all != 0) {
      out.writeInt(all).writeInt(0);
    }
    MessageType.finish(start, out);
  }

  private int begin(OpenFlowVersion version, int type, int xid, ByteBuf out) {
    int start = MessageType.begin(version, type, xid, out);
    out.writeShort(number).writeZero(version == OpenFlowVersion.OF_1_0 ? 2 : 6);
    return start;
  }

  /** Returns whether OpenFlow 1.0 has this type, too. */
  public boolean existsInOpenFlow10() {
    return number <= PORT_COUNTERS.number;
  }

  /** Returns the type number of a request or reply. */
  public static int of(ByteBuf message) {
    return message.getUnsignedShort(message.readerIndex() + MessageType.HEADER_BYTES);
  }

  /** Returns whether more parts of a reply follow. */
  public static boolean hasMore(ByteBuf message) {
    return (message.getUnsignedShort(message.readerIndex() + MessageType.HEADER_BYTES + 2) & MORE)
        != 0;
  }

  /**
   * Reads one part of a reply. Rules that use extensions of other controllers are marked as not
   * {@linkplain FlowCounters#isFullyDecoded fully decoded}. Invalid items are omitted.
   */
  public List<T> read(ByteBuf message, DatapathId dpid) {
    if (of(message) != number) {
      throw new MalformedMessageException("multipart type " + of(message) + ", not " + number);
    }
    return reader.read(message, dpid);
  }

  private static <T> Reader<T> itemByItem(ItemReader<T> reader) {
    return (message, dpid) -> {
      OpenFlowVersion version = MessageType.negotiatedVersion(message);
      ByteBuf in = MessageType.body(message).skipBytes(version == OpenFlowVersion.OF_1_0 ? 4 : 8);
      List<T> items = new ArrayList<>();
      while (in.readableBytes() >= MIN_ITEM_BYTES) {
        try {
          items.add(reader.read(in, version, dpid));
        } catch (UnsupportedFeatureException | IllegalArgumentException e) {
          continue;
        }
      }
      return items;
    };
  }

  /** Returns the parts of the reply to a request, each short enough for the 16-bit length. */
  public List<ByteBuf> reply(ByteBuf request, List<T> items, ByteBufAllocator alloc) {
    OpenFlowVersion version = MessageType.negotiatedVersion(request);
    List<ByteBuf> parts = new ArrayList<>();
    for (int i = 0; i < items.size() || parts.isEmpty(); ) {
      ByteBuf part = alloc.buffer();
      begin(version, MessageType.MULTIPART_REPLY, MessageType.xid(request), part);
      while (i < items.size() && part.readableBytes() < FULL_PART_BYTES) {
        writer.write(items.get(i++), version, part);
      }
      part.setShort(MessageType.HEADER_BYTES + 2, i < items.size() ? MORE : 0);
      MessageType.finish(0, part);
      parts.add(part);
    }
    return parts;
  }

  // ---- items

  private static void write(SwitchDescription text, OpenFlowVersion version, ByteBuf out) {
    Setup.write(text.manufacturer(), 256, out);
    Setup.write(text.hardware(), 256, out);
    Setup.write(text.software(), 256, out);
    Setup.write(text.serialNumber(), 32, out);
    Setup.write(text.datapath(), 256, out);
  }

  private static <B extends MultipartReplyBody> B body(ByteBuf message, Class<B> type) {
    return type.cast(
        OpenFlowJavaReader.read(message, MultipartReplyMessage.class).getMultipartReplyBody());
  }

  private static List<SwitchDescription> descriptions(ByteBuf message, DatapathId dpid) {
    MultipartReplyDesc desc = body(message, MultipartReplyDescCase.class).getMultipartReplyDesc();
    return List.of(
        new SwitchDescription(
            desc.getMfrDesc(),
            desc.getHwDesc(),
            desc.getSwDesc(),
            desc.getSerialNum(),
            desc.getDpDesc()));
  }

  private static List<Setup.PortStatus> ports(ByteBuf message, DatapathId dpid) {
    if (MessageType.negotiatedVersion(message) == OpenFlowVersion.OF_1_4) {
      return itemByItem((in, version, id) -> Setup.port14(/* removed= */ false, in, id))
          .read(message, dpid);
    }
    // Some switches append port properties, as in later OpenFlow versions. OpenFlowJava cannot read
    // them.
    int ports = (message.readableBytes() - HEADER_BYTES) / PORT_BYTES;
    ByteBuf known = message.slice(message.readerIndex(), HEADER_BYTES + ports * PORT_BYTES);
    var reply = body(known, MultipartReplyPortDescCase.class).getMultipartReplyPortDesc();
    return reply.nonnullPorts().stream()
        .map(port -> Setup.status(/* removed= */ false, port, /* v10= */ false, dpid))
        .toList();
  }

  private static void write(FlowCounters flow, OpenFlowVersion version, ByteBuf out) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    int start = out.writerIndex();
    FlowRule rule = flow.rule();
    out.writeShort(0).writeByte(rule.table()).writeByte(0);
    if (v10) {
      Match10.write(rule.match(), out);
    }
    writeDuration(flow.durationMillis(), out);
    out.writeShort(rule.priority());
    out.writeShort(rule.idleTimeoutSeconds()).writeShort(rule.hardTimeoutSeconds());
    out.writeZero(6);
    out.writeLong(rule.cookie()).writeLong(flow.packets()).writeLong(flow.bytes());
    if (!v10) {
      Oxm.write(rule.match(), out);
    }
    Actions.writeInstructions(rule, v10, out);
    out.setShort(start, out.writerIndex() - start);
  }

  private static FlowCounters flow(ByteBuf all, OpenFlowVersion version, DatapathId dpid) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    int length = all.readUnsignedShort();
    if (length < 2) {
      throw new MalformedMessageException("flow statistics of " + length + " bytes");
    }
    ByteBuf in = all.readSlice(length - 2);
    int table = in.readUnsignedByte();
    Match match = v10 ? Match10.read(in.skipBytes(1)) : Match.ANY;
    FlowRule.Builder rule = FlowRule.on(dpid).table(v10 ? 0 : table);
    long durationMillis = readDuration(in.skipBytes(v10 ? 0 : 1));
    rule.priority(in.readUnsignedShort());
    rule.idleTimeoutSeconds(in.readUnsignedShort()).hardTimeoutSeconds(in.readUnsignedShort());
    rule.cookie(in.skipBytes(6).readLong());
    long packets = in.readLong();
    long bytes = in.readLong();
    List<String> fields = new ArrayList<>(0);
    List<String> actions = new ArrayList<>(0);
    match = v10 ? match : Oxm.readMatch(in, collectReasonsIn(fields));
    Actions.readInstructions(in, v10, match, rule.match(match), collectReasonsIn(actions));
    return new FlowCounters(rule.build(), packets, bytes, durationMillis, fields, actions);
  }

  /** Appends a duration as seconds and nanoseconds. */
  static void writeDuration(long millis, ByteBuf out) {
    out.writeInt((int) (millis / 1000)).writeInt((int) (millis % 1000) * 1_000_000);
  }

  /** Reads a duration, and returns it in milliseconds. */
  static long readDuration(ByteBuf in) {
    return in.readUnsignedInt() * 1000 + in.readUnsignedInt() / 1_000_000;
  }

  private static void write(TableCounters table, OpenFlowVersion version, ByteBuf out) {
    out.writeByte(table.table()).writeZero(version == OpenFlowVersion.OF_1_0 ? 43 : 3);
    out.writeInt((int) table.rules()).writeLong(table.lookups()).writeLong(table.matches());
  }

  private static TableCounters table(ByteBuf in, OpenFlowVersion version, DatapathId dpid) {
    int table = in.readUnsignedByte();
    in.skipBytes(version == OpenFlowVersion.OF_1_0 ? 43 : 3);
    return new TableCounters(table, in.readUnsignedInt(), in.readLong(), in.readLong());
  }

  private static Consumer<RuntimeException> collectReasonsIn(List<String> unknown) {
    return part -> {
      if (unknown.size() < MAX_UNKNOWN && !unknown.contains(part.getMessage())) {
        unknown.add(String.valueOf(part.getMessage()));
      }
    };
  }

  private static void write(PortCounters port, OpenFlowVersion version, ByteBuf out) {
    int start = out.writerIndex();
    switch (version) {
      case OF_1_0 -> out.writeShort(PortNumbers10.toWire(port.port())).writeZero(6);
      case OF_1_3 -> out.writeInt(port.port()).writeInt(0);
      case OF_1_4 ->
          out.writeShort(portCounterBytes(version))
              .writeShort(0)
              .writeInt(port.port())
              .writeZero(8);
    }
    out.writeLong(port.receivedPackets()).writeLong(port.sentPackets());
    out.writeLong(port.receivedBytes()).writeLong(port.sentBytes());
    out.writeLong(port.receivedDropped()).writeLong(port.sentDropped());
    out.writeLong(port.receivedErrors()).writeLong(port.sentErrors());
    out.writeZero(start + portCounterBytes(version) - out.writerIndex());
  }

  /** Returns the length of a port's statistics. In OpenFlow 1.4, properties may follow. */
  private static int portCounterBytes(OpenFlowVersion version) {
    return switch (version) {
      case OF_1_0 -> 104;
      case OF_1_3 -> 112;
      case OF_1_4 -> 80;
    };
  }

  private static PortCounters counters(ByteBuf all, OpenFlowVersion version, DatapathId dpid) {
    ByteBuf in =
        all.readSlice(
            version == OpenFlowVersion.OF_1_4
                ? all.getUnsignedShort(all.readerIndex())
                : portCounterBytes(version));
    int port =
        switch (version) {
          case OF_1_0 -> PortNumbers10.fromWire(in.getUnsignedShort(0));
          case OF_1_3 -> in.getInt(0);
          case OF_1_4 -> in.getInt(4);
        };
    in.skipBytes(version == OpenFlowVersion.OF_1_4 ? 16 : 8);
    return new PortCounters(
        port,
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong());
  }

  private static void writeGroup(EntryCounters group, OpenFlowVersion version, ByteBuf out) {
    out.writeShort(length(group)).writeShort(0).writeInt(group.id()).writeZero(8);
    writeCounts(group, out);
  }

  private static EntryCounters group(ByteBuf all, OpenFlowVersion version, DatapathId dpid) {
    int length = all.readUnsignedShort();
    return counts(all.skipBytes(2).readInt(), all.readSlice(length - 8).skipBytes(8));
  }

  private static void writeMeter(EntryCounters meter, OpenFlowVersion version, ByteBuf out) {
    writeCounts(meter, out.writeInt(meter.id()).writeShort(length(meter)).writeZero(10));
  }

  private static EntryCounters meter(ByteBuf all, OpenFlowVersion version, DatapathId dpid) {
    return counts(all.readInt(), all.readSlice(all.readUnsignedShort() - 6).skipBytes(10));
  }

  private static int length(EntryCounters entry) {
    return 40 + COUNT_BYTES * entry.parts().size();
  }

  /**
   * Writes the common end of group and meter statistics: the total, a duration, and a count for
   * each bucket or band.
   */
  private static void writeCounts(EntryCounters entry, ByteBuf out) {
    out.writeLong(entry.total().packets()).writeLong(entry.total().bytes()).writeZero(8);
    entry.parts().forEach(part -> out.writeLong(part.packets()).writeLong(part.bytes()));
  }

  private static EntryCounters counts(int id, ByteBuf in) {
    Count total = new Count(in.readLong(), in.readLong());
    List<Count> parts = new ArrayList<>();
    in.skipBytes(Math.min(8, in.readableBytes())); // OpenFlow 1.2 has no duration
    while (in.isReadable(COUNT_BYTES)) {
      parts.add(new Count(in.readLong(), in.readLong()));
    }
    return new EntryCounters(id, total, parts);
  }
}
