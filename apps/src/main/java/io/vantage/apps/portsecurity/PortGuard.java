package io.vantage.apps.portsecurity;

import io.vantage.apps.policy.Policy;
import io.vantage.apps.support.HeldPackets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.IpPrefix;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Step;
import io.vantage.northbound.Switch;
import io.vantage.northbound.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs the {@link PortSecurity} app on one replica, for the switches whose master it is. */
final class PortGuard {
  private static final int MAX_PORTS = 16_384;

  private final InternalContext context;
  private final Bindings bindings;
  private final RuleReconciler reconciler;
  private final BindingUpdates updates;
  private final HeldPackets held;
  private final ExpiringSet<FlowRule> muted;
  private final ExpiringSet<ConnectPoint> reported;

  PortGuard(InternalContext context) {
    this.context = context;
    bindings = new Bindings(context);
    held = new HeldPackets(context);
    muted = new ExpiringSet<>(MAX_PORTS, Duration.ofSeconds(1), context::nanoTime);
    reported = new ExpiringSet<>(MAX_PORTS, SenderRules.MUTE_TIME, context::nanoTime);
    reconciler = RuleReconciler.onMasters(context).dependsOn(Input.PORTS, bindings);
    updates = new BindingUpdates(context, bindings);
    context.onPacketIn(PacketKind.UNCHECKED, this::hold);
  }

  void configure(List<PortLine> lines) {
    bindings.lines = lines;
    updates.request();
    reconciler.setPlanner((image, _) -> sw -> rulesOf(sw, image));
  }

  private Step<DesiredRules> rulesOf(SwitchInfo sw, NetworkView image) {
    if (!sw.hasOvsExtensions()) {
      return Step.done(Policy.block(sw, Stage.SOURCES, PortSecurity.NAME));
    }
    Set<Wait> waits = new HashSet<>();
    SenderRules builder = new SenderRules(sw);
    List<FlowRule> rules = new ArrayList<>(builder.common());
    for (Port port : image.topology().portsOf(sw.id())) {
      ConnectPoint at = port.connectPoint();
      FlowRule trust = builder.trust(port.number());
      // A link that returns must work at once, even without the controller.
      boolean awaitsLink =
          !(port.up() && context.isSettled(at))
              && context.rulesIn(image).get(trust.key()).isPresent();
      if (awaitsLink && port.up()) {
        waits.add(new Wait.Discovery(sw.id()));
      }
      rules.addAll(
          bindings.isTrusted(at) || awaitsLink
              ? List.of(trust)
              : builder.of(port.number(), bindings.sendersAt(at)));
    }
    return new Step<>(DesiredRules.of(rules), waits);
  }

  private boolean hold(PacketIn packet, Switch from) {
    EthernetFrame.parse(packet.data())
        .ifPresent(
            frame -> held.sendOrHold(packet, isUrgent -> admit(frame, packet, from, isUrgent)));
    return true;
  }

  /**
   * Returns a frame to its switch once that lets it pass, or reports it. Returns false while the
   * frame must wait.
   */
  private boolean admit(EthernetFrame frame, PacketIn packet, Switch from, boolean hasWaited) {
    PacketFields fields = new PacketFields(packet);
    Optional<FlowEntry> deciding =
        context.network().rules(from.id()).ownedBy(context.name()).stream()
            .filter(entry -> fields.meets(entry.rule().match()))
            .findFirst();
    Port port = context.network().topology().ports().get(packet.receivedAt());
    if (deciding.isEmpty() || deciding.get().isPending() || port == null) {
      return false;
    }
    FlowRule rule = deciding.get().rule();
    if (rule.cookie() != PacketKind.UNCHECKED_COOKIE) {
      return from.packetOut(packet, PortNumbers.TABLE);
    }
    if (!context.isEdge(port.connectPoint())) {
      return false;
    }
    boolean isRejected = !SenderRules.learns(rule);
    if (isRejected && muted.add(SenderRules.mute(rule, port.number()))) {
      from.installEphemeral(SenderRules.mute(rule, port.number()));
    }
    // The rules for a new port or a new lease may be on their way, so a rejection counts only after
    // a while.
    boolean isRefused =
        isRejected ? hasWaited : !bindings.claim(port, frame.src(), frame.sourceAddress());
    if (isRefused && reported.add(port.connectPoint())) {
      context.reportBlocked(
          port.connectPoint(),
          "port-security drops frames with mac=%s%s. If they are not spoofed, add a line for this port to the app's setting bindings"
              .formatted(
                  frame.src(),
                  frame.sourceAddress().map(ip -> " ip=" + IpPrefix.of(ip)).orElse("")));
    }
    return isRefused;
  }
}
