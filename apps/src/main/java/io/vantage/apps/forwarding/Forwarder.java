package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.apps.facts.FilteredPort;
import io.vantage.apps.facts.RuleLimit;
import io.vantage.apps.facts.SegmentVlan;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.apps.forwarding.protection.DetourPlanner;
import io.vantage.apps.forwarding.protection.Protection;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.SharedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Facts;
import io.vantage.northbound.HostRules;
import io.vantage.northbound.Input;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Recomputation;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the {@link Forwarding} app on one replica. It declares the rules, and what they depend on.
 */
final class Forwarder implements HostRules {

  /**
   * A larger network gets its first rules only when it is complete or has a host, because its tree
   * would change with every switch that connects.
   */
  private static final int MANY_SWITCHES = 100;

  private static final Duration QUIET_TIME = Duration.ofSeconds(3);

  private static final Duration COST_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_NEEDS = 65_536;

  private final AppContext context;
  private final RuleReconciler reconciler;
  private final FactPublisher publisher;
  private final CurrentGraph graph;
  private final UnmanagedSwitches unmanaged;
  private final PortStates portStates;
  private final Protection protection;
  private final DetourPlanner planner;
  private final DestinationRules destinations;
  private final RuleDemand demand;
  private final MissedPackets missed;
  private final HostLearner learner;
  private final Facts<FilteredPort> filteredPorts;
  private final Facts<SegmentVlan> segments;
  private final Facts<VirtualAddress> virtualAddresses;
  private final ExpiringSet<Need> needs;
  private final PortRateLimiter needLimiter;
  private volatile Forwarding.Settings settings = Forwarding.Settings.DEFAULT;

  /** The graph for which rules are computed. Written on the app's thread only. */
  private volatile ForwardingGraph followed;

  private Map<DatapathId, SwitchInfo> switches = Map.of();
  private long switchesChangedNanos;
  private boolean isForming;

  /** A packet has just missed the rules of a host that a switch gets only on demand. */
  private record Need(DatapathId dpid, HostKey host) {}

  Forwarder(AppContext context) {
    this.context = context;
    filteredPorts = new Facts<>(context, FilteredPort.class);
    segments = new Facts<>(context, SegmentVlan.class);
    virtualAddresses = new Facts<>(context, VirtualAddress.class);
    needs = new ExpiringSet<>(MAX_NEEDS, Duration.ofSeconds(2), context::nanoTime);
    needLimiter =
        new PortRateLimiter("rules on demand", 200, Duration.ofMillis(20), context::nanoTime);
    learner = new HostLearner(context);
    demand = new RuleDemand(context, () -> settings.maxRules());
    planner = new DetourPlanner(context);
    publisher = new FactPublisher(context, planner);
    reconciler = RuleReconciler.onMasters(context, this);
    portStates = new PortStates(context, dpid -> reconciler.retry(dpid, Optional.empty()));
    protection = new Protection(context, dpid -> reconciler.retry(dpid, Optional.empty()));
    graph = new CurrentGraph(context);
    followed = graph.get();
    unmanaged = new UnmanagedSwitches(context, graph);
    destinations =
        new DestinationRules(
            context, demand, protection, (dpid, host) -> reconciler.retry(dpid, Optional.of(host)));
    missed = new MissedPackets(context, graph, destinations, this::need);
  }

  void start() {
    // What the rules of each switch depend on.
    reconciler.dependsOn(
        Input.PORTS,
        Input.EGRESS,
        Input.events(SharedPorts::isChangedBy),
        Input.events(this::hostAtClosedPort),
        Input.value(() -> followed.tree, SpanningTree::differences),
        Input.value(() -> isForming),
        Input.value(demand::hasRoomForAll),
        filteredPorts.affecting((fact, rules) -> rules.request(fact.port().dpid())),
        segments,
        virtualAddresses,
        protection);
    // What the rules for each host depend on.
    reconciler.dependsOn(
        new GatheredHosts(demand),
        Input.PORTS_OF_HOSTS,
        demand,
        Input.value(() -> followed, (before, now) -> switchesWithPaths()),
        destinations.guards);
    context.configure(Forwarding.Settings.DEFAULT, this::applySettings);
    context.onPacketIn(PacketKind.ORDINARY, this::onMiss);
    context.onPacketIn(PacketKind.COPY, this::onCopy);
    context.every(COST_INTERVAL, () -> graph.updateCosts(settings.pathMetric()));
    context.reportPendingWork(() -> isForming);
  }

  private void hostAtClosedPort(NetworkEvent event, Recomputation rules) {
    if (event instanceof NetworkEvent.HostChanged changed
        && missed.isClosed(changed.host().location())) {
      rules.request(changed.host().location().dpid());
    }
  }

  private Set<DatapathId> switchesWithPaths() {
    return context.network().topology().hosts().isEmpty()
        ? Set.of()
        : Sets.filter(followed.topology.switches().keySet(), demand::mayHaveHosts);
  }

  private void applySettings(Forwarding.Settings changed) {
    settings = changed;
    destinations.multipath = changed.multipath();
    graph.updateCosts(changed.pathMetric());
    reconciler.setDesired(this::commonRules);
    publisher.setDesired(
        () ->
            Stream.concat(
                Stream.of(new RuleLimit(changed.maxRules()))
                    .filter(limit -> !limit.equals(RuleLimit.DEFAULT)),
                planner.detours()));
  }

  // ---- rules

  @Override
  public void prepare() {
    Topology topology = context.network().topology();
    if (topology.switches() != switches) {
      switches = topology.switches();
      switchesChangedNanos = context.nanoTime();
    }
    isForming =
        topology.hosts().isEmpty()
            && switches.size() > MANY_SWITCHES
            && context.nanoTime() - switchesChangedNanos < QUIET_TIME.toNanos();
    if (!isForming) {
      ForwardingGraph before = followed;
      followed = graph.get();
      protection.follow(followed.tree, settings.protection());
      portStates.follow(followed, protection::isBypassing);
      if (followed != before) {
        destinations.linksChanged();
        unmanaged.follow(before.tree, followed.tree);
      }
    }
  }

  private DesiredRules commonRules(SwitchInfo sw, Topology topology) {
    if (isForming) {
      return context.rules().on(sw.id());
    }
    Set<Integer> filtered =
        topology.portsOf(sw.id()).stream()
            .filter(
                port ->
                    sw.hasOvsExtensions()
                        && filteredPorts.all().contains(new FilteredPort(port.connectPoint())))
            .map(Port::number)
            .collect(Collectors.toSet());
    DesiredRules detours = protection.rulesOf(sw, !demand.isFull(sw.id()));
    List<FloodPort> ports = portStates.of(sw, topology, followed);
    Set<Integer> withEgress = Egress.of(context.network(), sw.id()).ports();
    List<FlowRule> rules =
        new ArrayList<>(
            FloodRules.of(
                sw,
                ports,
                filtered,
                protection,
                port -> segments.all().isEmpty() || withEgress.contains(port)));
    if (!rules.isEmpty()) {
      rules.addAll(
          new SourceRules(sw).common(topology, followed, protection, virtualAddresses.all()));
      if (destinations.floods.areWantedOn(sw) && hasOpenTree(sw, ports)) {
        rules.addAll(FloodRules.forUnknownReceivers(sw, ports));
      }
      if (settings.multipath() && sw.hasOvsExtensions()) {
        rules.add(DestinationRules.fragmentsToController(sw));
      }
    }
    return DesiredRules.union(List.of(detours, DesiredRules.of(rules)));
  }

  /** While a port of the tree is still closed, the controller delivers what a flood would lose. */
  private boolean hasOpenTree(SwitchInfo sw, List<FloodPort> ports) {
    Set<ConnectPoint> open =
        ports.stream().filter(FloodPort::isOpen).map(FloodPort::port).collect(Collectors.toSet());
    return followed.topology.linksFrom(sw.id()).stream()
        .map(Link::from)
        .filter(followed.tree.ports::contains)
        .allMatch(open::contains);
  }

  @Override
  public boolean mayHaveHosts(DatapathId dpid) {
    return demand.mayHaveHosts(dpid);
  }

  @Override
  public Collection<HostKey> hostsOn(SwitchInfo sw) {
    Stream<HostKey> withRules =
        context
            .rules()
            .on(sw.id(), rule -> rule.hasTimeout() || !demand.isTooLarge())
            .flatMap(rule -> ForwardingLayout.destinationOf(rule).stream());
    List<Host> known = demand.isTooLarge() ? List.of() : context.network().topology().hosts();
    return Stream.concat(known.stream().map(HostKey::of), withRules).toList();
  }

  @Override
  public List<FlowRule> rulesFor(SwitchInfo sw, HostKey key) {
    Topology topology = context.network().topology();
    Optional<Host> host =
        topology
            .hostSeenFrom(sw.id(), key)
            .filter(
                known ->
                    demand.wants(
                        ForwardingLayout.ruleTo(sw, key).build().key(),
                        known,
                        needs.contains(new Need(sw.id(), key))));
    if (host.isEmpty()) {
      return destinations.withoutPath(sw, key, followed).map(FlowRule.Builder::build).stream()
          .toList();
    }
    int timeout = demand.timeoutSeconds(sw.id(), host.get());
    List<FlowRule> rules = new ArrayList<>(new SourceRules(sw).of(host.get(), topology));
    destinations
        .of(sw, host.get(), followed)
        .ifPresent(rule -> rules.add(rule.idleTimeoutSeconds(timeout).build()));
    return rules;
  }

  // ---- packets, on the event loop of their switch

  private boolean onMiss(PacketIn packet, Switch from) {
    EthernetFrame.parse(packet.data())
        .filter(frame -> !EthernetHeader.isLinkLocal(frame.dst().value()))
        .ifPresent(
            frame -> {
              learner.learn(frame, packet.receivedAt(), from);
              missed.handle(frame, packet, from);
            });
    return true;
  }

  private boolean onCopy(PacketIn packet, Switch from) {
    ConnectPoint port = packet.receivedAt();
    EthernetFrame.parse(packet.data())
        .ifPresent(
            frame -> {
              context
                  .network()
                  .topology()
                  .hostSeenFrom(port.dpid(), new HostKey(frame.src(), frame.vlan()))
                  .filter(host -> host.location().equals(port))
                  .ifPresent(host -> need(port, host));
              learner.learnWhenSettled(frame, packet, from);
            });
    return true;
  }

  private void need(ConnectPoint port, Host host) {
    Need need = new Need(port.dpid(), HostKey.of(host));
    if (demand.isOnDemand(port.dpid(), host)
        && !needs.contains(need)
        && needLimiter.tryAcquire(port)
        && needs.add(need)) {
      reconciler.request(need.dpid, need.host);
    }
  }
}
