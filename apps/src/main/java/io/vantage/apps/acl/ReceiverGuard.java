package io.vantage.apps.acl;

import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.util.List;
import java.util.function.Function;

/** Applies the {@link ReceiverRules} to the frames of hosts that an app floods. Thread-safe. */
final class ReceiverGuard implements PacketInterceptor {

  /** The rules of each switch, by descending priority. */
  private final Function<DatapathId, List<FlowRule>> filters;

  private final NetworkView view;

  ReceiverGuard(InternalContext context) {
    view = context.network();
    OwnRules own = context.rules();
    filters =
        own.cache(ReceiverRules::isFilter, dpid -> own.on(dpid, ReceiverRules::isFilter).toList());
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    return false;
  }

  @Override
  public List<Action> onPacketOut(DatapathId dpid, byte[] frame, List<Action> actions) {
    if (!EthernetHeader.isComplete(frame)
        || Frames.isOwn(new MacAddress(EthernetHeader.src(frame)))) {
      return actions;
    }
    List<FlowRule> rules = filters.apply(dpid);
    return rules.isEmpty() || hasKnownReceiver(dpid, frame)
        ? actions
        : actions.stream()
            .filter(action ->
                Egress.portOf(action)
                    .filter(port -> drops(rules, new PacketFields(port, 0, frame)))
                    .isEmpty())
            .toList();
  }

  private boolean hasKnownReceiver(DatapathId dpid, byte[] frame) {
    Topology topology = view.topology();
    return topology
        .hostSeenFrom(
            dpid,
            new HostKey(new MacAddress(EthernetHeader.dst(frame)), EthernetHeader.vlan(frame)))
        .filter(host ->
            topology.isUp(host.location()) && topology.areJoined(dpid, host.location().dpid()))
        .isPresent();
  }

  private static boolean drops(List<FlowRule> rules, PacketFields packet) {
    return rules.stream()
        .filter(rule -> packet.meets(rule.match()))
        .findFirst()
        .filter(rule -> rule.actions().isEmpty())
        .isPresent();
  }
}
