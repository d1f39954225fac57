package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.FlowState;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkEvent;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Keeps an app's rules, meters and groups on the switches consistent with its settings and the
 * network. One replica manages all switches: the leader of the system partition, which is sure to
 * know the latest settings. Shortly after each change of settings, switches, ports, links or hosts,
 * it checks whether the desired rules have changed. Periodically it also checks whether they are
 * present, which retries anything that failed. They are desired state, so they outlive the replica
 * that requested them.
 *
 * <p>A switch gets one change at a time: the next waits until it has confirmed the last one, since
 * the order that makes {@link RuleChanges} safe holds only within one. Runs on the app's thread.
 */
public final class RuleReconciler {
  private static final Duration SOON = Duration.ofMillis(100);
  private static final Duration OFTEN = Duration.ofSeconds(1);
  private static final Duration NOW_AND_THEN = Duration.ofSeconds(5);

  /** How long this replica may take to show a committed change. */
  private static final Duration VISIBLE = Duration.ofSeconds(2);

  /** How long a switch may take to confirm a change. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final AppContext context;
  private final String owner;
  private final CoalescingTask soon;
  private final Map<DatapathId, DesiredRules> confirmed = new HashMap<>();
  private final Map<DatapathId, Request> underWay = new HashMap<>();
  private volatile Goal goal;
  private volatile boolean waiting;
  private boolean led;

  private record Goal(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {}

  private record Request(DesiredRules rules, CompletableFuture<?> commit, long sinceNanos) {}

  /**
   * Begins to keep the rules of an app. Until it says what it wants, they stay as they are.
   *
   * @param owner name of the app; all rules, meters and groups of this owner are the app's
   * @param concerns whether the desired rules depend on an event
   */
  public RuleReconciler(AppContext context, String owner, Predicate<NetworkEvent> concerns) {
    this.context = context;
    this.owner = owner;
    this.soon = new CoalescingTask(context, SOON, () -> look(false));
    this.goal = new Goal(this::present, () -> {});
    soon.follow(event -> concerns.test(event) || (waiting && isOurs(event)));
    context.every(NOW_AND_THEN, () -> look(true));
    context.every(OFTEN, this::followLeader);
  }

  private boolean isOurs(NetworkEvent event) {
    return (event instanceof NetworkEvent.FlowChanged flow
            && flow.entry().rule().owner().equals(owner))
        || event instanceof NetworkEvent.GroupChanged
        || event instanceof NetworkEvent.MeterChanged;
  }

  /** Returns what the app has requested on a switch so far. */
  public DesiredRules present(SwitchInfo sw, Topology topology) {
    return DesiredRules.present(context.network(), sw.id(), owner);
  }

  /**
   * Sets what the app wants from now on.
   *
   * @param rules returns what is wanted on a switch; called on the app's thread
   */
  public void want(BiFunction<SwitchInfo, Topology, DesiredRules> rules) {
    goal = new Goal(rules, () -> {});
    request();
  }

  /**
   * Does the same for one step of a longer change, which begins at once.
   *
   * @param reached called on the app's thread whenever all connected switches are found to have
   *     confirmed these rules, or have had 30 s for that
   */
  public void want(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {
    goal = new Goal(rules, reached);
    look(false);
  }

  /** Checks as soon as this replica leads: its predecessor may have missed the latest changes. */
  private void followLeader() {
    boolean leads = context.leadsCluster();
    if (leads && (!led || waiting)) {
      look(false);
    }
    if (!leads) {
      confirmed.clear();
      underWay.clear();
      waiting = false;
    }
    led = leads;
  }

  /** Requests a check soon; one check serves many requests. Thread-safe. */
  public void request() {
    soon.request();
  }

  private void look(boolean thorough) {
    if (context.leadsCluster()) {
      // The leader has applied all settings, but the app may not have been notified yet: that comes
      // first.
      context.schedule(Duration.ZERO, () -> keep(thorough));
    }
  }

  private void keep(boolean thorough) {
    Goal now = goal;
    Topology topology = context.network().topology();
    confirmed.keySet().retainAll(topology.switches().keySet());
    underWay.keySet().retainAll(topology.switches().keySet());
    waiting = true; // first, so that no confirmation is missed
    boolean reached = true;
    for (SwitchInfo sw : topology.switches().values()) {
      reached &= keep(sw, topology, now, thorough) || !sw.connected();
    }
    waiting = !underWay.isEmpty();
    if (reached) {
      now.reached.run();
    }
  }

  /** Returns whether the switch has what is wanted. */
  private boolean keep(SwitchInfo sw, Topology topology, Goal now, boolean thorough) {
    DatapathId id = sw.id();
    if (!confirmed.containsKey(id) && isBusy(sw, topology)) {
      return false;
    }
    underWay.remove(id);
    DesiredRules desired = now.rules.apply(sw, topology);
    if (thorough || !desired.equals(confirmed.get(id))) {
      RuleChanges changes = RuleChanges.between(present(sw, topology), desired);
      if (!changes.isEmpty()) {
        confirmed.remove(id);
        CompletableFuture<Void> commit = changes.make(context);
        underWay.put(id, new Request(desired, commit, context.nanoTime()));
        var unused = commit.whenComplete((done, error) -> request());
        return false;
      }
      confirmed.put(id, desired);
    }
    return true;
  }

  /** Returns whether the last change, perhaps that of another replica, is still on its way. */
  private boolean isBusy(SwitchInfo sw, Topology topology) {
    DesiredRules present = present(sw, topology);
    Request last =
        underWay.computeIfAbsent(
            sw.id(),
            id ->
                new Request(present, CompletableFuture.completedFuture(true), context.nanoTime()));
    long age = context.nanoTime() - last.sinceNanos;
    boolean isHidden =
        age < VISIBLE.toNanos() && !RuleChanges.between(present, last.rules).isEmpty();
    boolean isPending =
        age < PATIENCE.toNanos()
            && DesiredRules.entries(context.network(), sw.id(), owner)
                .map(DesiredEntry::state)
                .anyMatch(
                    state -> state == FlowState.PENDING_ADD || state == FlowState.PENDING_REMOVE);
    return !last.commit.isDone() || isHidden || isPending;
  }

  /**
   * Returns whether a switch has a port without a link, where a host may be attached, or with a
   * link through an unmanaged switch with hosts.
   *
   * @param which ports that count, such as {@code Port::up}
   */
  public static boolean isAtEdge(
      AppContext context, SwitchInfo sw, Topology topology, Predicate<Port> which) {
    return topology.portsOf(sw.id()).stream()
        .filter(port -> which.test(port) && PortNumbers.mayHaveHost(port.number()))
        .map(port -> new ConnectPoint(sw.id(), port.number()))
        .anyMatch(
            port ->
                context.paths().isEdge(port)
                    || !topology.hostsAt(context.paths().designatedPort(port)).isEmpty());
  }
}
