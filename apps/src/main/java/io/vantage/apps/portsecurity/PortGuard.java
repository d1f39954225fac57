package io.vantage.apps.portsecurity;

import io.vantage.apps.policy.Policy;
import io.vantage.apps.support.HeldPackets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.HostRules;
import io.vantage.northbound.Input;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Recomputation;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Runs the {@link PortSecurity} app on one replica, for the switches whose master it is. */
final class PortGuard {
  private static final int MAX_PORTS = 16_384;

  private final AppContext context;
  private final Bindings bindings;
  private final RuleReconciler reconciler;
  private final HeldPackets held;
  private final ExpiringSet<FlowRule> muted;
  private final ExpiringSet<ConnectPoint> reported;

  /** The rules that each switch may have now, by descending priority. */
  private final Function<DatapathId, List<FlowEntry>> storedRules;

  PortGuard(AppContext context) {
    this.context = context;
    bindings = new Bindings(context);
    held = new HeldPackets(context);
    muted = new ExpiringSet<>(MAX_PORTS, Duration.ofSeconds(1), context::nanoTime);
    reported = new ExpiringSet<>(MAX_PORTS, SenderRules.MUTE_TIME, context::nanoTime);
    storedRules =
        context.rules().cache(any -> true, dpid -> context.rules().entries(dpid, any -> true));
    reconciler =
        RuleReconciler.onMasters(context, HostRules.NONE)
            .dependsOn(Input.PORTS, bindings, Input.events(PortGuard::switchOfHost));
    context.onPacketIn(PacketKind.UNCHECKED, this::hold);
  }

  private static void switchOfHost(NetworkEvent event, Recomputation rules) {
    if (event instanceof NetworkEvent.HostChanged changed) {
      rules.request(changed.host().location().dpid());
    }
  }

  void configure(List<PortLine> lines) {
    bindings.lines = lines;
    reconciler.setDesired(this::rulesOf);
  }

  private DesiredRules rulesOf(SwitchInfo sw, Topology topology) {
    if (!sw.hasOvsExtensions()) {
      return Policy.block(sw, Stage.SOURCES, PortSecurity.NAME);
    }
    bindings.update(sw.id(), topology);
    SenderRules builder = new SenderRules(sw);
    List<FlowRule> rules = new ArrayList<>(builder.common());
    for (Port port : topology.portsOf(sw.id())) {
      ConnectPoint at = port.connectPoint();
      FlowRule trust = builder.trust(port.number());
      // A link that returns must work at once, even without the controller.
      boolean awaitsLink =
          !(port.up() && context.isSettled(at)) && context.rules().get(trust.key()).isPresent();
      if (awaitsLink && port.up()) {
        reconciler.retry(sw.id(), Optional.empty());
      }
      rules.addAll(
          bindings.isTrusted(at) || awaitsLink
              ? List.of(trust)
              : builder.of(port.number(), bindings.sendersAt(at)));
    }
    return DesiredRules.of(rules);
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
        storedRules.apply(from.id()).stream()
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
    boolean isRejected = rule.purpose().kind() == Purpose.Kind.REJECTION;
    if (isRejected && muted.add(SenderRules.mute(rule, port.number()))) {
      from.installEphemeral(SenderRules.mute(rule, port.number()));
    }
    // The rules for a new port or a new lease may be on their way, so a rejection counts only after
    // a while.
    boolean isRefused =
        isRejected ? hasWaited : !bindings.claim(port, frame.src(), sourceAddress(frame));
    if (isRefused && reported.add(port.connectPoint())) {
      context.reportBlocked(
          port.connectPoint(),
          "port-security drops frames with mac=%s%s. If they are not spoofed, add a line for this port to the app's setting bindings"
              .formatted(
                  frame.src(),
                  sourceAddress(frame).map(ip -> " ip=" + IpPrefix.of(ip)).orElse("")));
    }
    return isRefused;
  }

  private static Optional<InetAddress> sourceAddress(EthernetFrame frame) {
    return (frame.payload() instanceof Payload.Ip ip
            ? Optional.of(ip.src())
            : frame.claimedAddress())
        .filter(address -> !address.isAnyLocalAddress() && !address.isMulticastAddress());
  }
}
