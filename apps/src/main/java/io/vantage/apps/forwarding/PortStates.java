package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides when the flood rule of each port follows the {@link io.vantage.path.FloodTree}. Runs on
 * the app's thread.
 *
 * <p>The switches must never hold a loop, because the controller may die at any moment. So a link
 * port opens only after all switches have confirmed that the link ports outside the tree are
 * closed. That includes ports that are down, because their links may return.
 */
final class PortStates {

  /**
   * After a restart, the switches get this long to reconnect before the tree avoids them. Open
   * vSwitch tries every 8 s.
   */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);

  private final AppContext context;
  private final Consumer<DatapathId> retry;
  private Optional<Boolean> isSafeToOpen = Optional.empty();
  private boolean isReconnecting;
  private boolean keepsOldTree;
  private OptionalLong reconnectedNanos = OptionalLong.empty();

  /**
   * Creates the decider.
   *
   * @param retry gets a switch whose ports are waiting, and must be decided again soon
   */
  PortStates(AppContext context, Consumer<DatapathId> retry) {
    this.context = context;
    this.retry = retry;
    context.onStop(context.floodTree().floodByRules(this::frozenPorts));
  }

  /**
   * Returns the ports that disconnected switches may have open, the confirmed ones first.
   * Thread-safe.
   */
  private List<ConnectPoint> frozenPorts(Topology topology) {
    return Sets.difference(topology.switches().keySet(), topology.connected()).stream()
        .flatMap(dpid -> context.rules().entries(dpid, FloodPort::mayBeOpen).stream())
        .sorted(Comparator.comparing(FlowEntry::isPending))
        .map(entry -> FloodPort.of(entry).port())
        .toList();
  }

  /**
   * Must be called before each round of decisions.
   *
   * @param isBypassing whether a detour keeps the old tree whole. It then serves until the new one
   *     may open
   */
  void follow(ForwardingGraph graph, BooleanSupplier isBypassing) {
    long now = context.nanoTime();
    isSafeToOpen =
        context.floodTree().openPorts() == graph.tree.ports ? Optional.empty() : Optional.of(false);
    if (reconnectedNanos.isEmpty() && context.hasCaughtUp()) {
      reconnectedNanos =
          OptionalLong.of(now + (graph.topology.links().isEmpty() ? 0 : RECONNECT_TIME.toNanos()));
    }
    isReconnecting =
        now - reconnectedNanos.orElse(now) < 0
            && graph.topology.connected().size() < graph.topology.switches().size();
    keepsOldTree = (isSafeToOpen.isPresent() || isReconnecting) && isBypassing.getAsBoolean();
  }

  /**
   * Returns the states that the ports of a switch should have now. A port that is left out sends
   * its flooded frames to the controller, where they wait.
   */
  List<FloodPort> of(SwitchInfo sw, Topology topology, ForwardingGraph graph) {

    Map<Integer, FloodPort> stored = FloodPort.stored(context, sw.id());
    List<Port> ports =
        topology.portsOf(sw.id()).stream()
            .filter(
                port ->
                    port.up()
                        || (stored.containsKey(port.number())
                            && stored.get(port.number()).hadLink()))
            .filter(port -> PortNumbers.mayHaveHost(port.number()))
            .toList();
    List<ConnectPoint> ordinary =
        ports.stream()
            .map(Port::connectPoint)
            .filter(port -> PortNumbers.isOrdinary(port.port()))
            .toList();
    if (stored.isEmpty()
        && !ordinary.isEmpty()
        && ordinary.stream().noneMatch(context::isSettled)) {
      retry.accept(
          sw.id()); // If a new switch flooded already, its own hosts would miss the frames.
      return List.of();
    }
    List<FloodPort> states = new ArrayList<>();
    for (Port port : ports) {
      Optional<FloodPort> before = Optional.ofNullable(stored.get(port.number()));
      Optional<FloodPort> decided =
          graph.hasLink(port.connectPoint())
              ? withLink(port, before, graph)
              : withoutLink(port, before, topology);
      if (keepsOldTree && before.filter(old -> old.isOpen() && old.hadLink()).isPresent()) {
        decided = decided.filter(FloodPort::isOpen);
      }
      if (decided.isEmpty()) {
        retry.accept(sw.id());
      }
      decided.or(() -> before).ifPresent(states::add);
    }
    return states;
  }

  /** Returns the state of a link port, or empty if the port must wait. */
  private Optional<FloodPort> withLink(
      Port port, Optional<FloodPort> before, ForwardingGraph graph) {
    boolean shouldBeOpen = graph.tree.ports.contains(port.connectPoint());
    Optional<FloodPort> open = before.filter(FloodPort::isOpen);
    boolean mustWait =
        shouldBeOpen
            ? open.isEmpty() && !isSafeToOpen(graph)
            : isReconnecting && open.filter(FloodPort::hadLink).isPresent();
    return mustWait
        ? Optional.empty()
        : Optional.of(new FloodPort(port, shouldBeOpen, /* hadLink= */ true));
  }

  /**
   * A port whose link is down or silent stays closed until a host appears there, because the link
   * may return.
   */
  private Optional<FloodPort> withoutLink(
      Port port, Optional<FloodPort> before, Topology topology) {
    boolean isEdge = context.isEdge(port.connectPoint());
    if (before.filter(FloodPort::hadLink).isPresent()
        && !(isEdge && !topology.hostsAt(port.connectPoint()).isEmpty())) {
      return Optional.of(new FloodPort(port, /* isOpen= */ false, /* hadLink= */ true));
    }
    boolean mayCloseLoop =
        before.filter(FloodPort::hadLink).isPresent() && hasFrozenPortWithoutLink(topology);
    return isEdge && !mayCloseLoop
        ? Optional.of(new FloodPort(port, /* isOpen= */ true, /* hadLink= */ false))
        : Optional.empty();
  }

  /**
   * Returns whether a disconnected switch still floods into a link that is no longer known. Hosts
   * behind it would seem to be at the other end.
   */
  private boolean hasFrozenPortWithoutLink(Topology topology) {
    return frozenPorts(topology).stream()
        .filter(port -> !topology.hasLinkTo(port))
        .map(port -> FloodPort.stored(context, port.dpid()).get(port.port()))
        .anyMatch(state -> state != null && state.hadLink());
  }

  private boolean isSafeToOpen(ForwardingGraph graph) {
    if (isSafeToOpen.isEmpty()) {
      isSafeToOpen =
          Optional.of(
              graph.topology.connected().stream()
                  .allMatch(
                      dpid ->
                          context
                              .rules()
                              .entries(
                                  dpid,
                                  entry -> FloodPort.mayBeOpen(entry) && mayCloseLoop(entry, graph))
                              .isEmpty()));
    }
    return isSafeToOpen.get();
  }

  private boolean mayCloseLoop(FlowEntry entry, ForwardingGraph graph) {
    FloodPort state = FloodPort.of(entry);
    return !graph.tree.ports.contains(state.port())
        && (state.hadLink() || graph.hasLink(state.port()));
  }
}
