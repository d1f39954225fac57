package io.vantage.apps.segments;

import io.vantage.apps.facts.VlanChange;
import io.vantage.apps.policy.NormalPort;
import io.vantage.apps.segments.RolloutStore.Progress;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the {@link Segments} app on one replica. A change of the segments is applied in the phases
 * of a {@link Rollout}. Every replica applies the current phase, and the leader of the system
 * partition starts the rollout and advances it to the next phase.
 */
final class RolloutDriver {

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * How long frames of the previous phase may still be in transit, or match the cached flows of a
   * switch.
   */
  private static final Duration DRAIN_TIME = Duration.ofMillis(100);

  private volatile DesiredMembership target = DesiredMembership.NONE;
  private final SegmentGuard guard;
  private final InternalContext context;
  private final RuleReconciler reconciler;
  private final NormalPort normalPort;
  private final RolloutStore store;
  private final FactPublisher facts;
  private final Facts<VlanChange> announced;

  // Used on the app's thread only.
  private CompletableFuture<?> pendingStart = CompletableFuture.completedFuture(true);
  private long appliedVersion;
  private boolean hasApplied;

  RolloutDriver(InternalContext context) {
    this.context = context;
    guard = new SegmentGuard(context);
    facts = new FactPublisher(context, Input.PORTS);
    announced = new Facts<>(context, VlanChange.class);
    reconciler =
        RuleReconciler.onLeader(context).dependsOn(Input.TOPOLOGY, Input.EGRESS, announced);
    normalPort = new NormalPort(context, reconciler, Stage.SEGMENTS);
    store = new RolloutStore(context);
  }

  void start() {
    CoalescingTask reconcileTask = new CoalescingTask(context, Duration.ZERO, this::reconcile);
    context.configure(
        Segments.Settings.DEFAULT,
        settings -> {
          target = DesiredMembership.parse(settings.segments());
          reconcileTask.request();
        });
    store.onChange(reconcileTask::request);
    context.every(CHECK_INTERVAL, this::reconcile);
    context.intercept(guard);
    context.reportPendingWork(() -> !hasReachedTarget());
  }

  private boolean hasReachedTarget() {
    return store
        .read()
        .map(last -> last.isDone() && last.rollout().to().equals(target))
        .orElse(target.equals(DesiredMembership.NONE));
  }

  /**
   * Applies the current phase of the stored rollout. If that rollout is done and the settings have
   * changed, the leader starts the next one.
   */
  private void reconcile() {
    Optional<Progress> stored = store.read();
    if (stored.isEmpty() && store.exists()) {
      return;
    }
    DesiredMembership lastTarget =
        stored.map(last -> last.rollout().to()).orElse(DesiredMembership.NONE);
    if (stored.map(Progress::isDone).orElse(true)
        && (!lastTarget.equals(target) || wereRulesDeleted(lastTarget))) {
      appliedVersion = 0;
      reconciler.removeIf(_ -> false);
      if (context.leadsCluster() && pendingStart.isDone()) {
        pendingStart = store.begin(plan(lastTarget));
      }
      return;
    }
    hasApplied = true;
    // Use -1 if no rollout is stored. No rollout has version 0, so setting appliedVersion to 0
    // forces the phase to be applied again.
    long version = stored.map(Progress::version).orElse(-1L);
    if (version != appliedVersion) {
      appliedVersion = version;
      DesiredPhase currentPhase = stored.map(Progress::phase).orElse(guard.desiredPhase());
      boolean isEnabled =
          stored
              .filter(last -> !last.isDone() || !lastTarget.equals(DesiredMembership.NONE))
              .isPresent();
      guard.enter(currentPhase);
      facts.setDesired(() ->
          stored.stream()
              .flatMap(last -> last.rollout().facts(last.isDone(), context.network().topology())));
      reconciler.setPlanner(
          (image, _) -> sw -> Step.done(desiredRules(sw, image, currentPhase, isEnabled)),
          () -> stored.filter(last -> !last.isDone()).ifPresent(this::advance));
    }
    Phase phase = guard.phase();
    if (context.leadsCluster() && !phase.reserved().isEmpty()) {
      Topology topology = context.network().topology();
      topology.hosts().stream()
          .filter(phase::determinesVlanOf)
          .forEach(host -> moveToVlans(host, phase, topology));
    }
  }

  /** Returns whether the rules were deleted while the app was stopped. */
  private boolean wereRulesDeleted(DesiredMembership lastTarget) {
    return !hasApplied
        && context.leadsCluster()
        && !lastTarget.equals(DesiredMembership.NONE)
        && !hasRules();
  }

  private boolean hasRules() {
    Topology topology = context.network().topology();
    return topology.switches().values().stream()
        .anyMatch(sw -> !context.rules().on(sw.id()).rules().isEmpty());
  }

  /**
   * Plans the rollout of the desired membership. If no switch has rules of this app, the rollout
   * starts from an empty membership.
   */
  private Rollout plan(DesiredMembership lastTarget) {
    return Rollout.plan(
        hasRules() ? lastTarget : DesiredMembership.NONE, target, context.network().topology());
  }

  /** The other apps must know of the change before any tag gets another meaning. */
  private void advance(Progress confirmed) {
    if (!announced.all().isEmpty()) {
      context.schedule(DRAIN_TIME, () -> store.advance(confirmed));
    }
  }

  /**
   * Returns the desired rules of a switch. When segments are turned off, the egress groups are
   * deleted before the rules that they lead to.
   */
  private DesiredRules desiredRules(
      SwitchInfo sw, NetworkView image, DesiredPhase currentPhase, boolean isEnabled) {
    OwnRules stored = context.rulesIn(image);
    if (isEnabled) {
      return DesiredRules.union(
          List.of(
              new SegmentRules(sw, guard.resolve(currentPhase, image.topology()))
                  .desiredRules(stored, context.paths()),
              DesiredRules.of(normalPort.rulesFor(sw))));
    }
    return image.groups(sw.id()).stream()
            .anyMatch(entry -> entry.group().owner().equals(Segments.NAME))
        ? DesiredRules.of(stored.on(sw.id()).rules())
        : DesiredRules.NOTHING;
  }

  /**
   * Records a host, with its addresses, in each VLAN that it receives. The host is removed from a
   * VLAN that it has left only after that.
   */
  private void moveToVlans(Host host, Phase phase, Topology topology) {
    Set<Integer> vlans = phase.vlansOf(host.mac(), host.location());
    boolean canTag = topology.switches().get(host.location().dpid()).hasOvsExtensions();
    boolean isComplete = true;
    for (int vlan : vlans) {
      Optional<Host> known =
          topology.hostSeenFrom(host.location().dpid(), new HostKey(host.mac(), vlan));
      boolean isMissing =
          known
              .map(entry ->
                  entry.location().equals(host.location())
                      && !entry.addresses().containsAll(host.addresses()))
              .orElse(true);
      if (isMissing && (canTag || vlan == 0)) {
        isComplete = false;
        context.learn(
            new Host(
                host.mac(), vlan, host.addresses(), host.location(), context.clock().millis()));
      }
    }
    if (isComplete && !vlans.contains(host.vlan())) {
      context.forget(host);
    }
  }
}
