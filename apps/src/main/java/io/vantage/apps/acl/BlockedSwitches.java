package io.vantage.apps.acl;

import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.ClosedSwitch;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import io.vantage.northbound.SwitchMemo;
import java.util.List;

/**
 * Keeps the apps from forwarding for a switch that cannot enforce the denials. Its blocking rule
 * does not stop packet-outs, and a restarted switch with OpenFlow 1.0 sends all packets to the
 * controller until it has that rule again. Thread-safe.
 */
final class BlockedSwitches implements PacketInterceptor {
  private final OwnRules rules;
  private final SwitchMemo<Boolean> isBlocked =
      new SwitchMemo<>((own, dpid) -> own.on(dpid, ClosedSwitch::isClosedBy).findAny().isPresent());

  BlockedSwitches(InternalContext context) {
    rules = context.rules();
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    return false;
  }

  @Override
  public List<Action> onPacketOut(DatapathId dpid, int inPort, byte[] frame, List<Action> actions) {
    return isBlocked.get(rules, dpid)
            && EthernetHeader.isComplete(frame)
            && !Frames.isOwn(new MacAddress(EthernetHeader.src(frame)))
        ? List.of()
        : actions;
  }
}
