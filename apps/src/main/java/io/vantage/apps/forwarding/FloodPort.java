package io.vantage.apps.forwarding;

import io.vantage.apps.forwarding.plan.PortRole;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.northbound.OwnRules;
import java.util.List;

/**
 * The role of a port, as it is stored in the cookie of its flood rule. So every replica knows what
 * each switch may be doing, even a disconnected one.
 *
 * @param identity the low bits of the port's MAC address, which show if the port was replaced
 */
record FloodPort(ConnectPoint port, PortRole role, int identity) {
  private static final long OPEN = 1L << 32;
  private static final long HAS_LINK = 1L << 33;

  FloodPort(Port port, PortRole role) {
    this(port.connectPoint(), role, (int) port.mac().value());
  }

  static boolean isStoredIn(FlowRule rule) {
    return rule.priority() == ForwardingLayout.FLOOD_FROM_PORT
        && rule.table() != Stage.SOURCES.ordinal()
        && rule.match().get(Field.IN_PORT).isPresent();
  }

  /** Returns the flood rules of a switch's ports, in any state. */
  static List<FlowEntry> entriesOn(DatapathId dpid, OwnRules rules) {
    return rules
        .entries(dpid, ForwardingLayout.FLOOD_FROM_PORT, ForwardingLayout.FLOOD_FROM_PORT)
        .stream()
        .filter(entry -> isStoredIn(entry.rule()))
        .toList();
  }

  static FloodPort of(FlowRule rule) {
    PortRole ifOpen = (rule.cookie() & HAS_LINK) != 0 ? PortRole.TREE : PortRole.EDGE;
    return new FloodPort(
        new ConnectPoint(rule.dpid(), rule.match().get(Field.IN_PORT).orElseThrow().number()),
        (rule.cookie() & OPEN) != 0 ? ifOpen : PortRole.BLOCKED,
        (int) rule.cookie());
  }

  boolean isOpen() {
    return role.isOpen();
  }

  long cookie() {
    return (isOpen() ? OPEN : 0)
        | (role == PortRole.EDGE ? 0 : HAS_LINK)
        | Integer.toUnsignedLong(identity);
  }
}
