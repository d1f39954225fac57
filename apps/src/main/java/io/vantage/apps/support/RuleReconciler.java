package io.vantage.apps.support;

import com.google.common.collect.Comparators;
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
 * network. The leader of the system partition does this for all switches, because it is sure to
 * know the latest settings.
 *
 * <p>Shortly after each relevant event, the reconciler computes the desired rules again. Every five
 * seconds it also compares them with the replicated state, which retries anything that has failed.
 * In a large network both happen less often, because they visit every switch.
 *
 * <p>A switch gets its next change only after it has confirmed the previous change, because the
 * safe order of {@link RuleChanges} holds only within one change. Runs on the app's thread.
 */
public final class RuleReconciler {
  private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(100);
  private static final Duration LEADERSHIP_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FULL_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** How long it may take until this replica's view shows a committed change. */
  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(2);

  /** How long a switch may take to confirm a change. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Reconciling after events takes at most a tenth of the thread's time, and the periodic check a
   * hundredth.
   */
  private static final int PAUSE_FACTOR = 9;

  private static final int FULL_CHECK_PAUSE_FACTOR = 99;
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_FULL_CHECK_INTERVAL = Duration.ofMinutes(1);

  private final AppContext context;
  private final String owner;
  private final CoalescingTask reconcileTask;
  private final Map<DatapathId, DesiredRules> confirmed = new HashMap<>();
  private final Map<DatapathId, Request> inFlight = new HashMap<>();
  private volatile Goal goal;
  private volatile boolean awaitsConfirmation;
  private volatile Duration lastDuration = Duration.ZERO;
  private long nextFullCheckNanos;
  private boolean wasLeader;

  private record Goal(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {}

  private record Request(DesiredRules rules, CompletableFuture<?> commit, long sinceNanos) {}

  /**
   * Starts to reconcile the rules of an app. They stay as they are until {@link #setDesired} is
   * called.
   *
   * @param owner the name of the app. All rules, meters and groups with this owner are managed here
   * @param isRelevant whether an event may change the desired rules
   */
  public RuleReconciler(AppContext context, String owner, Predicate<NetworkEvent> isRelevant) {
    this.context = context;
    this.owner = owner;
    this.reconcileTask =
        new CoalescingTask(context, this::delay, () -> scheduleReconcile(/* fullCheck= */ false));
    this.nextFullCheckNanos = context.nanoTime();
    this.goal = new Goal(this::requested, () -> {});
    reconcileTask.runOn(event -> isRelevant.test(event) || (awaitsConfirmation && isOurs(event)));
    context.every(FULL_CHECK_INTERVAL, this::checkAllIfDue);
    context.every(LEADERSHIP_CHECK_INTERVAL, this::checkLeadership);
  }

  private Duration delay() {
    return Comparators.max(
        DEBOUNCE_DELAY, Comparators.min(MAX_DELAY, lastDuration.multipliedBy(PAUSE_FACTOR)));
  }

  private void checkAllIfDue() {
    long now = context.nanoTime();
    if (now - nextFullCheckNanos >= 0) {
      nextFullCheckNanos =
          now
              + Comparators.min(
                      MAX_FULL_CHECK_INTERVAL, lastDuration.multipliedBy(FULL_CHECK_PAUSE_FACTOR))
                  .toNanos();
      scheduleReconcile(/* fullCheck= */ true);
    }
  }

  private boolean isOurs(NetworkEvent event) {
    return (event instanceof NetworkEvent.FlowChanged flow
            && flow.entry().rule().owner().equals(owner))
        || event instanceof NetworkEvent.GroupChanged
        || event instanceof NetworkEvent.MeterChanged;
  }

  /** Returns the rules, meters and groups that the app has requested for a switch. */
  public DesiredRules requested(SwitchInfo sw, Topology topology) {
    return DesiredRules.requestedBy(context.network(), sw.id(), owner);
  }

  /**
   * Sets the function that computes the desired rules.
   *
   * @param rules returns the desired rules of a switch, and is called on the app's thread
   */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules) {
    goal = new Goal(rules, () -> {});
    request();
  }

  /**
   * Sets the desired rules for one step of a longer change, and starts to apply them at once.
   *
   * @param reached is called on the app's thread whenever a check finds that all connected switches
   *     have confirmed these rules, or have not done so within 30 s
   */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {
    goal = new Goal(rules, reached);
    scheduleReconcile(/* fullCheck= */ false);
  }

  /**
   * Reconciles as soon as this replica becomes leader, because the previous leader may have missed
   * the latest changes.
   */
  private void checkLeadership() {
    boolean leads = context.leadsCluster();
    if (leads && (!wasLeader || awaitsConfirmation)) {
      scheduleReconcile(/* fullCheck= */ false);
    }
    if (!leads) {
      confirmed.clear();
      inFlight.clear();
      awaitsConfirmation = false;
    }
    wasLeader = leads;
  }

  /** Requests a reconciliation soon. May be called on any thread. */
  public void request() {
    reconcileTask.request();
  }

  private void scheduleReconcile(boolean fullCheck) {
    if (context.leadsCluster()) {
      // Queue the work, so that it runs after any pending notification of new settings.
      context.schedule(Duration.ZERO, () -> reconcile(fullCheck));
    }
  }

  private void reconcile(boolean fullCheck) {
    long start = context.nanoTime();
    Goal current = goal;
    Topology topology = context.network().topology();
    confirmed.keySet().retainAll(topology.switches().keySet());
    inFlight.keySet().retainAll(topology.switches().keySet());
    awaitsConfirmation = true; // first, so that no confirmation is missed
    boolean reached = true;
    for (SwitchInfo sw : topology.switches().values()) {
      reached &= reconcile(sw, topology, current, fullCheck) || !sw.connected();
    }
    awaitsConfirmation = !inFlight.isEmpty();
    lastDuration = Duration.ofNanos(context.nanoTime() - start);
    if (reached) {
      current.reached.run();
    }
  }

  /** Reconciles one switch, and returns whether it already has the desired rules. */
  private boolean reconcile(SwitchInfo sw, Topology topology, Goal current, boolean fullCheck) {
    DatapathId id = sw.id();
    if (!confirmed.containsKey(id) && hasUnconfirmedChange(sw, topology)) {
      return false;
    }
    inFlight.remove(id);
    DesiredRules desired = current.rules.apply(sw, topology);
    if (fullCheck || !desired.equals(confirmed.get(id))) {
      RuleChanges changes = RuleChanges.between(requested(sw, topology), desired);
      if (!changes.isEmpty()) {
        confirmed.remove(id);
        CompletableFuture<Void> commit = changes.apply(context);
        inFlight.put(id, new Request(desired, commit, context.nanoTime()));
        var unused = commit.whenComplete((done, error) -> request());
        return false;
      }
      confirmed.put(id, desired);
    }
    return true;
  }

  /**
   * Returns whether the switch's last change, which another replica may have made, is still
   * unconfirmed.
   */
  private boolean hasUnconfirmedChange(SwitchInfo sw, Topology topology) {
    DesiredRules requested = requested(sw, topology);
    Request last =
        inFlight.computeIfAbsent(
            sw.id(),
            id ->
                new Request(
                    requested, CompletableFuture.completedFuture(true), context.nanoTime()));
    long age = context.nanoTime() - last.sinceNanos;
    boolean isNotVisibleYet =
        age < VIEW_TIMEOUT.toNanos() && !RuleChanges.between(requested, last.rules).isEmpty();
    boolean isPending =
        age < CONFIRM_TIMEOUT.toNanos()
            && DesiredRules.entries(context.network(), sw.id(), owner)
                .map(DesiredEntry::state)
                .anyMatch(
                    state -> state == FlowState.PENDING_ADD || state == FlowState.PENDING_REMOVE);
    return !last.commit.isDone() || isNotVisibleYet || isPending;
  }

  /**
   * Returns whether hosts may be attached to a switch: it has a port without a link, or a link
   * through an unmanaged switch with hosts.
   *
   * @param filter selects the ports to consider, such as {@code Port::up}
   */
  public static boolean isAtEdge(
      AppContext context, SwitchInfo sw, Topology topology, Predicate<Port> filter) {
    return topology.portsOf(sw.id()).stream()
        .filter(port -> filter.test(port) && PortNumbers.mayHaveHost(port.number()))
        .map(port -> new ConnectPoint(sw.id(), port.number()))
        .anyMatch(
            port ->
                context.paths().isEdge(port)
                    || !topology.hostsAt(context.paths().designatedPort(port)).isEmpty());
  }
}
