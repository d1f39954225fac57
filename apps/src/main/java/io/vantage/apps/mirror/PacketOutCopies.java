package io.vantage.apps.mirror;

import io.vantage.apps.policy.RuleList;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import io.vantage.northbound.SwitchMemo;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Applies the mirrors of a switch to packet-outs whose frames have not passed that switch's tables,
 * such as the first packet of a flow. Thread-safe.
 */
final class PacketOutCopies implements PacketInterceptor {
  private static final int MAX_SEEN = 65_536;

  /** How long a packet-in is remembered. This is longer than any packet waits in the controller. */
  private static final Duration SEEN_LIFETIME = Duration.ofSeconds(4);

  private final ExpiringSet<SeenFrame> recentPacketIns;

  /** Caches the mirror rules of each switch, sorted by descending priority. */
  private final SwitchMemo<List<FlowRule>> rules =
      new SwitchMemo<>((stored, dpid) -> stored.on(dpid, RuleList::isPolicyRule).toList());

  private final OwnRules own;

  /** A frame that came from a switch as a packet-in, so that switch has already mirrored it. */
  private record SeenFrame(DatapathId dpid, int frameHash) {}

  PacketOutCopies(InternalContext context) {

    this.recentPacketIns = new ExpiringSet<>(MAX_SEEN, SEEN_LIFETIME, context::nanoTime);
    this.own = context.rules();
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    if (!rules.get(own, from.id()).isEmpty()) {
      SeenFrame frame = new SeenFrame(from.id(), Arrays.hashCode(packet.data()));
      recentPacketIns.renew(frame);
    }
    return false;
  }

  @Override
  public List<Action> copies(DatapathId dpid, byte[] frame) {
    List<FlowRule> mirrors = rules.get(own, dpid);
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
