package io.vantage.apps.segments;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Isolates the {@linkplain Segment segments} (virtual layer-2 networks) in the controller, by
 * filtering packet-ins and packet-outs. This is needed while a switch does not isolate them itself:
 * the switch has just connected, or a port is new. Runs on the event loops of the switches.
 */
final class SegmentGuard implements PacketInterceptor {
  /** An upper bound for the time that a frame waits in the controller. */
  private static final Duration MAX_HOLD_TIME = Duration.ofSeconds(4);

  /**
   * The lifetime of the temporary rule for a new host. It gives the leader enough time to install
   * the permanent rules.
   */
  private static final int TEMPORARY_RULE_SECONDS = 2;

  private final InternalContext context;
  private volatile DesiredPhase desired = DesiredPhase.steady(DesiredMembership.NONE);
  private volatile Optional<Resolved> resolved = Optional.empty();
  private volatile long changedNanos;

  private record Resolved(DesiredPhase desired, Map<ConnectPoint, Port> ports, Phase phase) {}

  SegmentGuard(InternalContext context) {
    this.context = context;
  }

  /** Returns the phase that the switches are in now. */
  Phase phase() {
    return resolve(desired, context.network().topology());
  }

  DesiredPhase desiredPhase() {
    return desired;
  }

  /** Resolves the ports of a phase. Each packet needs that, so it is done once for each change. */
  @SuppressWarnings("ReferenceEquality") // Both are immutable, and too large to compare.
  Phase resolve(DesiredPhase phase, Topology topology) {
    Optional<Resolved> last =
        resolved.filter(each -> each.desired == phase && each.ports == topology.ports());
    if (last.isEmpty()) {
      last = Optional.of(new Resolved(phase, topology.ports(), phase.resolve(topology)));
      resolved = last;
    }
    return last.get().phase;
  }

  void enter(DesiredPhase next) {
    changedNanos = context.nanoTime();
    desired = next;
  }

  /**
   * Drops packets that do not have the VLAN of their sender's segment. For a new host, installs a
   * temporary rule so that replies reach it at once.
   */
  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    Phase current = phase();
    ConnectPoint port = packet.receivedAt();
    // A packet-in with the interceptor cookie, such as a fragment, has not reached the table that
    // adds the segment's tag, so it cannot be checked yet.
    if (packet.cookie() == COOKIE
        || current.reserved().isEmpty()
        || !PortNumbers.mayHaveHost(port.port())
        || !context.paths().isEdge(port)) {
      return false;
    }
    Optional<Host> sender =
        EthernetFrame.parse(packet.data())
            .map(frame -> Neighbours.sender(frame, port))
            .filter(current::determinesVlanOf);
    if (sender.isEmpty()) {
      return false;
    }
    Host host = sender.get();
    if (!current.vlansOf(host.mac(), port).contains(host.vlan())) {
      return true;
    }
    if (!host.mac().isMulticast() && context.isEdge(port)) {
      learnHost(host, current, from);
    }
    return false;
  }

  private void learnHost(Host host, Phase current, Switch from) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(from.id());
    List<Host> known = topology.hostsAt(host.location());
    boolean isNew = known.stream().noneMatch(each -> each.mac().equals(host.mac()));
    boolean needsHostRule =
        current.isMember(host.mac())
            || known.stream().anyMatch(each -> current.isMember(each.mac()));
    if (isNew && needsHostRule && sw != null && sw.hasOvsExtensions()) {
      from.installEphemeral(
          new SegmentRules(sw, current)
              .temporaryRuleTo(host)
              .hardTimeoutSeconds(TEMPORARY_RULE_SECONDS)
              .build());
    }
    context.learn(host);
  }

  /**
   * Removes the outputs that could leak a frame between segments. An output directly to a port
   * bypasses the egress table, which would filter the frame. So at an edge port, such an output is
   * allowed only for traffic outside all segments.
   */
  @Override
  public List<Action> onPacketOut(DatapathId dpid, int inPort, byte[] frame, List<Action> actions) {
    Phase current = phase();
    if (current.reserved().isEmpty() || !EthernetHeader.isComplete(frame)) {
      return actions;
    }
    boolean isResubmitted = actions.contains(new Action.Output(PortNumbers.TABLE));
    boolean mayBeOutdated =
        !isResubmitted && context.nanoTime() - changedNanos < MAX_HOLD_TIME.toNanos();
    // The switch cannot tell the segment of an app's frame by its port.
    boolean isUnchecked =
        inPort == PortNumbers.CONTROLLER
            && !(EthernetHeader.vlan(frame) == 0
                && current.isMember(new MacAddress(EthernetHeader.src(frame))));
    if ((mayBeOutdated || isUnchecked) && isOutsideSendersVlan(frame, current)) {
      return List.of();
    } else if (isResubmitted) {
      return actions;
    }
    boolean isOfSegment = current.reserved().contains(EthernetHeader.vlan(frame));
    MacAddress to = new MacAddress(EthernetHeader.dst(frame));
    Predicate<ConnectPoint> isBlocked =
        port ->
            context.paths().isEdge(port) && (isOfSegment || !current.vlansOf(to, port).contains(0));
    return actions.stream()
        .filter(action ->
            !(action instanceof Action.Output output
                && PortNumbers.mayHaveHost(output.port())
                && isBlocked.test(new ConnectPoint(dpid, output.port()))))
        .toList();
  }

  /**
   * Returns whether a frame has another VLAN than its sender. The sender may have changed its
   * segment while the frame waited, or an app may have made the frame in its name.
   */
  private boolean isOutsideSendersVlan(byte[] frame, Phase current) {
    int vlan = EthernetHeader.vlan(frame);
    List<Host> sender =
        context.network().topology().hostsWith(new MacAddress(EthernetHeader.src(frame)));
    return (vlan == 0 || current.reserved().contains(vlan))
        && !sender.isEmpty()
        && sender.stream()
            .noneMatch(host ->
                current.isTrunk(host.location(), vlan)
                    || current.vlansOf(host.mac(), host.location()).contains(vlan));
  }
}
