package io.vantage.openflow.protocol;

import com.google.common.base.Ascii;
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
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.GroupMod;
import io.vantage.southbound.SwitchMessage.MeterMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import io.vantage.southbound.SwitchMessage.PortMod;
import java.util.List;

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
    String name = name(TYPES, MessageType.of(message));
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
      case MessageType.PORT_MOD -> text((PortMod) Commands.read(message, dpid));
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
    String text = command.startsWith("DELETE") ? withoutActions(rule) : RuleText.text(rule);
    return command + " " + (inAllTables ? text.replace("table=0", "table=all") : text);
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
            status.port().name(),
            status.removed() ? "deleted" : state);
  }

  private static String text(GroupMod mod) {
    StringBuilder text =
        new StringBuilder(
            mod.command()
                + " group_id="
                + Integer.toUnsignedString(mod.group().id())
                + ",type="
                + Ascii.toLowerCase(mod.group().type().name()));
    mod.group()
        .buckets()
        .forEach(bucket -> text.append(",bucket=").append(ActionText.text(bucket.actions())));
    return text.toString();
  }

  private static String text(MeterMod mod) {
    return "%s meter=%s,rate=%d %s"
        .formatted(
            mod.command(),
            Integer.toUnsignedString(mod.meter().id()),
            mod.meter().rate(),
            Ascii.toLowerCase(mod.meter().unit().name()));
  }

  private static String text(PortMod mod) {
    return (mod.enabled() ? "enable" : "disable") + " port " + PortNumbers.text(mod.port());
  }
}
