package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.PortFeaturesV10;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.PortReason;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.GetFeaturesOutput;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.PortGrouping;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.PortStatusMessage;

/**
 * Encodes and decodes the messages that set up a connection: features, configuration, roles and
 * ports. Features and ports are read with OpenFlowJava, which handles the quirks of old switches.
 */
public final class Setup {
  private static final int WHOLE_PACKET = 0xffff;
  private static final int NAME_BYTES = 16;
  private static final int MODIFIED = 2;
  private static final int DOWN = 1;
  private static final int LIVE = 4;

  /** A port that drops all it receives counts as down. Its counters would hide that. */
  private static final int NO_RECEIVE = 4;

  private static final int DELETED = 1;

  /** The length of a port in OpenFlow 1.4, with only its Ethernet property. */
  private static final int PORT_BYTES_14 = 72;

  /** A port feature flag of OpenFlow 1.0. */
  private static final int SPEED_10_GB = 0x40;

  private Setup() {}

  /**
   * An OFPT_FEATURES_REPLY message.
   *
   * @param auxiliary 0 for the main connection (OpenFlow 1.3)
   * @param ports the ports in OpenFlow 1.0. The list is empty in 1.3.
   */
  public record Features(DatapathId dpid, int tables, int auxiliary, List<Port> ports) {}

  /**
   * A port in an OFPT_PORT_STATUS message, or in the list of all ports.
   *
   * @param isLive whether it has the flag OFPPS_LIVE, which fast-failover groups watch
   */
  public record PortStatus(boolean removed, Port port, boolean isLive) {
    public PortStatus(Port port) {
      this(/* removed= */ false, port, port.up());
    }
  }

  /**
   * Loads OpenFlowJava in advance. Loading takes about a second, which would otherwise delay the
   * first switch.
   */
  public static void load() {
    DatapathId dummy = new DatapathId(0);
    Port port = new Port(dummy, 1, "", new MacAddress(0), true, 0);
    for (OpenFlowVersion version : OpenFlowVersion.values()) {
      ByteBuf scratch = Unpooled.buffer();
      writeChanged(version, port, scratch);
      portStatus(scratch, dummy);
      write(version, new Features(dummy, 1, 0, List.of()), 0, scratch.clear());
      features(scratch);
    }
  }

  /**
   * Appends an OFPT_SET_CONFIG that turns reassembly off and requests whole packets in packet-ins.
   */
  public static void writeSetConfig(OpenFlowVersion version, int xid, ByteBuf out) {
    int start = MessageType.begin(version, MessageType.SET_CONFIG, xid, out);
    MessageType.finish(start, out.writeShort(0).writeShort(WHOLE_PACKET));
  }

  /**
   * Appends an OFPT_SET_ASYNC (OpenFlow 1.3, section A.3.10). It differs from a switch's defaults
   * only in that a master also gets the packets whose time to live has expired.
   */
  public static void writeSetAsync(OpenFlowVersion version, int xid, ByteBuf out) {
    int start = MessageType.begin(version, MessageType.SET_ASYNC, xid, out);
    // The reasons of packet-ins, port changes and removed rules, each for a master and a slave.
    int[] reasons =
        version == OpenFlowVersion.OF_1_3
            ? new int[] {7, 0, 7, 7, 15, 0}
            : new int[] {63, 0, 7, 7, 63, 0};
    for (int i = 0; i < reasons.length; i++) {
      if (version == OpenFlowVersion.OF_1_4) {
        out.writeShort(i ^ 1).writeShort(8); // Its properties have the slave first.
      }
      out.writeInt(reasons[i]);
    }
    MessageType.finish(start, out);
  }

  // ---- features (OpenFlow 1.3, section A.3.1; 1.0, section 5.3.1)

  public static void write(OpenFlowVersion version, Features features, int xid, ByteBuf out) {
    int start = MessageType.begin(version, MessageType.FEATURES_REPLY, xid, out);
    out.writeLong(features.dpid().value()).writeInt(0).writeByte(features.tables());
    out.writeByte(features.auxiliary()).writeZero(10);
    features.ports().forEach(port -> write(port, version, out));
    MessageType.finish(start, out);
  }

  public static Features features(ByteBuf message) {
    GetFeaturesOutput reply = OpenFlowJavaReader.read(message, GetFeaturesOutput.class);
    DatapathId dpid = new DatapathId(reply.getDatapathId().longValue());
    int auxiliary = reply.getAuxiliaryId() == null ? 0 : reply.getAuxiliaryId().intValue();
    List<Port> ports =
        reply.nonnullPhyPort().stream()
            .map(port -> port(port, MessageType.isVersion10(message), dpid))
            .toList();
    return new Features(dpid, reply.getTables().intValue(), auxiliary, ports);
  }

  // ---- roles (OpenFlow 1.3, section A.3.9)

  /**
   * Appends a role message.
   *
   * @param type OFPT_ROLE_REQUEST or OFPT_ROLE_REPLY
   */
  public static void write(
      OpenFlowVersion version, int type, RoleReply role, int xid, ByteBuf out) {
    int start = MessageType.begin(version, type, xid, out);
    out.writeInt(role.role().ordinal()).writeInt(0).writeLong(role.generation());
    MessageType.finish(start, out);
  }

  public static RoleReply role(ByteBuf message) {
    ByteBuf in = MessageType.body(message);
    Role role = Role.values()[in.readInt()];
    return new RoleReply(role, in.skipBytes(4).readLong());
  }

  // ---- ports (OpenFlow 1.3, section A.2.1; 1.0, section 5.2.1)

  /** Appends a port-status message for a modified port. */
  public static void writeChanged(OpenFlowVersion version, Port port, ByteBuf out) {
    int start = MessageType.begin(version, MessageType.PORT_STATUS, 0, out);
    write(port, version, out.writeByte(MODIFIED).writeZero(7));
    MessageType.finish(start, out);
  }

  public static PortStatus portStatus(ByteBuf message, DatapathId dpid) {
    if (MessageType.negotiatedVersion(message) == OpenFlowVersion.OF_1_4) {
      ByteBuf in = MessageType.body(message);
      return port14(in.readByte() == DELETED, in.skipBytes(7), dpid);
    }
    PortStatusMessage status = OpenFlowJavaReader.read(message, PortStatusMessage.class);
    boolean removed = status.getReason() == PortReason.OFPPRDELETE;
    return status(removed, status, MessageType.isVersion10(message), dpid);
  }

  /** Appends an ofp_port, or an ofp_phy_port of OpenFlow 1.0. */
  static void write(Port port, OpenFlowVersion version, ByteBuf out) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    boolean v14 = version == OpenFlowVersion.OF_1_4;
    if (v10) {
      out.writeShort(PortNumbers10.toWire(port.number())).writeBytes(port.mac().toBytes());
    } else {
      out.writeInt(port.number()).writeShort(v14 ? PORT_BYTES_14 : 0).writeShort(0);
      out.writeBytes(port.mac().toBytes()).writeShort(0);
    }
    write(port.name(), NAME_BYTES, out);
    out.writeInt(0).writeInt(port.up() ? v10 ? 0 : LIVE : DOWN);
    if (v14) {
      out.writeShort(0).writeShort(32).writeInt(0);
    }
    out.writeInt(SPEED_10_GB).writeZero(12);
    if (!v10) {
      out.writeInt((int) port.speedKbps()).writeInt((int) port.speedKbps());
    }
  }

  /** Reads an ofp_port of OpenFlow 1.4 (section 7.2.1), whose speed is in a property. */
  static PortStatus port14(boolean removed, ByteBuf all, DatapathId dpid) {
    ByteBuf in = all.readSlice(all.getUnsignedShort(all.readerIndex() + 4));
    int number = in.readInt();
    MacAddress mac = new MacAddress(Oxm.readLong(in.skipBytes(4), 6));
    String name =
        in.skipBytes(2)
            .readCharSequence(NAME_BYTES, StandardCharsets.UTF_8)
            .toString()
            .split("\0", 2)[0];
    int configuration = in.readInt();
    int state = in.readInt();
    boolean up = ((configuration | state) & DOWN) == 0 && (configuration & NO_RECEIVE) == 0;
    long speedKbps = 0;
    while (in.isReadable(4)) {
      int type = in.readUnsignedShort();
      int length = in.readUnsignedShort();
      ByteBuf property = in.readSlice(Math.max(0, length - 4 + Oxm.padding(length)));
      speedKbps = type == 0 ? property.getUnsignedInt(20) : speedKbps;
    }
    return new PortStatus(
        removed, new Port(dpid, number, name, mac, up, speedKbps), (state & LIVE) != 0);
  }

  static PortStatus status(boolean removed, PortGrouping read, boolean v10, DatapathId dpid) {
    Port port = port(read, v10, dpid);
    return new PortStatus(removed, port, v10 ? port.up() : read.getState().getLive());
  }

  private static Port port(PortGrouping port, boolean v10, DatapathId dpid) {
    int number = port.getPortNo().intValue();
    boolean down =
        v10
            ? port.getConfigV10().getPortDown()
                || port.getConfigV10().getNoRecv()
                || port.getStateV10().getLinkDown()
            : port.getConfig().getPortDown()
                || port.getConfig().getNoRecv()
                || port.getState().getLinkDown();
    return new Port(
        dpid,
        v10 ? PortNumbers10.fromWire(number) : number,
        port.getName() == null ? "" : port.getName(),
        MacAddress.parse(port.getHwAddr().getValue()),
        !down,
        v10 ? speedKbps(port.getCurrentFeaturesV10()) : port.getCurrSpeed().longValue());
  }

  private static long speedKbps(PortFeaturesV10 features) {
    if (features.get_10gbFd()) {
      return 10_000_000;
    } else if (features.get_1gbFd() || features.get_1gbHd()) {
      return 1_000_000;
    } else if (features.get_100mbFd() || features.get_100mbHd()) {
      return 100_000;
    }
    return features.get_10mbFd() || features.get_10mbHd() ? 10_000 : 0;
  }

  /** Appends text to a field of fixed length, truncated if need be, with zeros at the end. */
  static void write(String text, int length, ByteBuf out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int used = Math.min(bytes.length, length - 1);
    out.writeBytes(bytes, 0, used).writeZero(length - used);
  }
}
