package io.vantage.openflow.flow;

import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.NetworkView;
import java.util.List;

/**
 * Decides when to delete leftover rules. Confined to the switch's event loop.
 *
 * <p>A switch may have leftover Vantage rules that this cluster does not know, for example from
 * another cluster, or from before this cluster lost its data. Leftovers still carry traffic, so
 * they stay until all switches have had time to connect and the links are known. Ingress rules,
 * which match packets from an edge port, are deleted first. The next packet of each flow then goes
 * to the controller, which learns the sender and installs a new path. The remaining leftovers are
 * deleted last.
 */
final class Leftovers {

  /**
   * The time that all switches get to connect. Open vSwitch waits up to 8 s between attempts to
   * connect.
   */
  private static final int ALL_CONNECTED_SECONDS = 10;

  private final NetworkView view;
  private int secondsWithAllMasters;
  private boolean keepsAny;

  Leftovers(NetworkView view) {
    this.view = view;
  }

  /** Counts a second in which all switches have masters. Returns whether more rules can go now. */
  boolean tick() {
    return ++secondsWithAllMasters % ALL_CONNECTED_SECONDS == 0 && keepsAny;
  }

  /** Removes the rules that must stay for now from a list of unwanted rules. */
  void spare(List<FlowKey> unwanted) {
    keepsAny =
        unwanted.removeIf(
            key -> secondsWithAllMasters < (isIngressRule(key) ? 1 : 2) * ALL_CONNECTED_SECONDS);
  }

  /** Returns whether the rule matches packets from a port that is not linked to another switch. */
  private boolean isIngressRule(FlowKey key) {
    return key.match()
        .get(Field.IN_PORT)
        .filter(in -> !view.topology().hasLinkTo(new ConnectPoint(key.dpid(), in.number())))
        .isPresent();
  }
}
