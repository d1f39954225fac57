package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.UnsupportedFeatureException.STRICT;

import io.netty.buffer.ByteBuf;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;

/**
 * Any flow-mod that a controller can send (OpenFlow 1.3, section A.3.4.1, and 1.0, section 5.3.3).
 *
 * @param selector the rules to modify or delete
 * @param rule the rule to add, or the new instructions. For a deletion, only its priority matters.
 * @param bufferId a buffered packet to which the rule is applied, or {@link PacketIn#NO_BUFFER}
 * @param checksOverlap whether the addition must fail if a packet could also match another rule of
 *     the same priority
 */
public record FlowCommand(
    Kind kind, FlowSelector selector, FlowRule rule, int bufferId, boolean checksOverlap) {
  private static final int SEND_FLOW_REMOVED = 1;
  private static final int CHECK_OVERLAP = 2;

  /** The commands, in the order of their numbers. */
  public enum Kind {
    ADD,
    MODIFY,
    MODIFY_STRICT,
    DELETE,
    DELETE_STRICT;

    public boolean isStrict() {
      return this == MODIFY_STRICT || this == DELETE_STRICT;
    }

    public boolean deletes() {
      return this == DELETE || this == DELETE_STRICT;
    }
  }

  /** Returns whether this modification or deletion applies to a rule. */
  public boolean appliesTo(FlowRule other) {
    return selector.selects(other)
        && (!kind.isStrict()
            || (other.priority() == rule.priority() && other.match().equals(rule.match())));
  }

  /**
   * Reads a flow-mod.
   *
   * @throws UnsupportedFeatureException if Vantage lacks a field, an action or the command
   * @throws RuntimeException if the message is malformed, or its rule is invalid
   */
  public static FlowCommand read(ByteBuf message, DatapathId dpid) {
    ByteBuf in = MessageType.body(message);
    boolean v10 = MessageType.isVersion10(message);
    Match match = matchOf(message);
    long cookie = in.skipBytes(v10 ? Match10.BYTES : 0).readLong();
    long cookieMask = v10 ? 0 : in.readLong();
    int table = v10 ? 0 : in.readUnsignedByte();
    int command = v10 ? in.readUnsignedShort() : in.readUnsignedByte();
    if (command >= Kind.values().length) {
      throw new UnsupportedFeatureException("flow-mod command " + command);
    }
    Kind kind = Kind.values()[command];
    FlowRule.Builder rule =
        FlowRule.on(dpid)
            .table(table == FlowSelector.ALL_TABLES ? 0 : table)
            .match(match)
            .cookie(cookie);
    rule.idleTimeoutSeconds(in.readUnsignedShort()).hardTimeoutSeconds(in.readUnsignedShort());
    rule.priority(in.readUnsignedShort());
    int bufferId = in.readInt();
    int outPort = v10 ? PortNumbers10.fromWire(in.readUnsignedShort()) : in.readInt();
    int outGroup = v10 ? FlowSelector.ANY_GROUP : in.readInt();
    int flags = in.readUnsignedShort();
    rule.reportsRemoval((flags & SEND_FLOW_REMOVED) != 0);
    if (kind.deletes()) {
      return new FlowCommand(
          kind,
          new FlowSelector(table, match, cookie, cookieMask, outPort, outGroup),
          rule.build(),
          PacketIn.NO_BUFFER,
          false);
    }
    if (!v10) {
      int length = Oxm.length(in, in.skipBytes(2).readerIndex());
      in.skipBytes(length + Oxm.padding(length));
    }
    Actions.readInstructions(in, v10, match, rule, STRICT);
    FlowSelector selector =
        new FlowSelector(table, match, cookie, cookieMask, PortNumbers.ANY, FlowSelector.ANY_GROUP);
    return new FlowCommand(kind, selector, rule.build(), bufferId, (flags & CHECK_OVERLAP) != 0);
  }

  /** Reads only the match of a flow-mod. It throws the same exceptions as {@link #read}. */
  public static Match matchOf(ByteBuf message) {
    ByteBuf in = MessageType.body(message);
    return MessageType.isVersion10(message) ? Match10.read(in) : Oxm.readMatch(in.skipBytes(40));
  }
}
