package io.vantage.apps.segments;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.segments.RolloutStore.Progress;
import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RuleReconciler;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Isolates the hosts of different segments from each other. Switches tag frames with the VLAN of
 * their segment where they come in, and their {@link Egress} removes the tag where they leave, so
 * all other apps see one VLAN per segment and need not know more. The leader of the cluster takes
 * the switches from one setting to the next in a {@link Rollout}.
 */
@AutoService(App.class)
public final class Segments implements App {
  public static final String NAME = "segments";

  private static final Duration SWEEP = Duration.ofSeconds(1);

  /** How long frames of the last phase may be on their way, or in the caches of a switch. */
  private static final Duration DRAIN = Duration.ofMillis(100);

  private volatile Membership wanted = Membership.NONE;
  private volatile SegmentGuard guard;
  private volatile AppContext context;
  private volatile RuleReconciler reconciler;
  private volatile RolloutStore store;

  // Used on the app's thread only.
  private CompletableFuture<?> begun = CompletableFuture.completedFuture(true);
  private long followedVersion;
  private boolean hasFollowed;

  /**
   * The settings.
   *
   * @param segments one per line, such as {@code sales ports=1/1,2/1 vlan=10}
   */
  public record Settings(List<String> segments) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var unused = Membership.parse(segments);
      segments = List.copyOf(segments);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (segments.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "segments");
      findings.eachLine(segments, Segment::parse, segment -> segment.check(findings));
      findings.checkSwitches(sw -> !sw.canResubmit(), "segments do not pass there");
      return findings.andRefusalsOf(NAME);
    }
  }

  /** Returns whether the switches are between two settings. */
  public static boolean isChanging(NetworkView view) {
    return RolloutStore.isUnderWay(view);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext given) {
    context = given;
    guard = new SegmentGuard(given);
    reconciler = new RuleReconciler(given, NAME, CoalescingTask::isTopologyChange);
    CoalescingTask follow = new CoalescingTask(given, Duration.ZERO, this::follow);
    store = new RolloutStore(given);
    given.configure(
        Settings.DEFAULT,
        settings -> {
          wanted = Membership.parse(settings.segments);
          follow.request();
        });
    store.onChange(follow::request);
    given.every(SWEEP, this::follow);
    given.intercept(guard);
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
        begun = store.begin(plan(stored.isPresent(), settled));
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

  /** Rules that an older release has left are replaced in one step. */
  private Rollout plan(boolean isKnown, Membership settled) {
    boolean hasRules = hasRules();
    return hasRules && !isKnown
        ? Rollout.steady(wanted)
        : Rollout.plan(hasRules ? settled : Membership.NONE, wanted, context.network().topology());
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
    return view.groups(sw.id()).stream().anyMatch(entry -> entry.group().owner().equals(NAME))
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
