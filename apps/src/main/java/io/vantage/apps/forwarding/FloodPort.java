package io.vantage.apps.forwarding;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.northbound.AppContext;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a port for flooded frames. It is stored in the cookie of the port's flood rule, so
 * every replica knows what each switch may be doing, even a disconnected one.
 *
 * @param isOpen whether flooded frames enter and leave by the port
 * @param hadLink whether the port has had a link since it last had a host
 * @param identity the low bits of the port's MAC address, which show if the port was replaced
 */
record FloodPort(ConnectPoint port, boolean isOpen, boolean hadLink, int identity) {
  private static final long OPEN = 1L << 32;
  private static final long HAD_LINK = 1L << 33;

  FloodPort(Port port, boolean isOpen, boolean hadLink) {
    this(port.connectPoint(), isOpen, hadLink, (int) port.mac().value());
  }

  static boolean isStoredIn(FlowRule rule) {
    return rule.priority() == ForwardingLayout.FLOOD_FROM_PORT
        && rule.table() != Stage.SOURCES.ordinal()
        && rule.match().get(Field.IN_PORT).isPresent();
  }

  /** Returns whether a rule stores a port that is open, or whose closing is not confirmed yet. */
  static boolean mayBeOpen(FlowEntry entry) {
    return isStoredIn(entry.rule()) && (entry.isPending() || of(entry).isOpen);
  }

  static FloodPort of(FlowEntry entry) {
    FlowRule rule = entry.rule();
    return new FloodPort(
        new ConnectPoint(rule.dpid(), rule.match().get(Field.IN_PORT).orElseThrow().number()),
        (rule.cookie() & OPEN) != 0,
        (rule.cookie() & HAD_LINK) != 0,
        (int) rule.cookie());
  }

  /** Returns the stored states of a switch's present ports, by port number. */
  static SortedMap<Integer, FloodPort> stored(AppContext context, DatapathId dpid) {
    SortedMap<Integer, FloodPort> states = new TreeMap<>();
    for (FlowEntry entry : context.rules().entries(dpid, each -> isStoredIn(each.rule()))) {
      FloodPort state = of(entry);
      Port port = context.network().topology().ports().get(state.port);
      if (entry.state() != FlowState.PENDING_REMOVE
          && port != null
          && (int) port.mac().value() == state.identity) {
        states.put(port.number(), state);
      }
    }
    return states;
  }

  long cookie() {
    return (isOpen ? OPEN : 0) | (hadLink ? HAD_LINK : 0) | Integer.toUnsignedLong(identity);
  }
}
