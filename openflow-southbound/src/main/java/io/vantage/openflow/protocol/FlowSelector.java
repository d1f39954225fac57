package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.Action;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.PortNumbers;

/**
 * Selects rules for a modification, a deletion or a request for statistics (OpenFlow 1.3, section
 * 6.4).
 *
 * @param table the table, or {@link #ALL_TABLES}
 * @param match a rule's match must be this one, or a more specific one
 * @param cookieMask the bits in which a rule's cookie must equal {@code cookie}
 * @param outPort a port to which a rule must output, or {@link PortNumbers#ANY}
 * @param outGroup a group to which a rule must output, or {@link #ANY_GROUP}
 */
public record FlowSelector(
    int table, Match match, long cookie, long cookieMask, int outPort, int outGroup) {
  public static final int ALL_TABLES = 0xff;
  public static final int ANY_GROUP = -1;

  public boolean selects(FlowRule rule) {
    return (table == ALL_TABLES || table == rule.table())
        && ((cookie ^ rule.cookie()) & cookieMask) == 0
        && match.covers(rule.match())
        && (outPort == PortNumbers.ANY
            || rule.allActions()
                .anyMatch(each -> each instanceof Action.Output output && output.port() == outPort))
        && (outGroup == ANY_GROUP
            || rule.allActions()
                .anyMatch(each -> each instanceof Action.ToGroup to && to.group() == outGroup));
  }

  /**
   * Reads a request for the statistics of rules, or for their sum (OpenFlow 1.3, section A.3.5.2).
   */
  public static FlowSelector ofRequest(ByteBuf message) {
    ByteBuf in = MessageType.body(message);
    if (MessageType.isVersion10(message)) {
      Match match = Match10.read(in.skipBytes(4));
      return new FlowSelector(
          in.readUnsignedByte(),
          match,
          0,
          0,
          PortNumbers10.fromWire(in.skipBytes(1).readUnsignedShort()),
          ANY_GROUP);
    }
    int table = in.skipBytes(8).readUnsignedByte();
    int outPort = in.skipBytes(3).readInt();
    int outGroup = in.readInt();
    long cookie = in.skipBytes(4).readLong();
    long cookieMask = in.readLong();
    return new FlowSelector(table, Oxm.readMatch(in), cookie, cookieMask, outPort, outGroup);
  }
}
