package io.vantage.openflow.protocol;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.FrameText;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.GroupMod;
import io.vantage.southbound.SwitchMessage.MeterMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.util.List;
import java.util.StringJoiner;

/**
 * Describes OpenFlow messages for people, each in one line. Rules have the syntax of {@code
 * ovs-ofctl}. A message must have a whole header, but may otherwise be malformed.
 */
public final class MessageText {
  /** The names of OpenFlow 1.4 by number (sections 7.1 and 7.3), without their prefixes. */
  private static final List<String> TYPES =
      words(
          """
          HELLO ERROR ECHO_REQUEST ECHO_REPLY EXPERIMENTER FEATURES_REQUEST FEATURES_REPLY
          GET_CONFIG_REQUEST GET_CONFIG_REPLY SET_CONFIG PACKET_IN FLOW_REMOVED PORT_STATUS PACKET_OUT
          FLOW_MOD GROUP_MOD PORT_MOD TABLE_MOD MULTIPART_REQUEST MULTIPART_REPLY BARRIER_REQUEST
          BARRIER_REPLY QUEUE_GET_CONFIG_REQUEST QUEUE_GET_CONFIG_REPLY ROLE_REQUEST ROLE_REPLY
          GET_ASYNC_REQUEST GET_ASYNC_REPLY SET_ASYNC METER_MOD ROLE_STATUS TABLE_STATUS
          REQUESTFORWARD BUNDLE_CONTROL BUNDLE_ADD_MESSAGE
          """);

  private static final List<String> MULTIPART_TYPES =
      words(
          """
          DESC FLOW AGGREGATE TABLE PORT_STATS QUEUE GROUP GROUP_DESC GROUP_FEATURES METER
          METER_CONFIG METER_FEATURES TABLE_FEATURES PORT_DESC
          """);
  private static final List<String> FLOW_COMMANDS =
      words("ADD MODIFY MODIFY_STRICT DELETE DELETE_STRICT");
  private static final List<String> PACKET_IN_REASONS = words("no_match action invalid_ttl");
  private static final List<String> BUNDLE_STEPS =
      words("open opened close closed commit committed discard discarded");

  private static final List<String> PORT_FLAGS =
      words("port_down no_stp no_recv no_recv_stp no_flood no_fwd no_packet_in");

  private static final int ALL_GROUPS = 0xffff_fffc;
  private static final int ALL_METERS = -1;
  private static final int ANY_GROUP = -1;
  private static final int COOKIE_MASK_INDEX = 16;
  private static final int OUT_PORT_INDEX = 36;
  private static final int OUT_PORT_INDEX_10 = 68;
  private static final int FLOW_COMMAND_INDEX_10 = 57;
  private static final int FLOW_TABLE_INDEX = 24;
  private static final byte ALL_TABLES = -1;

  private MessageText() {}

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+", -1));
  }

  private static String name(List<String> names, int number) {
    return number < names.size() ? names.get(number) : String.valueOf(number);
  }

  /** Returns the name of a message's type in its version, such as {@code PACKET_IN}. */
  public static String type(ByteBuf message) {
    String name =
        switch (Continuations.subtype(message)) {
          case Continuations.SET_PACKET_IN_FORMAT -> "SET_PACKET_IN_FORMAT";
          case Continuations.PACKET_IN2 -> "PACKET_IN";
          case Continuations.RESUME -> "RESUME";
          default -> name(TYPES, MessageType.of(message));
        };
    return MessageType.isVersion10(message)
        ? name.replace("MULTIPART", "STATS").replace("EXPERIMENTER", "VENDOR")
        : name;
  }

  /** Returns the most important contents of a message, or says why it cannot be read. */
  public static String details(ByteBuf message, DatapathId dpid) {
    try {
      int added = Bundles.offsetOfAddedMessage(message);
      if (added > 0) {
        ByteBuf inner = message.slice().skipBytes(added);
        return "bundle: " + type(inner) + " " + decode(inner, dpid);
      }
      return Bundles.step(message)
          .map(step -> "bundle: " + name(BUNDLE_STEPS, step))
          .orElseGet(() -> decode(message, dpid));
    } catch (UnsupportedFeatureException
        | UnsupportedOperationException
        | IllegalArgumentException e) {
      return message.readableBytes() + " bytes, not decoded: " + e.getMessage();
    } catch (RuntimeException e) {
      return message.readableBytes() + " bytes, malformed";
    }
  }

  private static String decode(ByteBuf message, DatapathId dpid) {
    if (Continuations.isPacketIn(message) || Continuations.isResume(message)) {
      return text(Continuations.read(message, dpid));
    }
    return switch (MessageType.of(message)) {
      case MessageType.HELLO -> "OpenFlow " + Hello.offered(message);
      case MessageType.ERROR ->
          Errors.read(
                  message,
                  OpenFlowVersion.fromWire(MessageType.version(message))
                      .orElse(OpenFlowVersion.OF_1_3))
              .text();
      case MessageType.FEATURES_REPLY ->
          "dpid=0x%x tables=%d"
              .formatted(Setup.features(message).dpid().value(), Setup.features(message).tables());
      case MessageType.SET_CONFIG, MessageType.GET_CONFIG_REPLY ->
          "miss_send_len=" + MessageType.body(message).skipBytes(2).readUnsignedShort();
      case MessageType.PACKET_IN -> text(Events.packetIn(message, dpid));
      case MessageType.FLOW_REMOVED -> text(Events.flowRemoved(message, dpid));
      case MessageType.PORT_STATUS -> text(Setup.portStatus(message, dpid));
      case MessageType.FLOW_MOD -> flowMod(message, dpid);
      case MessageType.PACKET_OUT -> text((PacketOut) Commands.read(message, dpid));
      case MessageType.GROUP_MOD -> text((GroupMod) Commands.read(message, dpid));
      case MessageType.METER_MOD -> text((MeterMod) Commands.read(message, dpid));
      case MessageType.PORT_MOD -> portMod(message);
      case MessageType.MULTIPART_REQUEST -> name(MULTIPART_TYPES, MultipartType.of(message));
      case MessageType.MULTIPART_REPLY ->
          name(MULTIPART_TYPES, MultipartType.of(message))
              + ", "
              + message.readableBytes()
              + " bytes";
      case MessageType.ROLE_REQUEST, MessageType.ROLE_REPLY ->
          Setup.role(message).role() + " generation=" + Setup.role(message).generation();
      default ->
          message.readableBytes() > MessageType.HEADER_BYTES
              ? message.readableBytes() + " bytes"
              : "";
    };
  }

  /**
   * Reads every flow-mod as an addition, because other controllers also send commands that {@link
   * Commands} lacks.
   */
  private static String flowMod(ByteBuf message, DatapathId dpid) {
    ByteBuf addition = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(message));
    boolean v10 = MessageType.isVersion10(message);
    int commandIndex = v10 ? FLOW_COMMAND_INDEX_10 : FLOW_TABLE_INDEX + 1;
    String command = name(FLOW_COMMANDS, addition.getUnsignedByte(commandIndex));
    boolean inAllTables = !v10 && addition.getByte(FLOW_TABLE_INDEX) == ALL_TABLES;
    if (inAllTables) {
      addition.setByte(FLOW_TABLE_INDEX, 0);
    }
    FlowRule rule = ((FlowMod) Commands.read(addition.setByte(commandIndex, 0), dpid)).rule();
    String text =
        command.startsWith("DELETE")
            ? withoutActions(rule) + deletionFilters(message)
            : RuleText.text(rule);
    return command + " " + (inAllTables ? text.replace("table=0", "table=all") : text);
  }

  /** Returns what limits a deletion besides its match (OpenFlow 1.3, section 6.4). */
  private static String deletionFilters(ByteBuf message) {
    ByteBuf in = message.slice();
    boolean v10 = MessageType.isVersion10(in);
    int port =
        v10
            ? PortNumbers10.fromWire(in.getUnsignedShort(OUT_PORT_INDEX_10))
            : in.getInt(OUT_PORT_INDEX);
    int group = v10 ? ANY_GROUP : in.getInt(OUT_PORT_INDEX + Integer.BYTES);
    long mask = v10 ? 0 : in.getLong(COOKIE_MASK_INDEX);
    return (mask == 0 ? "" : ",cookie_mask=0x" + Long.toHexString(mask))
        + (port == PortNumbers.ANY ? "" : ",out_port=" + PortNumbers.text(port))
        + (group == ANY_GROUP ? "" : ",out_group=" + Integer.toUnsignedString(group));
  }

  private static String withoutActions(FlowRule rule) {
    return RuleText.text(rule).replaceFirst(" actions=.*", "");
  }

  private static String text(PacketIn packet) {
    return "in_port=%s reason=%s: %s"
        .formatted(
            PortNumbers.text(packet.inPort()),
            name(PACKET_IN_REASONS, packet.reason()),
            FrameText.text(packet.data()));
  }

  private static String text(PacketOut packet) {
    return "in_port=%s actions=%s: %s"
        .formatted(
            PortNumbers.text(packet.inPort()),
            ActionText.text(packet.actions()),
            packet.bufferId() == PacketIn.NO_BUFFER
                ? FrameText.text(packet.data())
                : "buffer " + packet.bufferId());
  }

  private static String text(FlowRemoved removed) {
    return "%s %s, after %d packets"
        .formatted(
            removed.reason(), withoutActions(removed.flow().rule()), removed.flow().packets());
  }

  private static String text(Setup.PortStatus status) {
    String state = status.port().up() ? "up" : "down";
    return "port %s (%s) is %s"
        .formatted(
            PortNumbers.text(status.port().number()),
            CharMatcher.javaIsoControl().replaceFrom(status.port().name(), '?'),
            status.removed() ? "deleted" : state);
  }

  private static String text(GroupMod mod) {
    Group group = mod.group();
    StringJoiner text = new StringJoiner(",", mod.command() + " ", "");
    text.add("group_id=" + id(group.id(), ALL_GROUPS));
    if (mod.command() != SwitchMessage.Command.DELETE) {
      text.add("type=" + Ascii.toLowerCase(group.type().name()));
    }
    for (Group.Bucket bucket : group.buckets()) {
      String condition =
          switch (group.type()) {
            case SELECT -> "weight:" + bucket.weight() + ",";
            case FAST_FAILOVER -> "watch_port:" + PortNumbers.text(bucket.watchPort()) + ",";
            default -> "";
          };
      text.add("bucket=" + condition + ActionText.text(bucket.actions()));
    }
    return text.toString();
  }

  private static String text(MeterMod mod) {
    Meter meter = mod.meter();
    String rate = ",rate=" + meter.rate() + " " + Ascii.toLowerCase(meter.unit().name());
    return mod.command()
        + " meter="
        + id(meter.id(), ALL_METERS)
        + (mod.command() == SwitchMessage.Command.DELETE ? "" : rate);
  }

  private static String id(int id, int wildcard) {
    return id == wildcard ? "all" : Integer.toUnsignedString(id);
  }

  /** Lists the flags that a port-mod changes (OpenFlow 1.3, section A.3.4.3). */
  private static String portMod(ByteBuf message) {
    ByteBuf in = MessageType.body(message);
    boolean v10 = MessageType.isVersion10(message);
    int port = v10 ? PortNumbers10.fromWire(in.readUnsignedShort()) : in.readInt();
    int config = in.skipBytes(v10 ? 6 : 12).readInt(); // It follows the MAC address and padding.
    int mask = in.readInt();
    StringJoiner text = new StringJoiner(" ").add("port " + PortNumbers.text(port));
    for (int bit = 0; bit < PORT_FLAGS.size(); bit++) {
      if ((mask >> bit & 1) == 1) {
        text.add(PORT_FLAGS.get(bit) + "=" + (config >> bit & 1));
      }
    }
    return text.toString();
  }
}
