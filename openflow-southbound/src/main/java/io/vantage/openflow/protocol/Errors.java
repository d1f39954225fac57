package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes OFPT_ERROR, and translates its type and code into names (OpenFlow 1.3,
 * section A.4.4, and 1.0, section 5.4.4).
 */
public final class Errors {
  /** The type of an error that Vantage creates itself, if the version cannot express a message. */
  private static final int NOT_EXPRESSIBLE = -1;

  private static final int HELLO_FAILED = 0;
  private static final int EXPERIMENTER = 0xffff;
  static final int QUOTE_OFFSET = 12;
  private static final int QUOTED_BYTES = 64;

  /** The error names. Each line has a type, the prefix of its codes, and the codes from 0 on. */
  private static final List<String[]> NAMES_13 =
      table(
          """
          HELLO_FAILED OFPHFC INCOMPATIBLE EPERM
          BAD_REQUEST OFPBRC BAD_VERSION BAD_TYPE BAD_MULTIPART BAD_EXPERIMENTER BAD_EXP_TYPE \
            EPERM BAD_LEN BUFFER_EMPTY BUFFER_UNKNOWN BAD_TABLE_ID IS_SLAVE BAD_PORT BAD_PACKET \
            MULTIPART_BUFFER_OVERFLOW
          BAD_ACTION OFPBAC BAD_TYPE BAD_LEN BAD_EXPERIMENTER BAD_EXP_TYPE BAD_OUT_PORT \
            BAD_ARGUMENT EPERM TOO_MANY BAD_QUEUE BAD_OUT_GROUP MATCH_INCONSISTENT UNSUPPORTED_ORDER \
            BAD_TAG BAD_SET_TYPE BAD_SET_LEN BAD_SET_ARGUMENT
          BAD_INSTRUCTION OFPBIC UNKNOWN_INST UNSUP_INST BAD_TABLE_ID UNSUP_METADATA \
            UNSUP_METADATA_MASK BAD_EXPERIMENTER BAD_EXP_TYPE BAD_LEN EPERM
          BAD_MATCH OFPBMC BAD_TYPE BAD_LEN BAD_TAG BAD_DL_ADDR_MASK BAD_NW_ADDR_MASK \
            BAD_WILDCARDS BAD_FIELD BAD_VALUE BAD_MASK BAD_PREREQ DUP_FIELD EPERM
          FLOW_MOD_FAILED OFPFMFC UNKNOWN TABLE_FULL BAD_TABLE_ID OVERLAP EPERM BAD_TIMEOUT \
            BAD_COMMAND BAD_FLAGS
          GROUP_MOD_FAILED OFPGMFC GROUP_EXISTS INVALID_GROUP WEIGHT_UNSUPPORTED OUT_OF_GROUPS \
            OUT_OF_BUCKETS CHAINING_UNSUPPORTED WATCH_UNSUPPORTED LOOP UNKNOWN_GROUP CHAINED_GROUP \
            BAD_TYPE BAD_COMMAND BAD_BUCKET BAD_WATCH EPERM
          PORT_MOD_FAILED OFPPMFC BAD_PORT BAD_HW_ADDR BAD_CONFIG BAD_ADVERTISE EPERM
          TABLE_MOD_FAILED OFPTMFC BAD_TABLE BAD_CONFIG EPERM
          QUEUE_OP_FAILED OFPQOFC BAD_PORT BAD_QUEUE EPERM
          SWITCH_CONFIG_FAILED OFPSCFC BAD_FLAGS BAD_LEN EPERM
          ROLE_REQUEST_FAILED OFPRRFC STALE UNSUP BAD_ROLE
          METER_MOD_FAILED OFPMMFC UNKNOWN METER_EXISTS INVALID_METER UNKNOWN_METER BAD_COMMAND \
            BAD_FLAGS BAD_RATE BAD_BURST BAD_BAND BAD_BAND_DETAIL OUT_OF_METERS OUT_OF_BANDS
          TABLE_FEATURES_FAILED OFPTFFC BAD_TABLE BAD_METADATA BAD_TYPE BAD_LEN BAD_ARGUMENT EPERM
          """);

  private static final List<String[]> NAMES_10 =
      table(
          """
          HELLO_FAILED OFPHFC INCOMPATIBLE EPERM
          BAD_REQUEST OFPBRC BAD_VERSION BAD_TYPE BAD_STAT BAD_VENDOR BAD_SUBTYPE EPERM BAD_LEN \
            BUFFER_EMPTY BUFFER_UNKNOWN
          BAD_ACTION OFPBAC BAD_TYPE BAD_LEN BAD_VENDOR BAD_VENDOR_TYPE BAD_OUT_PORT BAD_ARGUMENT \
            EPERM TOO_MANY BAD_QUEUE
          FLOW_MOD_FAILED OFPFMFC ALL_TABLES_FULL OVERLAP EPERM BAD_EMERG_TIMEOUT BAD_COMMAND \
            UNSUPPORTED
          PORT_MOD_FAILED OFPPMFC BAD_PORT BAD_HW_ADDR
          QUEUE_OP_FAILED OFPQOFC BAD_PORT BAD_QUEUE EPERM
          """);

  private Errors() {}

  private static List<String[]> table(String text) {
    return text.lines().map(line -> line.split(" +")).toList();
  }

  /**
   * Returns an OpenFlow 1.3 error by the name of its code, such as {@code OFPGMFC_GROUP_EXISTS}.
   */
  public static SwitchError named(String code) {
    return named(OpenFlowVersion.OF_1_3, code);
  }

  /**
   * Returns an error by the name of its code. If the version lacks that code, the error is {@code
   * OFPBRC_BAD_TYPE}.
   */
  public static SwitchError named(OpenFlowVersion version, String name) {
    List<String[]> types = version == OpenFlowVersion.OF_1_0 ? NAMES_10 : NAMES_13;
    for (int type = 0; type < types.size(); type++) {
      List<String> names = List.of(types.get(type));
      String prefix = names.get(1) + "_";
      int code =
          name.startsWith(prefix)
              ? names.subList(2, names.size()).indexOf(name.substring(prefix.length()))
              : -1;
      if (code >= 0) {
        return of(version, type, code);
      }
    }
    return named(version, "OFPBRC_BAD_TYPE");
  }

  /** Reads an OFPT_ERROR message. */
  public static SwitchError read(ByteBuf message, OpenFlowVersion version) {
    int body = message.readerIndex() + MessageType.HEADER_BYTES;
    int type = message.getUnsignedShort(body);
    int code = message.getUnsignedShort(body + 2);
    return of(version, type, code);
  }

  /**
   * Appends the error for a refused message. The error contains a copy of the beginning of that
   * message. A packet-out is copied in full, and a hello is not copied at all.
   */
  public static void write(SwitchError error, ByteBuf request, ByteBuf out) {
    int limit =
        switch (MessageType.of(request)) {
          case MessageType.HELLO -> 0;
          case MessageType.PACKET_OUT -> 0xffff - QUOTE_OFFSET;
          default -> QUOTED_BYTES;
        };
    int quoted = Math.min(limit, request.readableBytes());
    out.writeByte(MessageType.version(request))
        .writeByte(MessageType.ERROR)
        .writeShort(QUOTE_OFFSET + quoted);
    out.writeInt(MessageType.xid(request)).writeShort(error.type()).writeShort(error.code());
    out.writeBytes(request, request.readerIndex(), quoted);
  }

  /** Returns the error for a message that could not be encoded for the switch. */
  public static SwitchError notExpressible(RuntimeException reason) {
    return new SwitchError(NOT_EXPRESSIBLE, 0, reason.getMessage(), Kind.OTHER);
  }

  static SwitchError of(OpenFlowVersion version, int type, int code) {
    List<String[]> types = version == OpenFlowVersion.OF_1_0 ? NAMES_10 : NAMES_13;
    if (type >= types.size()) {
      String unknown = type == EXPERIMENTER ? "OFPET_EXPERIMENTER" : "error type " + type;
      return new SwitchError(type, code, unknown + "/" + code, Kind.OTHER);
    }
    String[] names = types.get(type);
    String name = code + 2 < names.length ? names[1] + "_" + names[code + 2] : code + "";
    Kind kind = type == HELLO_FAILED ? Kind.HELLO_FAILED : kind(name);
    return new SwitchError(type, code, "OFPET_" + names[0] + "/" + name, kind);
  }

  private static Kind kind(String codeName) {
    return switch (codeName) {
      case "OFPBRC_IS_SLAVE" -> Kind.IS_SLAVE;
      case "OFPRRFC_STALE" -> Kind.STALE_GENERATION;
      case "OFPFMFC_TABLE_FULL", "OFPFMFC_ALL_TABLES_FULL" -> Kind.TABLE_FULL;
      case "OFPBAC_BAD_OUT_PORT", "OFPBRC_BAD_PORT", "OFPPMFC_BAD_PORT", "OFPQOFC_BAD_PORT" ->
          Kind.BAD_PORT;
      case "OFPGMFC_GROUP_EXISTS", "OFPMMFC_METER_EXISTS" -> Kind.ALREADY_EXISTS;
      case "OFPGMFC_UNKNOWN_GROUP", "OFPMMFC_UNKNOWN_METER" -> Kind.NOT_FOUND;
      case "OFPGMFC_CHAINED_GROUP" -> Kind.GROUP_IN_USE;
      case "OFPBAC_MATCH_INCONSISTENT" -> Kind.MATCH_INCONSISTENT;
      default -> Kind.OTHER;
    };
  }

  /**
   * Returns the packet-out that an error quotes in full, as Open vSwitch does. Empty if it quotes
   * another message, or only the beginning of one.
   */
  public static Optional<PacketOut> quotedPacketOut(ByteBuf error, DatapathId dpid) {
    ByteBuf quote = error.slice().skipBytes(QUOTE_OFFSET).slice();
    boolean complete =
        quote.readableBytes() >= MessageType.HEADER_BYTES
            && quote.getUnsignedShort(2) == quote.readableBytes();
    return complete && MessageType.of(quote) == MessageType.PACKET_OUT
        ? Optional.of((PacketOut) Commands.read(quote, dpid))
        : Optional.empty();
  }
}
