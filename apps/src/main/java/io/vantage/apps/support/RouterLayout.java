package io.vantage.apps.support;

import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkView;

/** What other apps and the tracer must know about the rules of the app "router". */
public final class RouterLayout {
  /** The name of the app, which owns its rules. */
  public static final String OWNER = "router";

  /** The MAC address of all gateways. */
  public static final MacAddress MAC = MacAddress.parse("02:56:4e:52:54:52");

  /** The table that chooses the next hop by the longest prefix. */
  public static final int ROUTE_TABLE = Stage.FORWARDING.ordinal() + 1;

  /** The table that readdresses a frame to its next hop. */
  public static final int NEIGHBOUR_TABLE = ROUTE_TABLE + 1;

  private RouterLayout() {}

  /** Returns the key of a rule that the router has on each of its switches. */
  public static FlowKey entry(DatapathId dpid) {
    return new FlowKey(
        dpid,
        Stage.FORWARDING.ordinal(),
        TableLayout.ROUTER_PRIORITY,
        Match.of(Field.ETH_DST.is(MAC)));
  }

  /** Returns whether the router has rules in this network. */
  public static boolean isActive(NetworkView view) {
    return view.topology().switches().values().stream()
        .filter(SwitchInfo::canResubmit)
        .findFirst()
        .flatMap(sw -> view.flow(entry(sw.id())))
        .isPresent();
  }
}
