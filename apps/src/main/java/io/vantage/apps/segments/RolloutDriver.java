package io.vantage.apps.segments;

import io.vantage.apps.segments.RolloutStore.Progress;
import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RuleReconciler;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the {@link Segments} app on one replica. Every replica follows the stored {@link Rollout},
 * and the leader of the cluster starts and advances it.
 */
final class RolloutDriver {

  private static final Duration SWEEP = Duration.ofSeconds(1);

  /** How long frames of the last phase may be on their way, or in the caches of a switch. */
  private static final Duration DRAIN = Duration.ofMillis(100);

  private volatile Membership wanted = Membership.NONE;
  private final SegmentGuard guard;
  private final AppContext context;
  private final RuleReconciler reconciler;
  private final RolloutStore store;

  // Used on the app's thread only.
  private CompletableFuture<?> begun = CompletableFuture.completedFuture(true);
  private long followedVersion;
  private boolean hasFollowed;

  RolloutDriver(AppContext context) {
    this.context = context;
    guard = new SegmentGuard(context);
    reconciler = new RuleReconciler(context, Segments.NAME, CoalescingTask::isTopologyChange);
    store = new RolloutStore(context);
  }

  void start() {
    CoalescingTask follow = new CoalescingTask(context, Duration.ZERO, this::follow);
    context.configure(
        Segments.Settings.DEFAULT,
        settings -> {
          wanted = Membership.parse(settings.segments());
          follow.request();
        });
    store.onChange(follow::request);
    context.every(SWEEP, this::follow);
    context.intercept(guard);
  }

  /** Follows the stored rollout; the leader begins the next one when it is done. */
  private void follow() {
    Optional<Progress> stored = store.read();
    if (stored.isEmpty() && store.exists()) {
      return;
    }
    Membership settled = stored.map(last -> last.rollout().to()).orElse(Membership.NONE);
    if (stored.map(Progress::isDone).orElse(true)
        && (!settled.equals(wanted) || wasCleared(settled))) {
      followedVersion = 0;
      reconciler.want(reconciler::present);
      if (context.leadsCluster() && begun.isDone()) {
        begun = store.begin(plan(settled));
      }
      return;
    }
    hasFollowed = true;
    long version = stored.map(Progress::version).orElse(-1L);
    if (version != followedVersion) {
      followedVersion = version;
      Phase now = stored.map(Progress::phase).orElse(guard.phase());
      boolean isOn =
          stored.filter(last -> !last.isDone() || !settled.equals(Membership.NONE)).isPresent();
      guard.enter(now);
      reconciler.want(
          (sw, topology) -> desired(sw, topology, now, isOn),
          () -> stored.filter(last -> !last.isDone()).ifPresent(this::advance));
    }
    Phase phase = guard.phase();
    if (context.leadsCluster() && !phase.reserved().isEmpty()) {
      Topology topology = context.network().topology();
      topology.hosts().stream()
          .filter(phase::assigns)
          .forEach(host -> transfer(host, phase, topology));
    }
  }

  /** Returns whether the rules were deleted while the app was stopped. */
  private boolean wasCleared(Membership settled) {
    return !hasFollowed
        && context.leadsCluster()
        && !settled.equals(Membership.NONE)
        && !hasRules();
  }

  private boolean hasRules() {
    Topology topology = context.network().topology();
    return topology.switches().values().stream()
        .anyMatch(sw -> !reconciler.present(sw, topology).rules().isEmpty());
  }

  /** Plans the rollout of the desired membership. Without rules, nobody is in a segment yet. */
  private Rollout plan(Membership settled) {
    return Rollout.plan(
        hasRules() ? settled : Membership.NONE, wanted, context.network().topology());
  }

  private void advance(Progress confirmed) {
    context.schedule(DRAIN, () -> store.advance(confirmed));
  }

  /** Egress groups go before the rules that they lead to. */
  private DesiredRules desired(SwitchInfo sw, Topology topology, Phase now, boolean isOn) {
    NetworkView view = context.network();
    if (isOn) {
      return new SegmentRules(sw, now).all(view, topology, context.paths());
    }
    return view.groups(sw.id()).stream()
            .anyMatch(entry -> entry.group().owner().equals(Segments.NAME))
        ? DesiredRules.of(reconciler.present(sw, topology).rules())
        : DesiredRules.NOTHING;
  }

  /**
   * Makes a host known, with its addresses, in the VLANs that it receives. Only then is it
   * forgotten in any other.
   */
  private void transfer(Host host, Phase phase, Topology topology) {
    Set<Integer> vlans = phase.vlansOf(host.mac(), host.location());
    boolean canTag = topology.switches().get(host.location().dpid()).canResubmit();
    boolean isTransferred = true;
    for (int vlan : vlans) {
      Optional<Host> known = topology.host(host.mac(), vlan);
      boolean lacks =
          known
              .map(
                  there ->
                      there.location().equals(host.location())
                          && !there.addresses().containsAll(host.addresses()))
              .orElse(true);
      if (lacks && (canTag || vlan == 0)) {
        isTransferred = false;
        context.learn(
            new Host(
                host.mac(), vlan, host.addresses(), host.location(), context.clock().millis()));
      }
    }
    if (isTransferred && !vlans.contains(host.vlan())) {
      context.forget(host);
    }
  }
}
