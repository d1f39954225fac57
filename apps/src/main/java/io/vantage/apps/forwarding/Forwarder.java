package io.vantage.apps.forwarding;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.apps.support.HeldPackets;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.HostRules;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Runs the {@link Forwarding} app on one replica. It learns hosts, and tells a {@link
 * RuleReconciler} which rules each change of the network affects.
 */
final class Forwarder implements HostRules {
  /**
   * New hosts are gathered for this long per known host and switch, so that they share their
   * commits. The controller forwards for them meanwhile.
   */
  private static final Duration DELAY_PER_NODE = Duration.ofMillis(3);

  private static final Duration MAX_DELAY = Duration.ofSeconds(2);

  /** The time that the ports need to follow a new tree. */
  private static final Duration TREE_CHANGE_TIME = Duration.ofSeconds(1);

  /**
   * A larger network gets its first rules only when it is complete or has a host, because its tree
   * would change with every switch that connects.
   */
  private static final int MANY_SWITCHES = 100;

  private static final Duration QUIET_TIME = Duration.ofSeconds(3);

  private final AppContext context;
  private final RuleReconciler reconciler;
  private final UnmanagedSwitches unmanaged;
  private final CurrentGraph graph;
  private final FloodPorts floodPorts;
  private final DestinationRules destinations;
  private final RuleDemand demand;
  private final MissedPackets missed;
  private final Neighbours neighbours;

  /** The copies from ports that discovery is still probing. Their senders may never speak again. */
  private final HeldPackets earlyCopies;

  private final CoalescingTask hostTask;
  private final CoalescingTask teachTask;
  private final Set<HostKey> changedHosts = ConcurrentHashMap.newKeySet();
  private final Set<HostKey> updatedHosts = ConcurrentHashMap.newKeySet();
  private volatile Forwarding.Settings settings = Forwarding.Settings.DEFAULT;

  /** The graph for which rules are computed. Written on the app's thread only. */
  private volatile ForwardingGraph followed;

  private volatile long switchesChangedNanos;
  private boolean isForming;

  Forwarder(AppContext context) {
    this.context = context;
    switchesChangedNanos = context.nanoTime();
    neighbours = new Neighbours(context);
    earlyCopies = new HeldPackets(context);
    demand = new RuleDemand(context);

    hostTask = new CoalescingTask(context, this::hostDelay, this::followHosts);
    unmanaged = new UnmanagedSwitches(context);
    graph = new CurrentGraph(context, unmanaged);
    followed = graph.get();
    teachTask = new CoalescingTask(context, TREE_CHANGE_TIME, () -> unmanaged.teach(graph.get()));
    reconciler = RuleReconciler.onMasters(context, this);
    floodPorts = new FloodPorts(context, dpid -> reconciler.retry(dpid, Optional.empty()));
    destinations =
        new DestinationRules(context, (dpid, host) -> reconciler.retry(dpid, Optional.of(host)));
    missed = new MissedPackets(context, graph, destinations, this::need);
  }

  void start() {
    context.onEvent((partition, index, event) -> onEvent(event));
    unmanaged.onChange(
        () -> {
          graph.invalidate();
          reconciler.request();
        });
    context.configure(Forwarding.Settings.DEFAULT, this::applySettings);
    context.onPacketIn(this::onMiss);
    context.onPacketIn(PacketKind.COPY, this::onCopy);
    context.every(UnmanagedSwitches.CHECK_INTERVAL, this::checkLinks);
    context.reportPendingWork(() -> isForming || !changedHosts.isEmpty());
  }

  private void applySettings(Forwarding.Settings changed) {
    settings = changed;
    destinations.multipath = changed.multipath();
    graph.updateCosts(changed.pathMetric());
    demand.update(changed.maxRules());
    reconciler.setDesired(this::commonRules);
  }

  // ---- rules

  @Override
  public void prepare() {
    Topology topology = context.network().topology();
    followRivals(topology);
    boolean wasForming = isForming;
    isForming =
        topology.hosts().isEmpty()
            && topology.switches().size() > MANY_SWITCHES
            && context.nanoTime() - switchesChangedNanos < QUIET_TIME.toNanos();
    if (!isForming) {
      followGraph();
    }
    if (demand.update(settings.maxRules()) || (wasForming && !isForming)) {
      reconciler.request();
    }
  }

  private DesiredRules commonRules(SwitchInfo sw, Topology topology) {
    if (isForming) {
      return reconciler.requested(sw, topology);
    }
    List<FlowRule> rules =
        new ArrayList<>(
            FloodRules.of(
                sw,
                floodPorts.of(sw, topology, followed),
                guardedPorts(sw),
                port ->
                    context
                        .switchOf(sw.id())
                        .map(master -> master.mayFloodByRule(port))
                        .orElse(true)));
    if (!rules.isEmpty()) {
      rules.addAll(new SourceRules(sw).common(topology, followed));
      if (settings.multipath() && sw.canResubmit()) {
        rules.add(DestinationRules.fragmentsToController(sw));
      }
    }
    return DesiredRules.of(rules);
  }

  private Set<Integer> guardedPorts(SwitchInfo sw) {
    return DesiredRules.rulesOn(
            context.network(), sw.id(), rule -> rule.table() == Stage.RECEIVERS.ordinal())
        .flatMap(rule -> ForwardingLayout.guardedPort(rule).stream())
        .collect(Collectors.toSet());
  }

  @Override
  public Collection<HostKey> hostsOn(SwitchInfo sw) {
    return demand.hostsOn(sw);
  }

  @Override
  public List<FlowRule> rulesFor(SwitchInfo sw, HostKey key) {
    Optional<Host> host =
        context.network().topology().host(key).filter(known -> demand.wants(sw, known));
    if (host.isEmpty()) {
      return List.of();
    }
    int timeout = demand.isOnDemand(sw.id(), host.get()) ? RuleDemand.IDLE_TIMEOUT_SECONDS : 0;
    List<FlowRule> rules =
        new ArrayList<>(new SourceRules(sw).of(host.get(), context.network().topology()));
    destinations
        .of(sw, host.get(), followed)
        .ifPresent(rule -> rules.add(rule.idleTimeoutSeconds(timeout).build()));
    return rules;
  }

  // ---- changes of the network

  private void onEvent(NetworkEvent event) {
    event.switchesWithChangedPorts().forEach(reconciler::request);
    Egress.changedBy(event).ifPresent(reconciler::request);
    if (event instanceof NetworkEvent.FlowChanged flow) {
      onRuleChanged(flow.entry());
    } else if (event instanceof NetworkEvent.HostChanged changed) {
      onHostChanged(changed);
    } else if (event instanceof NetworkEvent.PortChanged changed) {
      ConnectPoint port = changed.port().connectPoint();
      context.network().topology().hostsAt(port).forEach(host -> update(HostKey.of(host)));
    } else if (event instanceof NetworkEvent.SwitchChanged changed) {
      switchesChangedNanos = context.nanoTime();
      demand.setFull(changed.sw().id(), false);
    }
  }

  private void onRuleChanged(FlowEntry entry) {
    FlowRule rule = entry.rule();
    Optional<HostKey> destination = ForwardingLayout.destinationOf(rule);
    destination.ifPresent(destinations::ruleChanged);
    boolean isFull =
        rule.owner().equals(Forwarding.NAME) && entry.cause() == FailureCause.REJECTED_TEMPORARILY;
    if ((isFull && demand.setFull(rule.dpid(), true))
        || rule.owner().equals(Stage.SEGMENTS.owner())
        || ForwardingLayout.guardedPort(rule).isPresent()) {
      reconciler.request(rule.dpid());
    }
  }

  /** A host that has rules may lose packets until they are updated, so only a new host waits. */
  private void onHostChanged(NetworkEvent.HostChanged changed) {
    HostKey key = HostKey.of(changed.host());
    SwitchInfo sw = followed.topology.switches().get(changed.host().location().dpid());
    if (changed.change() == NetworkEvent.Change.REMOVED
        || !changed.before().equals(changed.host().location())
        || (sw != null && ForwardingLayout.storedRuleTo(context.network(), sw, key).isPresent())) {
      update(key);
    } else if (!demand.isTooLarge()) {
      changedHosts.add(key);
      hostTask.request();
    }
    if (missed.isClosed(changed.host().location())) {
      reconciler.request(changed.host().location().dpid());
    }
  }

  /** Requests the rules of the hosts whose addresses an updated host claims too. */
  private void followRivals(Topology topology) {
    for (HostKey key : List.copyOf(updatedHosts)) {
      updatedHosts.remove(key);
      topology.host(key).stream()
          .flatMap(
              host ->
                  host.addresses().stream()
                      .flatMap(address -> SourceRules.rivals(host, address, topology).stream()))
          .forEach(rival -> reconciler.request(rival.location().dpid(), HostKey.of(rival)));
    }
  }

  private void update(HostKey host) {
    updatedHosts.add(host);
    if (demand.isTooLarge()) {
      demand.switches().forEach(dpid -> reconciler.request(dpid, host));
      hostTask.request();
    } else {
      reconciler.request(host);
    }
  }

  private Duration hostDelay() {
    return Comparators.min(
        MAX_DELAY,
        DELAY_PER_NODE.multipliedBy(demand.hostCount() + followed.topology.switches().size()));
  }

  private void followHosts() {
    prepare();
    for (HostKey host : List.copyOf(changedHosts)) {
      changedHosts.remove(host);
      update(host);
    }
  }

  private void checkLinks() {
    unmanaged.check();
    graph.updateCosts(settings.pathMetric());
    prepare();
  }

  /** Requests the rules that depend on the paths or on the tree, if those have changed. */
  private void followGraph() {
    ForwardingGraph before = followed;
    followed = graph.get();
    floodPorts.follow(followed);
    if (followed != before) {
      destinations.linksChanged();
      demand.switches().forEach(reconciler::request);
      Sets.union(
              Sets.symmetricDifference(before.tree, followed.tree),
              Sets.symmetricDifference(before.shared, followed.shared))
          .forEach(
              port -> {
                reconciler.request(port.dpid());
                teachTask.request();
              });
    }
  }

  // ---- packets, on the event loop of their switch

  private boolean onMiss(PacketIn packet, Switch from) {
    EthernetFrame.parse(packet.data())
        .filter(frame -> !EthernetHeader.isLinkLocal(frame.dst().value()))
        .ifPresent(
            frame -> {
              learn(frame, packet.receivedAt(), from);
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
                  .host(frame.src(), frame.vlan())
                  .filter(host -> host.location().equals(port))
                  .ifPresent(host -> need(port, host));
              earlyCopies.sendOrHold(
                  packet,
                  isUrgent -> {
                    boolean isSettled = context.isSettled(port);
                    if (isSettled) {
                      learn(frame, port, from);
                    }
                    return isSettled;
                  });
            });
    return true;
  }

  private void learn(EthernetFrame frame, ConnectPoint port, Switch from) {
    if (!Frames.isOwn(frame.src()) && (context.isEdge(port) || followed.shared.contains(port))) {
      neighbours.learnSender(frame, port, () -> mute(frame, from));
    }
  }

  private void mute(EthernetFrame frame, Switch from) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(from.id());
    topology
        .host(frame.src(), frame.vlan())
        .filter(host -> host.location().dpid().equals(from.id()) && sw.hasAllTables())
        .ifPresent(
            host ->
                SourceRules.unknownFamilies(host).stream()
                    .filter(family -> family.fields().contains(Field.ETH_TYPE.is(frame.ethType())))
                    .forEach(family -> from.installEphemeral(new SourceRules(sw).mute(family))));
  }

  private void need(ConnectPoint port, Host host) {
    if (demand.add(port, host)) {
      reconciler.request(port.dpid(), HostKey.of(host));
    }
  }
}
