package io.vantage.apps.segments;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps segments apart in the controller where a switch does not: it has just connected, a port is
 * new, or it cannot have an egress table. Runs on the event loops of switches.
 */
final class SegmentGuard implements PacketInterceptor {
  /** Longer than a frame waits in the controller. */
  private static final Duration HELD = Duration.ofSeconds(4);

  /** Ample time for the leader to install a host's rules. */
  private static final int FIRST_SECONDS = 2;

  private final AppContext context;
  private volatile Phase phase = Phase.steady(Membership.NONE);
  private volatile long changedNanos;

  SegmentGuard(AppContext context) {
    this.context = context;
  }

  /** Returns what the switches do now. */
  Phase phase() {
    return phase;
  }

  void enter(Phase next) {
    changedNanos = context.nanoTime();
    phase = next;
  }

  /** Drops packets of members that have no tag. Lets answers reach a new host at once. */
  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    Phase now = phase;
    ConnectPoint place = packet.receivedAt();
    if (packet.cookie() == COOKIE || now.reserved().isEmpty() || !context.paths().isEdge(place)) {
      return false; // packets for interceptors only, such as fragments, are not tagged yet
    }
    Optional<Host> sender =
        EthernetFrame.parse(packet.data())
            .map(frame -> Neighbours.sender(frame, place))
            .filter(now::assigns);
    if (sender.isEmpty()) {
      return false;
    }
    Host host = sender.get();
    if (!now.vlansOf(host.mac(), place).contains(host.vlan())) {
      return true;
    }
    if (!host.mac().isMulticast() && context.isEdge(place)) {
      meet(host, now, from);
    }
    return false;
  }

  private void meet(Host host, Phase now, Switch at) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(at.id());
    List<Host> known = topology.hostsAt(host.location());
    boolean isNew = known.stream().noneMatch(each -> each.mac().equals(host.mac()));
    boolean differs =
        now.isMember(host.mac()) || known.stream().anyMatch(each -> now.isMember(each.mac()));
    if (isNew && differs && sw != null && sw.canResubmit()) {
      at.installEphemeral(
          new SegmentRules(sw, now).firstTo(host).hardTimeoutSeconds(FIRST_SECONDS).build());
    }
    context.learn(host);
  }

  /**
   * An output that is still plain passes no egress table, so it is for frames outside segments
   * only.
   */
  @Override
  public List<Action> onPacketOut(DatapathId dpid, byte[] frame, List<Action> actions) {
    Phase now = phase;
    boolean isResubmitted = actions.contains(new Action.Output(PortNumbers.TABLE));
    if (now.reserved().isEmpty() || isResubmitted || !EthernetHeader.isComplete(frame)) {
      return actions;
    }
    if (context.nanoTime() - changedNanos < HELD.toNanos() && isOutdated(frame, now)) {
      return List.of();
    }
    boolean isOfSegment = now.reserved().contains(EthernetHeader.vlan(frame));
    MacAddress to = new MacAddress(EthernetHeader.dst(frame));
    Predicate<ConnectPoint> isClosed =
        port -> context.paths().isEdge(port) && (isOfSegment || !now.vlansOf(to, port).contains(0));
    return actions.stream()
        .filter(
            action ->
                !(action instanceof Action.Output output
                    && PortNumbers.mayHaveHost(output.port())
                    && isClosed.test(new ConnectPoint(dpid, output.port()))))
        .toList();
  }

  /**
   * Returns whether a frame has waited until its sender has left its VLAN, which others may join.
   */
  private boolean isOutdated(byte[] frame, Phase now) {
    int vlan = EthernetHeader.vlan(frame);
    List<Host> sender =
        context.network().topology().hostsWith(new MacAddress(EthernetHeader.src(frame)));
    return (vlan == 0 || now.reserved().contains(vlan))
        && !sender.isEmpty()
        && sender.stream()
            .noneMatch(
                host ->
                    now.isTrunk(host.location(), vlan)
                        || now.vlansOf(host.mac(), host.location()).contains(vlan));
  }
}
