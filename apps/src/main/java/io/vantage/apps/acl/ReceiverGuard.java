package io.vantage.apps.acl;

import io.vantage.apps.support.ForwardingLayout;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Applies the {@link ReceiverRules} to the frames of hosts that an app floods. Thread-safe. */
final class ReceiverGuard implements PacketInterceptor {
  private final NetworkView view;

  /** The rules of each switch, by descending priority. */
  private final Map<DatapathId, List<FlowRule>> cache = new ConcurrentHashMap<>();

  ReceiverGuard(AppContext context) {
    view = context.network();
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed) {
            FlowRule rule = changed.entry().rule();
            ForwardingLayout.guardedPort(rule).ifPresent(port -> cache.remove(rule.dpid()));
          } else if (event instanceof NetworkEvent.SwitchChanged
              || event instanceof NetworkEvent.PartitionRestored
              || event instanceof NetworkEvent.MoveEnded) {
            cache.clear();
          }
        });
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    return false;
  }

  @Override
  public List<Action> onPacketOut(DatapathId dpid, byte[] frame, List<Action> actions) {
    if (!EthernetHeader.isComplete(frame)
        || !EthernetHeader.isMulticast(EthernetHeader.dst(frame))
        || Frames.isOwn(new MacAddress(EthernetHeader.src(frame)))) {
      return actions;
    }
    List<FlowRule> rules =
        cache.computeIfAbsent(
            dpid,
            id ->
                DesiredRules.rulesOn(
                        view, id, rule -> ForwardingLayout.guardedPort(rule).isPresent())
                    .toList());
    return rules.isEmpty()
        ? actions
        : actions.stream()
            .filter(
                action ->
                    Egress.portOf(action)
                        .filter(port -> drops(rules, new PacketFields(port, 0, frame)))
                        .isEmpty())
            .toList();
  }

  private static boolean drops(List<FlowRule> rules, PacketFields packet) {
    return rules.stream()
        .filter(rule -> packet.meets(rule.match()))
        .findFirst()
        .filter(rule -> rule.actions().isEmpty())
        .isPresent();
  }
}
