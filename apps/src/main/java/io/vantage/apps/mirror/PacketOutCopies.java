package io.vantage.apps.mirror;

import io.vantage.apps.policy.RuleList;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies the mirrors of a switch to packet-outs whose frames have not passed that switch's tables,
 * such as the first packet of a flow. Thread-safe.
 */
final class PacketOutCopies implements PacketInterceptor {
  private static final int MAX_SEEN = 65_536;

  /** How long a packet-in is remembered. This is longer than any packet waits in the controller. */
  private static final Duration SEEN_LIFETIME = Duration.ofSeconds(4);

  private final NetworkView view;
  private final ExpiringSet<SeenFrame> recentPacketIns;

  /** Caches the mirror rules of each switch, sorted by descending priority. */
  private final Map<DatapathId, List<FlowRule>> rules = new ConcurrentHashMap<>();

  /** A frame that came from a switch as a packet-in, so that switch has already mirrored it. */
  private record SeenFrame(DatapathId dpid, int frameHash) {}

  PacketOutCopies(AppContext context) {
    this.view = context.network();
    this.recentPacketIns = new ExpiringSet<>(MAX_SEEN, SEEN_LIFETIME, context::nanoTime);
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed
              && isMirror(changed.entry().rule())) {
            rules.remove(changed.entry().rule().dpid());
          } else if (event instanceof NetworkEvent.PartitionRestored
              || event instanceof NetworkEvent.SwitchChanged) {
            rules.clear();
          }
        });
  }

  private static boolean isMirror(FlowRule rule) {
    return RuleList.isPolicyRule(rule) && rule.owner().equals(Mirror.NAME);
  }

  private List<FlowRule> rulesOn(DatapathId dpid) {
    return rules.computeIfAbsent(
        dpid, id -> DesiredRules.rulesOn(view, id, PacketOutCopies::isMirror).toList());
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    if (!rulesOn(from.id()).isEmpty()) {
      SeenFrame frame = new SeenFrame(from.id(), Arrays.hashCode(packet.data()));
      recentPacketIns.renew(frame);
    }
    return false;
  }

  @Override
  public List<Action> copies(DatapathId dpid, byte[] frame) {
    List<FlowRule> mirrors = rulesOn(dpid);
    if (mirrors.isEmpty()
        || recentPacketIns.contains(new SeenFrame(dpid, Arrays.hashCode(frame)))) {
      return List.of();
    }
    PacketFields packet = new PacketFields(PortNumbers.CONTROLLER, 0, frame);
    return mirrors.stream()
        .filter(rule -> packet.meets(rule.match()))
        .findFirst()
        .map(FlowRule::actions)
        .orElse(List.of());
  }
}
