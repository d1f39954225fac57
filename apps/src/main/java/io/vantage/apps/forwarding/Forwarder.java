package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.apps.facts.RuleLimit;
import io.vantage.apps.facts.SwitchesFrames;
import io.vantage.apps.forwarding.plan.ChangeTimes;
import io.vantage.apps.forwarding.plan.ForwardingPlan;
import io.vantage.apps.forwarding.plan.Transition;
import io.vantage.apps.forwarding.protection.DetourPlanner;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.PortRateLimiter;
import io.vantage.northbound.Recomputation;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Step;
import io.vantage.northbound.Switch;
import io.vantage.northbound.Wait;
import io.vantage.path.FloodTree;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the {@link Forwarding} app on one replica, and connects its parts. */
final class Forwarder {

  /**
   * A larger network gets its first rules only when it is complete or has a host, because its plan
   * would be computed again for every switch that connects.
   */
  private static final int MANY_SWITCHES = 100;

  private static final Duration QUIET_TIME = Duration.ofSeconds(3);
  private static final int MAX_NEEDS = 65_536;

  private final InternalContext context;
  private final StoredRules stored;
  private final OtherApps others;
  private final RuleReconciler reconciler;
  private final RuleDemand demand;
  private final SnapshotReader snapshots;
  private final DetourPlanner detours;
  private final FactPublisher publisher;
  private final UnmanagedSwitches unmanaged;
  private final MissedPackets missed;
  private final HostLearner learner;
  private final ExpiringSet<Need> needs;
  private final PortRateLimiter needLimiter;

  // The app's thread writes these immutable values, and packets read them.
  private volatile Forwarding.Settings settings = Forwarding.Settings.DEFAULT;
  private volatile Transition transition;
  private volatile FloodTree.State flooding;

  // Used on the app's thread only.
  private ChangeTimes times;
  private boolean hasCaughtUp;
  private Map<DatapathId, SwitchInfo> switches = Map.of();
  private long switchesChangedNanos;
  private boolean wasForming;

  /** A packet has just missed the rules of a host that a switch gets only on demand. */
  private record Need(DatapathId dpid, HostKey host) {}

  Forwarder(InternalContext context) {
    this.context = context;
    stored = new StoredRules(context);
    others = new OtherApps(context);
    reconciler = RuleReconciler.onMasters(context);
    demand = new RuleDemand(context, () -> settings.maxRules());
    snapshots = new SnapshotReader(context, demand, reconciler::replan);
    detours = new DetourPlanner(context);
    publisher = new FactPublisher(context, detours);
    needs = new ExpiringSet<>(MAX_NEEDS, Duration.ofSeconds(2), context::nanoTime);
    needLimiter =
        new PortRateLimiter("rules on demand", 200, Duration.ofMillis(20), context::nanoTime);
    learner = new HostLearner(context);
    times = ChangeTimes.longBefore(context.nanoTime());
    NetworkView image = context.network().image();
    publish(new ForwardingPlan(snapshots.take(image, stored.in(image), settings)));
    unmanaged = new UnmanagedSwitches(context, () -> transition.plan.graph);
    missed = new MissedPackets(context, () -> transition, stored, others, this::need);
  }

  void start() {
    reconciler.dependsOn(
        snapshots,
        others,
        demand,
        Input.PORTS,
        Input.EGRESS,
        Input.PORTS_OF_HOSTS,
        Input.events(this::hostAtFailedLink),
        new GatheredHosts(demand, () -> transition.plan.topology));
    context.configure(Forwarding.Settings.DEFAULT, this::applySettings);
    context.onStop(context.floodTree().follow(() -> flooding));
    context.onPacketIn(PacketKind.ORDINARY, this::onMiss);
    context.onPacketIn(PacketKind.COPY, this::onCopy);
  }

  /** Such a port is an edge port exactly while a host is known there. */
  private void hostAtFailedLink(NetworkEvent event, Recomputation rules) {
    if (event instanceof NetworkEvent.HostChanged changed) {
      Stream.of(changed.before().location().dpid(), changed.host().location().dpid())
          .filter(dpid -> !transition.plan.topology.failedLinksFrom(dpid).isEmpty())
          .forEach(rules::request);
    }
  }

  private void applySettings(Forwarding.Settings changed) {
    settings = changed;
    reconciler.setPlanner(this::plan);
    publisher.setDesired(() ->
        Stream.concat(
            Stream.of(new SwitchesFrames(), new RuleLimit(changed.maxRules()))
                .filter(fact -> !fact.equals(RuleLimit.DEFAULT)),
            detours.detours()));
  }

  // ---- rules, on the app's thread

  private RuleSteps plan(NetworkView image, Consumer<DatapathId> outdated) {
    Topology topology = image.topology();
    StoredRules installed = stored.in(image);
    Optional<Wait> forming = untilFormed(topology);
    if (demand.update(topology) || forming.isPresent() != wasForming) {
      topology.switches().keySet().forEach(outdated);
    }
    wasForming = forming.isPresent();
    if (forming.isPresent()) {
      return sw -> Step.waiting(installed.rules().on(sw.id()), forming.get());
    }
    ForwardingPlan before = transition.plan;
    ForwardingPlan plan = before.next(snapshots.take(image, installed, settings));
    times = times.after(before, plan, installed, context.nanoTime());
    if (!hasCaughtUp && context.hasCaughtUp()) {
      hasCaughtUp = true;
      times = topology.links().isEmpty() ? times : times.withStart(context.nanoTime());
    }
    publish(plan);
    plan.differences(before, dpid -> !topology.hosts().isEmpty() && demand.mayHaveHosts(dpid))
        .forEach(outdated);
    unmanaged.follow(before.graph.tree, plan.graph.tree);
    return new ForwardingRules(
        installed.rules(),
        new Transition(plan, installed, context::isSettled, times, context.nanoTime()),
        others,
        demand,
        (dpid, host) -> needs.contains(new Need(dpid, host)));
  }

  private Optional<Wait> untilFormed(Topology topology) {
    long now = context.nanoTime();
    if (topology.switches() != switches) {
      switches = topology.switches();
      switchesChangedNanos = now;
    }
    long end = switchesChangedNanos + QUIET_TIME.toNanos();
    return topology.hosts().isEmpty() && switches.size() > MANY_SWITCHES && now - end < 0
        ? Optional.of(new Wait.Deadline(end))
        : Optional.empty();
  }

  private void publish(ForwardingPlan plan) {
    SpanningTree tree = plan.graph.tree;
    SpanningTree.InUse inUse = plan.snapshot.inUse();
    if (flooding == null || flooding.tree() != tree || transition.plan.snapshot.inUse() != inUse) {
      flooding =
          new FloodTree.State(
              tree,
              Sets.intersection(tree.ports, inUse.open()),
              times.treeNanos() + Transition.FORWARD_DELAY.toNanos());
    }
    transition = new Transition(plan, stored, context::isSettled, times, context.nanoTime());
  }

  // ---- packets, on the event loop of their switch

  private boolean onMiss(PacketIn packet, Switch from) {
    EthernetFrame.parse(packet.data())
        .filter(frame -> !EthernetHeader.isLinkLocal(frame.dst().value()))
        .ifPresent(frame -> {
          learner.learn(frame, packet.receivedAt(), from);
          missed.handle(frame, packet, from);
        });
    return true;
  }

  private boolean onCopy(PacketIn packet, Switch from) {
    ConnectPoint port = packet.receivedAt();
    EthernetFrame.parse(packet.data())
        .ifPresent(frame -> {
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
