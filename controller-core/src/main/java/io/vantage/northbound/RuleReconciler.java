package io.vantage.northbound;

import com.google.common.primitives.Longs;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps all rules, meters and groups of an app as a function says that they should be. It adds what
 * is missing, deletes the rest, retries what has failed, and continues on another replica after a
 * crash. For example, this drops Telnet on all present and future switches:
 *
 * <pre>{@code
 * Match telnet = Match.of(MatchField.IPV4, MatchField.TCP, Field.TCP_DST.is(23));
 * RuleReconciler.onLeader(context, CoalescingTask::isTopologyChange).setDesired(
 *     (sw, topology) -> DesiredRules.of(List.of(FlowRule.on(sw.id()).match(telnet).build())));
 * }</pre>
 *
 * <p>It is a work queue whose keys are the switches. A switch gets its next change only after it
 * has confirmed the previous one, because the safe order of {@link RuleChanges} holds only within
 * one change. A periodic audit computes everything again, in case an event was missed. The function
 * is called on the app's thread. All methods are thread-safe.
 */
public final class RuleReconciler {
  private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(100);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(30);

  /** The pause after an audit is this many times as long as the audit, within the two bounds. */
  private static final int AUDIT_PAUSE_FACTOR = 500;

  private static final Duration MIN_AUDIT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_AUDIT_INTERVAL = Duration.ofMinutes(1);

  private final AppContext context;
  private final boolean isOnLeader;
  private final HostRules hostRules;
  private final CoalescingTask reconcileTask;
  private final CoalescingTask retryTask;
  private final AtomicBoolean allRequested = new AtomicBoolean();
  private final Set<Request> requests = ConcurrentHashMap.newKeySet();
  private final Set<Request> retries = ConcurrentHashMap.newKeySet();

  /** The switches that have not confirmed their last change yet. */
  private final Set<DatapathId> busy = ConcurrentHashMap.newKeySet();

  /** The switches whose change has just ended, so that the next one can start. */
  private final Set<DatapathId> finished = ConcurrentHashMap.newKeySet();

  private volatile Optional<Goal> goal = Optional.empty();

  // Used on the app's thread only.
  private final Map<DatapathId, SwitchRules> switches = new HashMap<>();
  private long nextAuditNanos;
  private boolean wasLeader;

  private record Goal(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {}

  /** Names the rules to compute again. An empty component stands for all switches or all rules. */
  private record Request(Optional<DatapathId> dpid, Optional<HostKey> host) {}

  /**
   * Returns a reconciler that works on the leader of the system partition, which is sure to know
   * the latest settings. It also stores rules for disconnected switches, so it suits policies. The
   * rules stay as they are until {@link #setDesired} is called.
   *
   * @param isRelevant whether an event may change the desired rules
   */
  public static RuleReconciler onLeader(AppContext context, Predicate<NetworkEvent> isRelevant) {
    RuleReconciler reconciler = new RuleReconciler(context, /* isOnLeader= */ true, HostRules.NONE);
    context.onEvent(
        (partition, index, event) -> {
          if (isRelevant.test(event)) {
            reconciler.request();
          }
        });
    return reconciler;
  }

  /**
   * Returns a reconciler that works on the master of each switch. It reacts without delay, and
   * leaves the rules of a disconnected switch alone, so it suits forwarding. The app must
   * {@linkplain #request(DatapathId) request} the updates that its events need.
   */
  public static RuleReconciler onMasters(AppContext context, HostRules hostRules) {
    RuleReconciler reconciler = new RuleReconciler(context, /* isOnLeader= */ false, hostRules);
    context.onMastered(reconciler::request);
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.SwitchChanged changed) {
            reconciler.request(changed.sw().id());
          } else if (event instanceof NetworkEvent.PartitionRestored) {
            reconciler.request();
          }
        });
    return reconciler;
  }

  private RuleReconciler(AppContext context, boolean isOnLeader, HostRules hostRules) {
    this.context = context;
    this.isOnLeader = isOnLeader;
    this.hostRules = hostRules;

    this.reconcileTask =
        CoalescingTask.paced(context, isOnLeader ? DEBOUNCE_DELAY : Duration.ZERO, this::reconcile);
    this.retryTask = new CoalescingTask(context, RETRY_DELAY, () -> drain(retries, this::request));
    this.nextAuditNanos = context.nanoTime() + MIN_AUDIT_INTERVAL.toNanos();
    context.every(CHECK_INTERVAL, this::auditIfDue);
    context.reportPendingWork(this::hasPendingWork);
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed && isRemovedByOthers(changed)) {
            request(changed.entry().rule().dpid());
          }
        });
  }

  private boolean isRemovedByOthers(NetworkEvent.FlowChanged changed) {
    FlowRule rule = changed.entry().rule();
    return changed.change() == NetworkEvent.Change.PUT
        && changed.entry().state() == FlowState.PENDING_REMOVE
        && rule.owner().equals(context.name())
        && !busy.contains(rule.dpid());
  }

  /** Returns the rules, meters and groups that the app has requested for a switch. */
  public DesiredRules requested(SwitchInfo sw, Topology topology) {
    return DesiredRules.requestedBy(context.network(), sw.id(), context.name());
  }

  /**
   * Sets the function that computes the desired rules of a switch, apart from its {@link
   * HostRules}.
   */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules) {
    goal = Optional.of(new Goal(rules, () -> {}));
    request();
  }

  /**
   * Sets the desired rules for one step of a longer change, and starts to apply them at once. It is
   * meant for a reconciler {@link #onLeader}.
   *
   * @param reached is called on the app's thread whenever a check finds that all connected switches
   *     have confirmed these rules, or have not done so within 30 s
   */
  public void setDesired(BiFunction<SwitchInfo, Topology, DesiredRules> rules, Runnable reached) {
    goal = Optional.of(new Goal(rules, reached));
    allRequested.set(true);
    context.schedule(Duration.ZERO, this::reconcile);
  }

  /** Requests an update of all rules. */
  public void request() {
    allRequested.set(true);
    reconcileTask.request();
  }

  /** Requests an update of all rules of one switch. */
  public void request(DatapathId dpid) {
    request(new Request(Optional.of(dpid), Optional.empty()));
  }

  /** Requests an update of the rules for one host, on all switches. */
  public void request(HostKey host) {
    request(new Request(Optional.empty(), Optional.of(host)));
  }

  /** Requests an update of the rules for one host on one switch. */
  public void request(DatapathId dpid, HostKey host) {
    request(new Request(Optional.of(dpid), Optional.of(host)));
  }

  private void request(Request request) {
    requests.add(request);
    reconcileTask.request();
  }

  /**
   * Requests an update in about 50 ms, for rules that wait for something that has no event.
   *
   * @param host the host whose rules wait, or empty for all rules of the switch
   */
  public void retry(DatapathId dpid, Optional<HostKey> host) {
    retries.add(new Request(Optional.of(dpid), host));
    retryTask.request();
  }

  private static <T> void drain(Set<T> set, Consumer<T> consumer) {
    for (T each : List.copyOf(set)) {
      set.remove(each);
      consumer.accept(each);
    }
  }

  /** A new leader audits at once, because the previous one may have missed the latest changes. */
  private void auditIfDue() {
    boolean leads = isOnLeader && context.leadsCluster();
    long start = context.nanoTime();
    if (leads != wasLeader || start - nextAuditNanos >= 0) {
      wasLeader = leads;
      allRequested.set(true);
      reconcile();
      long pause = AUDIT_PAUSE_FACTOR * (context.nanoTime() - start);
      nextAuditNanos =
          start
              + Longs.constrainToRange(
                  pause, MIN_AUDIT_INTERVAL.toNanos(), MAX_AUDIT_INTERVAL.toNanos());
    }
  }

  private boolean isResponsible() {
    return goal.isPresent() && (!isOnLeader || context.leadsCluster());
  }

  private boolean hasPendingWork() {
    return isResponsible()
        && (allRequested.get()
            || !requests.isEmpty()
            || !retries.isEmpty()
            || !Collections.disjoint(context.network().topology().connected(), busy));
  }

  private void reconcile() {
    if (!isResponsible()) {
      requests.clear();
      drain(finished, busy::remove);
      switches.clear();
      wasLeader = false;
      return;
    }
    Goal current = goal.get();
    hostRules.prepare();
    Set<DatapathId> due = takeRequests();
    due.forEach(dpid -> reconcile(dpid, current));
    if (isOnLeader
        && context.network().topology().connected().stream().allMatch(this::isUpToDate)) {
      current.reached.run();
    }
  }

  private boolean isUpToDate(DatapathId dpid) {
    return switches.containsKey(dpid) && !switches.get(dpid).isOutdated && !busy.contains(dpid);
  }

  /** Marks the requested rules as outdated, and returns their switches. */
  private Set<DatapathId> takeRequests() {
    Set<DatapathId> due = new TreeSet<>();
    drain(finished, due::add);
    busy.removeAll(due);
    // On the leader, the next step of a change may depend on what any switch has confirmed.
    if (allRequested.getAndSet(false) || isOnLeader) {
      switches.values().forEach(state -> state.isOutdated = true);
      due.addAll(switches.keySet());
      due.addAll(context.network().topology().switches().keySet());
    }
    drain(
        requests,
        request -> {
          for (DatapathId dpid : request.dpid.map(Set::of).orElseGet(switches::keySet)) {
            due.add(dpid);
            SwitchRules state = switches.get(dpid);
            if (state != null) {
              request.host.ifPresentOrElse(state.outdatedHosts::add, () -> state.isOutdated = true);
            }
          }
        });
    return due;
  }

  private void reconcile(DatapathId dpid, Goal current) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(dpid);
    if (sw == null || !(isOnLeader || (sw.connected() && context.isMasterOf(dpid)))) {
      switches.remove(dpid);
      if (sw != null && context.switchOf(dpid).isPresent()) {
        retry(dpid, Optional.empty()); // This replica is still catching up.
      }
      return;
    }
    SwitchRules state = switches.computeIfAbsent(dpid, this::takeOver);
    if (!busy.contains(dpid)) {
      RuleChanges changes =
          state.update(context, sw, () -> current.rules.apply(sw, topology), hostRules);
      if (!changes.isEmpty()) {
        await(
            dpid,
            changes.apply(context),
            DesiredRules.union(List.of(changes.missing(), changes.stale())));
      }
    }
  }

  /** Starts to maintain a switch, whose last change by another replica may be unconfirmed. */
  private SwitchRules takeOver(DatapathId dpid) {

    DesiredRules pending = DesiredRules.pendingOf(context.network(), dpid, context.name());
    if (!busy.contains(dpid) && !pending.equals(DesiredRules.NOTHING)) {
      await(dpid, CompletableFuture.completedFuture(true), pending);
    }
    return new SwitchRules();
  }

  private void await(DatapathId dpid, CompletableFuture<?> commit, DesiredRules changed) {
    busy.add(dpid);
    var unused =
        commit
            .thenCompose(done -> context.whenAnswered(changed, CONFIRM_TIMEOUT))
            .whenComplete(
                (refused, error) -> {
                  finished.add(dpid);
                  if (error != null) {
                    retry(dpid, Optional.empty());
                  }
                  reconcileTask.request();
                });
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
