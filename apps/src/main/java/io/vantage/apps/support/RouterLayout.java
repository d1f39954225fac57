package io.vantage.apps.support;

import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.net.InetAddress;

/** What other apps and the tracer must know about the rules of the app "router". */
public final class RouterLayout {
  /** The name of the app, which owns its rules. */
  public static final String OWNER = "router";

  /** The MAC address of all gateways. */
  public static final MacAddress MAC = MacAddress.parse("02:56:4e:52:54:52");

  /** The link-local address of the router, from which it sends router advertisements. */
  public static final InetAddress LINK_LOCAL = Frames.linkLocal(MAC);

  /** The table that chooses the next hop by the longest prefix. */
  public static final int ROUTE_TABLE = Stage.ROUTES.ordinal();

  /** The table that readdresses a frame to its next hop. */
  public static final int NEIGHBOUR_TABLE = Stage.NEIGHBOURS.ordinal();

  /**
   * Marks a reply that has passed NAT. While a packet is routed, the register holds its next hop.
   */
  public static final Field IS_TRANSLATED = Field.REG12;

  private static final int NAT_PRIORITY = TableLayout.ROUTER_PRIORITY + 3;

  private RouterLayout() {}

  /** Returns the key of a rule that the router has on each of its switches. */
  public static FlowKey entry(DatapathId dpid) {
    return new FlowKey(
        dpid,
        Stage.DESTINATIONS.ordinal(),
        TableLayout.ROUTER_PRIORITY,
        Match.of(Field.ETH_DST.is(MAC)));
  }

  /** Returns whether an event may change the result of {@link #isActive}. */
  public static boolean startsOrStops(NetworkEvent event) {
    return event instanceof NetworkEvent.FlowChanged changed
        && changed.entry().rule().priority() == TableLayout.ROUTER_PRIORITY
        && changed.entry().rule().owner().equals(OWNER);
  }

  /** Returns whether the router has rules in this network. */
  public static boolean isActive(NetworkView view) {
    return view.topology().switches().values().stream()
        .filter(SwitchInfo::canResubmit)
        .findFirst()
        .flatMap(sw -> view.flow(entry(sw.id())))
        .isPresent();
  }

  /**
   * Returns the key of the rule that translates the packets to a neighbour on the outside. It is on
   * that neighbour's switch, because the replies arrive there whatever links have failed.
   */
  public static FlowKey translation(Host host) {
    return natKey(
        host.location().dpid(), host, Field.ETH_SRC.is(MAC), Field.ETH_DST.is(host.mac()));
  }

  /**
   * Returns the key of the rule for the connections that a neighbour on the outside opens. Every
   * switch has it, so it also shows that the host needs NAT wherever it moves.
   */
  public static FlowKey openedOutside(DatapathId dpid, Host host) {
    return natKey(
        dpid, host, Field.ETH_SRC.is(host.mac()), Field.ETH_DST.is(MAC), IS_TRANSLATED.is(0));
  }

  private static FlowKey natKey(DatapathId dpid, Host host, MatchField... match) {
    return new FlowKey(
        dpid,
        Stage.DESTINATIONS.ordinal(),
        NAT_PRIORITY,
        Match.of(Field.VLAN_VID.is(host.vlan()), MatchField.IPV4).and(match));
  }

  /**
   * Returns whether a host has moved to a switch that does not translate for it yet. Packets would
   * then reach it with their inside addresses.
   */
  public static boolean awaitsNat(NetworkView view, Host host) {
    return isOutside(view, host) && view.flow(translation(host)).isEmpty();
  }

  /** Returns whether a frame must be translated before it leaves a switch. */
  public static boolean needsNat(
      NetworkView view, DatapathId dpid, EthernetFrame frame, Host receiver) {
    return frame.src().equals(MAC)
        && frame.ethType() == EthernetFrame.IPV4
        && receiver.location().dpid().equals(dpid)
        && isOutside(view, receiver);
  }

  private static boolean isOutside(NetworkView view, Host host) {
    return view.flow(openedOutside(host.location().dpid(), host))
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .isPresent();
  }
}
