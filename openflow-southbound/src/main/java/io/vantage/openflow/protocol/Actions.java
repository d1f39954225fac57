package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.UnsupportedFeatureException.skipIfUnsupported;

import io.netty.buffer.ByteBuf;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.ActionType;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Field.Protocol;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.text.ActionText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes and decodes actions (OpenFlow 1.3, section A.2.5, and 1.0, section 5.2.4) and
 * instructions (OpenFlow 1.3, section A.2.4).
 */
final class Actions {
  private static final int OUTPUT = 0;
  private static final int SET_FIELD = 25;
  static final int EXPERIMENTER = 0xffff;

  /** An action type of OpenFlow 1.0. */
  private static final int STRIP_VLAN = 3;

  /** The action of OpenFlow 1.0 that sends a packet to a queue of a port. */
  private static final int ENQUEUE = 11;

  /** The action type of a field that no action of OpenFlow 1.0 can set. */
  private static final int NO_ACTION = 0;

  private static final int GOTO_TABLE = 1;
  private static final int WRITE_METADATA = 2;
  private static final int WRITE_ACTIONS = 3;

  /** OpenFlow forbids setting the ingress port. Open vSwitch allows it under this older header. */
  private static final int NXM_IN_PORT = 0x0000_0002;

  private static final int APPLY_ACTIONS = 4;
  private static final int CLEAR_ACTIONS = 5;
  private static final int METER = 6;

  private static final Field[] FIELDS = Field.values();

  private Actions() {}

  /** Appends a rule's instructions, or its actions in OpenFlow 1.0. */
  static void writeInstructions(FlowRule rule, boolean v10, ByteBuf out) {
    if (v10) {
      write(rule.actions(), /* v10= */ true, out);
      return;
    }
    if (rule.meter().isPresent()) {
      out.writeShort(METER).writeShort(8).writeInt(rule.meter().getAsInt());
    }
    List<Action> actions = rule.actions();
    int applied = actions.size();
    while (applied > 0 && actions.get(applied - 1).isInstruction()) {
      applied--;
    }
    if (applied > 0) {
      writeList(APPLY_ACTIONS, actions.subList(0, applied), out);
    }
    for (Action instruction : actions.subList(applied, actions.size())) {
      if (instruction instanceof Action.WriteMetadata write) {
        out.writeShort(WRITE_METADATA)
            .writeShort(24)
            .writeInt(0)
            .writeLong(write.value())
            .writeLong(write.mask());
      } else if (instruction instanceof Action.WriteActions write) {
        writeList(WRITE_ACTIONS, write.actions(), out);
      } else {
        writeList(CLEAR_ACTIONS, List.of(), out);
      }
    }
    if (rule.gotoTable().isPresent()) {
      // The table ID is one byte, followed by three bytes of padding.
      out.writeShort(GOTO_TABLE).writeShort(8).writeInt(rule.gotoTable().getAsInt() << 24);
    }
  }

  private static void writeList(int instruction, List<Action> actions, ByteBuf out) {
    int start = out.writerIndex();
    out.writeShort(instruction).writeShort(0).writeInt(0);
    write(actions, /* v10= */ false, out);
    finish(start, out);
  }

  /** Pads an action or instruction, and fills in its length. */
  static void finish(int start, ByteBuf out) {
    out.writeZero(Oxm.padding(out.writerIndex() - start));
    out.setShort(start + 2, out.writerIndex() - start);
  }

  /**
   * Reads what {@link #writeInstructions} writes, up to the end of {@code in}.
   *
   * @param match the rule's match. OpenFlow 1.0 has the same actions for TCP and UDP ports, so only
   *     the match shows which are meant.
   * @param skipped receives the reason for each instruction or action that Vantage cannot express
   */
  static void readInstructions(
      ByteBuf in,
      boolean v10,
      Match match,
      FlowRule.Builder rule,
      Consumer<RuntimeException> skipped) {
    if (v10) {
      rule.actions(read(in, /* v10= */ true, match.fields().contains(MatchField.UDP), skipped));
      return;
    }
    // A switch runs the instructions in a fixed order, whatever their order in the message.
    Map<Integer, List<Action>> byType = new HashMap<>();
    while (in.isReadable()) {
      int type = in.readUnsignedShort();
      ByteBuf body = readBody("instruction", type, in);
      switch (type) {
        case GOTO_TABLE -> rule.gotoTable(body.readUnsignedByte());
        case METER -> rule.meter(body.readInt());
        case APPLY_ACTIONS -> byType.put(type, readList(body, skipped));
        case CLEAR_ACTIONS -> byType.put(type, List.of(new Action.ClearActions()));
        case WRITE_ACTIONS ->
            byType.put(type, List.of(new Action.WriteActions(readList(body, skipped))));
        case WRITE_METADATA ->
            byType.put(
                type,
                List.of(new Action.WriteMetadata(body.skipBytes(4).readLong(), body.readLong())));
        default -> skipped.accept(new UnsupportedFeatureException(describe("instruction", type)));
      }
    }
    List<Action> actions = new ArrayList<>();
    for (int type : List.of(APPLY_ACTIONS, CLEAR_ACTIONS, WRITE_ACTIONS, WRITE_METADATA)) {
      actions.addAll(byType.getOrDefault(type, List.of()));
    }
    rule.actions(actions);
  }

  private static List<Action> readList(ByteBuf instruction, Consumer<RuntimeException> skipped) {
    return read(instruction.skipBytes(4), /* v10= */ false, /* udp= */ false, skipped);
  }

  private static String describe(String what, int type) {
    return type == EXPERIMENTER ? "experimenter " + what : what + " " + type;
  }

  /**
   * Appends a list of actions.
   *
   * @param v10 whether to write OpenFlow 1.0
   * @throws UnsupportedOperationException if the version lacks one of the actions
   */
  static void write(List<Action> actions, boolean v10, ByteBuf out) {
    for (int i = 0; i < actions.size(); i++) {
      Action action = actions.get(i);
      if (action instanceof Action.Output output) {
        write(output, v10, out);
      } else if (action instanceof Action.SetField set) {
        write(set.field(), v10, out);
      } else if (!v10) {
        write13(action, out);
      } else if (action instanceof Action.PopVlan) {
        out.writeShort(STRIP_VLAN).writeShort(8).writeInt(0);
      } else if (action instanceof Action.SetQueue queue
          && i + 2 < actions.size()
          && actions.get(i + 1) instanceof Action.Output output
          && actions.get(i + 2) instanceof Action.PopQueue) {
        out.writeShort(ENQUEUE).writeShort(16).writeShort(PortNumbers10.toWire(output.port()));
        out.writeZero(6).writeInt(queue.queue());
        i += 2;
      } else {
        throw new UnsupportedOperationException(
            "OpenFlow 1.0 has no action " + ActionText.text(action));
      }
    }
  }

  private static void write13(Action action, ByteBuf out) {
    if (action.isInstruction()) {
      throw new UnsupportedOperationException("only a rule can have " + ActionText.text(action));
    } else if (!NiciraActions.write(action, out)) {
      ActionType<?> type = ActionType.of(action);
      // A short argument goes into the upper bits, followed by padding.
      out.writeShort(type.code())
          .writeShort(8)
          .writeInt(type.numberOf(action) << (Integer.SIZE - type.bits()));
    }
  }

  private static void write(Action.Output output, boolean v10, ByteBuf out) {
    if (v10) {
      out.writeShort(OUTPUT).writeShort(8);
      out.writeShort(PortNumbers10.toWire(output.port())).writeShort(output.maxLength());
    } else {
      out.writeShort(OUTPUT).writeShort(16).writeInt(output.port());
      out.writeShort(output.maxLength()).writeShort(0).writeInt(0);
    }
  }

  private static void write(MatchField set, boolean v10, ByteBuf out) {
    if (!set.isExact() || set.equals(MatchField.UNTAGGED)) {
      throw new UnsupportedOperationException("a set-field action cannot set " + set);
    }
    int type = v10 ? set.field().openFlow10Layout().setActionType() : SET_FIELD;
    if (type == NO_ACTION) {
      throw new UnsupportedOperationException("OpenFlow 1.0 cannot set " + set);
    }
    int start = out.writerIndex();
    out.writeShort(type).writeShort(0);
    if (v10) {
      Match10.writeValue(set, out);
    } else if (set.field() == Field.IN_PORT) {
      out.writeInt(NXM_IN_PORT).writeShort(PortNumbers10.toWire(set.number()));
    } else {
      Oxm.write(set, out);
    }
    finish(start, out);
  }

  /**
   * Reads actions up to the end of {@code in}.
   *
   * @param udp whether transport ports in OpenFlow 1.0 belong to UDP, not TCP
   */
  static List<Action> read(
      ByteBuf in, boolean v10, boolean udp, Consumer<RuntimeException> skipped) {
    List<Action> actions = new ArrayList<>(2);
    while (in.isReadable()) {
      int type = in.readUnsignedShort();
      ByteBuf body = readBody("action", type, in);
      if (v10 && type == ENQUEUE) {
        Action output = new Action.Output(PortNumbers10.fromWire(body.readUnsignedShort()));
        Collections.addAll(
            actions,
            new Action.SetQueue(body.skipBytes(6).readInt()),
            output,
            new Action.PopQueue());
      } else {
        skipIfUnsupported(
            skipped, () -> actions.add(v10 ? read10(type, body, udp) : read13(type, body)));
      }
    }
    return actions;
  }

  /** Reads the length of an action or instruction, and returns its body. */
  static ByteBuf readBody(String what, int type, ByteBuf in) {
    int length = in.readUnsignedShort();
    if (length < 8) {
      throw new MalformedMessageException(what + " " + type + " of " + length + " bytes");
    }
    return in.readSlice(length - 4);
  }

  static Action read13(int type, ByteBuf in) {
    if (type == OUTPUT) {
      return new Action.Output(in.readInt(), in.readUnsignedShort());
    } else if (type == SET_FIELD) {
      return new Action.SetField(
          in.getInt(in.readerIndex()) == NXM_IN_PORT
              ? Field.IN_PORT.is(
                  PortNumbers10.fromWire(in.skipBytes(Integer.BYTES).readUnsignedShort()))
              : Oxm.read(in));
    } else if (type == EXPERIMENTER) {
      return NiciraActions.read(in);
    }
    return readListed(type, in)
        .orElseThrow(() -> new UnsupportedFeatureException("action " + type));
  }

  /** Reads an action of {@link ActionType#ALL}, if there is one with this code. */
  static Optional<Action> readListed(int type, ByteBuf in) {
    for (ActionType<?> each : ActionType.ALL) {
      if (each.code() == type) {
        return Optional.of(each.maker().apply(in.readInt() >>> (Integer.SIZE - each.bits())));
      }
    }
    return Optional.empty();
  }

  private static Action read10(int type, ByteBuf in, boolean udp) {
    if (type == OUTPUT) {
      int port = PortNumbers10.fromWire(in.readUnsignedShort());
      return new Action.Output(port, in.readUnsignedShort());
    } else if (type == STRIP_VLAN) {
      return new Action.PopVlan();
    }
    for (Field field : FIELDS) {
      if (field.openFlow10Layout().setActionType() == type
          && field.protocol() != (udp ? Protocol.TCP : Protocol.UDP)) {
        return new Action.SetField(Match10.readValue(field, 0, in));
      }
    }
    throw new UnsupportedFeatureException(describe("action", type));
  }
}
